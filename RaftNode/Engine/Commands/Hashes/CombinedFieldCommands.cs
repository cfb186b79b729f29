using RaftNode.Commands.Elements;
using RaftNode.Store.Values;

namespace RaftNode.Commands.Hashes;

/// <summary>
/// Implements HGETDEL, HGETEX, and HSETEX, which read or write hash fields and, in the same step, delete them or change their expiration
/// time. See https://redis.io/docs/latest/commands/hsetex/
/// </summary>
internal static class CombinedFieldCommands
{
    private const CommandFlags Write = CommandFlags.Write | CommandFlags.Fast;
    private const string Since = "8.0.0";
    private const string Complexity = "O(N) where N is the number of specified fields";
    private const string Expiry =
        "EX seconds:integer | PX milliseconds:integer | EXAT unix-time-seconds:time | PXAT unix-time-milliseconds:time";

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("hgetdel", -5, Write, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Access | KeyUse.Delete), GetAndDelete)
        {
            Summary = "Get the values of hash fields and delete the fields", Since = Since, Complexity = Complexity,
            Arguments = "key FIELDS (numfields:integer field...)",
        },
        new("hgetex", -5, Write, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Access | KeyUse.Update), Get)
        {
            Summary = "Get the values of hash fields and optionally change their expiration time", Since = Since, Complexity = Complexity,
            Arguments = $"key [{Expiry} | PERSIST] FIELDS (numfields:integer field...)",
        },
        new("hsetex", -6, Write | CommandFlags.DenyOutOfMemory, KeySpecification.One, Set)
        {
            Summary = "Set hash fields and optionally their expiration time", Since = Since, Complexity = Complexity,
            Arguments = $"key [NX | XX] [FNX | FXX] [{Expiry} | KEEPTTL] FIELDS (numfields:integer (field value)...)",
        },
    ];

    private static void GetAndDelete(CommandContext context)
    {
        if (ElementCommands.TryFind(context, context[1], out HashValue? hash)
            && FieldExpiryCommands.TryReadFields(context))
        {
            var removed = Reply(context, hash, FieldExpiryCommands.FirstField, context.Count, (found, i) => found.Remove(context[i]));
            FieldChanges.Removed(context, removed, hash?.Count ?? 0);
        }
    }

    private static void Get(CommandContext context)
    {
        if (!ElementCommands.TryFind(context, context[1], out HashValue? hash)
            || !FieldOptions.TryRead(context, FieldCommand.Get, out var options))
        {
            return;
        }

        if (options.ExpiresAt is not { } expiresAt)
        {
            var persisted = ReplyAnd((found, i) => options.Persists && found.GetExpiry(context[i]) != 0 && SetExpiry(found, i, 0));
            FieldChanges.Persisted(context, persisted);
        }
        else if (context.State.IsExpired(expiresAt))
        {
            FieldChanges.Removed(context, ReplyAnd((found, i) => found.Remove(context[i])), hash?.Count ?? 0);
        }
        else
        {
            FieldChanges.ExpirySet(context, expiresAt, ReplyAnd((found, i) => SetExpiry(found, i, expiresAt)));
        }

        List<int> ReplyAnd(Func<HashValue, int, bool> change) => Reply(context, hash, options.First, options.End, change);

        bool SetExpiry(HashValue found, int field, long time)
        {
            found.SetExpiry(context.Database, context[field], time);
            return true;
        }
    }

    /// <summary>Replies with the value of each field, and then calls <paramref name="change"/> for the field if it exists.</summary>
    /// <returns>The positions of the fields for which <paramref name="change"/> returned true.</returns>
    private static List<int> Reply(CommandContext context, HashValue? hash, int first, int end, Func<HashValue, int, bool> change)
    {
        var changed = new List<int>();
        context.Reply.WriteArrayHeader(end - first);
        for (var i = first; i < end; i++)
        {
            HashCommands.ReplyValue(context, hash, context[i]);
            if (hash is { } found && found.Contains(context[i]) && change(found, i))
            {
                changed.Add(i);
            }
        }

        return changed;
    }

    private static void Set(CommandContext context)
    {
        if (!FieldOptions.TryRead(context, FieldCommand.Set, out var options)
            || !ElementCommands.TryFind(context, context[1], out HashValue? found))
        {
            return;
        }

        var fields = Enumerable.Range(0, (options.End - options.First) / 2).Select(i => options.First + (2 * i)).ToList();

        // Skip the conditions during replay. Redis and Valkey log a request only if its conditions were met, and an expired field may still
        // be present during replay.
        var isMet = context.State.IsReplaying
            || ((options.KeyMustExist is not { } keyMustExist || keyMustExist == found.HasValue)
                && (options.FieldsMustExist is not { } mustExist
                    || fields.TrueForAll(i => mustExist == (found?.Contains(context[i]) ?? false))));
        if (isMet && HashCommands.TryFindOrCreate(context, out var hash))
        {
            Store(context, hash, options, fields);
        }

        context.Reply.WriteInteger(isMet ? 1 : 0);
    }

    private static void Store(CommandContext context, HashValue hash, FieldOptions options, List<int> fields)
    {
        var request = context.Propagation.Add(2 + (2 * fields.Count));
        request.WriteBulkString("HSET"u8);
        request.WriteBulkString(context[1]);
        foreach (var i in fields)
        {
            hash.Set(context[i], context[i + 1], context.Settings, options.KeepsExpiry);
            request.WriteBulkString(context[i]);
            request.WriteBulkString(context[i + 1]);
        }

        context.Changed(context[1], KeyEvents.Hash, "hset"u8, fields.Count);
        if (options.KeepsExpiry)
        {
            // The propagated HSET clears the fields' expiration times, so propagate those times again.
            foreach (var group in fields.GroupBy(i => hash.GetExpiry(context[i])).Where(group => group.Key != 0))
            {
                FieldChanges.PropagateExpiry(context, group.Key, [.. group]);
            }
        }
        else if (options.ExpiresAt is { } past && context.State.IsExpired(past))
        {
            FieldChanges.Removed(context, fields.FindAll(i => hash.Remove(context[i])), hash.Count);
        }
        else if (options.ExpiresAt is { } expiresAt)
        {
            fields.ForEach(i => hash.SetExpiry(context.Database, context[i], expiresAt));
            FieldChanges.ExpirySet(context, expiresAt, fields);
        }
    }
}
