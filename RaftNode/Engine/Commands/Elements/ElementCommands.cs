using RaftNode.Commands.Keys;
using RaftNode.Store.Values;

namespace RaftNode.Commands.Elements;

/// <summary>Generic command implementations shared by hashes, sets, and sorted sets.</summary>
internal static class ElementCommands
{
    /// <summary>The number of members to process between checks of the LIMIT option when computing a cardinality.</summary>
    public const int ScanBatchSize = 64;

    /// <summary>
    /// Looks up a collection. The value is null if the key doesn't exist. If the key holds a different type, replies with an error and
    /// returns false.
    /// </summary>
    public static bool TryFind<TValue>(CommandContext context, ReadOnlySpan<byte> key, out TValue? value, bool isRead = false)
        where TValue : struct, IElementValue<TValue>
    {
        var isValid = context.TryFind(key, TValue.Type, out var entry, isRead);
        value = isValid && !entry.IsNone ? TValue.From(entry, context.State.Objects) : null;
        return isValid;
    }

    /// <summary>Implements HLEN, SCARD, and ZCARD.</summary>
    public static void Count<TValue>(CommandContext context)
        where TValue : struct, IElementValue<TValue>
    {
        if (TryFind(context, context[1], out TValue? value))
        {
            context.Reply.WriteInteger(value?.Count ?? 0);
        }
    }

    /// <summary>Implements HDEL, SREM, and ZREM.</summary>
    public static void Remove<TValue>(CommandContext context, KeyEvents kind, ReadOnlySpan<byte> eventName)
        where TValue : struct, IElementValue<TValue>
    {
        if (!TryFind(context, context[1], out TValue? found))
        {
            return;
        }

        var removed = 0;
        if (found is { } value)
        {
            for (var i = 2; i < context.Count && value.Count > 0; i++)
            {
                removed += value.Remove(context[i]) ? 1 : 0;
            }

            if (removed > 0)
            {
                context.Changed(context[1], kind, eventName, removed);
                context.RemoveIfEmpty(value.Count);
            }
        }

        context.Reply.WriteInteger(removed);
    }

    /// <summary>Implements HSCAN, SSCAN, and ZSCAN. If the key doesn't exist, the options after the cursor aren't validated.</summary>
    public static void Scan<TValue>(CommandContext context)
        where TValue : struct, IElementValue<TValue>
    {
        if (!ScanOptions.TryReadCursor(context, 2, out var cursor) || !TryFind(context, context[1], out TValue? found))
        {
            return;
        }

        var elements = new List<byte[]>();
        if (found is { } value)
        {
            if (!ScanOptions.TryRead(context, first: 3, hasType: false, out var options))
            {
                return;
            }

            cursor = value.Scan(cursor, options.Count, (name, content) =>
            {
                if (options.Matches(name))
                {
                    elements.Add(name.ToArray());
                    if (TValue.HasValues && !options.OmitsValues)
                    {
                        elements.Add(content.ToArray());
                    }
                }
            });
        }
        else
        {
            cursor = 0;
        }

        ScanOptions.Reply(context, cursor, elements);
    }
}
