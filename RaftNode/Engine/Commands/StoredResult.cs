using RaftNode.Store.Keys;

namespace RaftNode.Commands;

/// <summary>Implements the final step shared by commands that store their result in a destination key, such as SUNIONSTORE.</summary>
internal static class StoredResult
{
    /// <summary>Stores a value at the given keyspace location, replacing any existing value.</summary>
    public delegate void StoreAction(in KeyLookup lookup, ReadOnlySpan<byte> key);

    /// <summary>
    /// Stores the result, or deletes the destination key if the result is empty. Then raises the keyspace event and replies with the
    /// element count.
    /// </summary>
    /// <param name="context">The command context.</param>
    /// <param name="key">The destination key.</param>
    /// <param name="count">The number of elements in the result.</param>
    /// <param name="kind">The class of the event.</param>
    /// <param name="name">The name of the event.</param>
    /// <param name="changes">The amount to add to the change count if the result is stored.</param>
    /// <param name="store">A callback that stores the elements.</param>
    public static void StoreAndReply(
        CommandContext context, ReadOnlySpan<byte> key, int count, KeyEvents kind, ReadOnlySpan<byte> name, int changes, StoreAction store)
    {
        var lookup = context.Database.Locate(key);
        if (count > 0)
        {
            store(lookup, key);
            context.Changed(key, kind, name, changes);
        }
        else if (!lookup.Entry.IsNone)
        {
            context.Database.Remove(lookup);
            context.Changed(key, KeyEvents.Generic, "del"u8);
        }

        context.Reply.WriteInteger(count);
    }
}
