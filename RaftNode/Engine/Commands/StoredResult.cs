using RaftNode.Store.Keys;

namespace RaftNode.Commands;

/// <summary>The end of commands that store what they have found under a key, such as SUNIONSTORE.</summary>
internal static class StoredResult
{
    /// <summary>Puts a value where its key is, or would be.</summary>
    public delegate void Placing(in KeyPlace place, ReadOnlySpan<byte> key);

    /// <summary>Stores the result, or removes the key if it is empty. Raises the matching event and answers the size.</summary>
    /// <param name="context">The command.</param>
    /// <param name="key">The key under which the result is stored.</param>
    /// <param name="count">The number of elements that were found.</param>
    /// <param name="kind">The class of the event.</param>
    /// <param name="name">The name of the event.</param>
    /// <param name="changes">The number of changes that it counts for to store them.</param>
    /// <param name="store">Stores the elements.</param>
    public static void Answer(
        CommandContext context, ReadOnlySpan<byte> key, int count, KeyEvents kind, ReadOnlySpan<byte> name, int changes, Placing store)
    {
        var place = context.Database.Locate(key);
        if (count > 0)
        {
            store(place, key);
            context.Changed(key, kind, name, changes);
        }
        else if (!place.Entry.IsNone)
        {
            context.Database.Remove(place);
            context.Changed(key, KeyEvents.Generic, "del"u8);
        }

        context.Reply.WriteInteger(count);
    }
}
