using RaftNode.Store.Keys;

namespace RaftNode.Commands.Blocking;

/// <summary>Selects the key to pop from for multi-key commands such as BLPOP. See https://redis.io/docs/latest/commands/blpop/</summary>
internal static class BlockingKeys
{
    /// <summary>Finds the first key that exists. If that key holds a different type, replies with an error and returns false.</summary>
    /// <param name="context">The command context. When a blocked request is retried, only the key that became ready is considered.</param>
    /// <param name="first">The index of the first key in the request.</param>
    /// <param name="count">The number of keys.</param>
    /// <param name="type">The expected type.</param>
    /// <param name="index">The argument index of the key that was found.</param>
    /// <param name="entry">The entry that was found, or <see cref="Entry.None"/> if none of the keys exist.</param>
    public static bool TryFindFirst(CommandContext context, int first, int count, DataType type, out int index, out Entry entry)
    {
        entry = Entry.None;
        for (index = first; index < first + count; index++)
        {
            if (context.ReadyKey is { } ready && !context[index].SequenceEqual(ready))
            {
                continue;
            }

            if (!context.TryFind(context[index], type, out entry))
            {
                return false;
            }

            if (!entry.IsNone)
            {
                break;
            }
        }

        return true;
    }
}
