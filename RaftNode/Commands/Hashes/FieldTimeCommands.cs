using RaftNode.Commands.Elements;
using RaftNode.Commands.Keys;
using RaftNode.Store.Values;

namespace RaftNode.Commands.Hashes;

/// <summary>
/// The commands for the times at which fields of a hash end by themselves. https://redis.io/docs/latest/commands/hexpire/
/// </summary>
internal static class FieldTimeCommands
{
    // The replies for a field.
    private const int NoField = -2;
    private const int NoTime = -1;
    private const int ConditionNotMet = 0;
    private const int Done = 1;
    private const int Removed = 2;

    /// <summary>Redis's limit: a later time is refused.</summary>
    private const long LastTime = 1L << 46;

    private const CommandFlags Read = CommandFlags.ReadOnly | CommandFlags.Fast;
    private const CommandFlags Write = CommandFlags.Write | CommandFlags.DenyOutOfMemory | CommandFlags.Fast;
    private const string Since = "7.4.0";
    private const string OfFields = "O(N) of the fields";
    private const string ReadArguments = "key FIELDS (numfields:integer field...)";
    private const string WriteArguments = "[NX | XX | GT | LT] FIELDS (numfields:integer field...)";

    private const string DeniedOutOfMemory =
        "is rejected at `maxmemory`, as in Redis 7.4, because the first expiration time converts a small hash to a larger encoding.";

    private static ReadOnlySpan<byte> NoFields => "ERR Mandatory argument FIELDS is missing or not at the right position"u8;

    private static ReadOnlySpan<byte> WrongCount => "ERR The `numfields` parameter must match the number of arguments"u8;

    public static IEnumerable<Command> Rows { get; } =
    [
        new("hexpire", -6, Write, KeySpecification.One, context => Expire(context, isSeconds: true, isRelative: true))
        {
            Summary = "Set expiry for hash field using relative time to expire (seconds)", Since = Since, Complexity = OfFields,
            Arguments = $"key seconds:integer {WriteArguments}", Difference = DeniedOutOfMemory,
        },
        new("hexpireat", -6, Write, KeySpecification.One, context => Expire(context, isSeconds: true, isRelative: false))
        {
            Summary = "Set expiry for hash field using an absolute Unix timestamp (seconds)", Since = Since, Complexity = OfFields,
            Arguments = $"key unix-time-seconds:time {WriteArguments}", Difference = DeniedOutOfMemory,
        },
        new("hexpiretime", -5, Read, KeySpecification.One, context => Answer(context, endsAt => (endsAt + 999) / 1000))
        {
            Summary = "Returns the expiration time of a hash field as a Unix timestamp, in seconds", Since = Since, Complexity = OfFields,
            Arguments = ReadArguments,
        },
        new("hpersist", -5, CommandFlags.Write | CommandFlags.Fast, KeySpecification.One, Persist)
        {
            Summary = "Removes the expiration time for each specified field", Since = Since, Complexity = OfFields,
            Arguments = ReadArguments,
        },
        new("hpexpire", -6, Write, KeySpecification.One, context => Expire(context, isSeconds: false, isRelative: true))
        {
            Summary = "Set expiry for hash field using relative time to expire (milliseconds)", Since = Since, Complexity = OfFields,
            Arguments = $"key milliseconds:integer {WriteArguments}", Difference = DeniedOutOfMemory,
        },
        new("hpexpireat", -6, Write, KeySpecification.One, context => Expire(context, isSeconds: false, isRelative: false))
        {
            Summary = "Set expiry for hash field using an absolute Unix timestamp (milliseconds)", Since = Since, Complexity = OfFields,
            Arguments = $"key unix-time-milliseconds:time {WriteArguments}", Difference = DeniedOutOfMemory,
        },
        new("hpexpiretime", -5, Read, KeySpecification.One, context => Answer(context, endsAt => endsAt))
        {
            Summary = "Returns the expiration time of a hash field as a Unix timestamp, in msec", Since = Since, Complexity = OfFields,
            Arguments = ReadArguments,
        },
        new("hpttl", -5, Read, KeySpecification.One, context => Answer(context, endsAt => Math.Max(0, endsAt - context.Now)))
        {
            Summary = "Returns the TTL in milliseconds of a hash field", Since = Since, Complexity = OfFields,
            Arguments = ReadArguments, Tips = ["nondeterministic_output"],
        },
        new("httl", -5, Read, KeySpecification.One, context => Answer(context, endsAt => Math.Max(0, endsAt - context.Now + 999) / 1000))
        {
            Summary = "Returns the TTL in seconds of a hash field", Since = Since, Complexity = OfFields,
            Arguments = ReadArguments, Tips = ["nondeterministic_output"],
        },
    ];

    /// <summary>Propagates when some fields end.</summary>
    /// <param name="context">The command.</param>
    /// <param name="endsAt">The time.</param>
    /// <param name="fields">The positions of the fields in the request.</param>
    public static void Propagate(CommandContext context, long endsAt, List<int> fields)
    {
        var request = context.Propagation.Add(5 + fields.Count);
        request.WriteBulkString("HPEXPIREAT"u8);
        request.WriteBulkString(context[1]);
        request.WriteBulkInteger(endsAt);
        request.WriteBulkString("FIELDS"u8);
        request.WriteBulkInteger(fields.Count);
        fields.ForEach(i => request.WriteBulkString(context[i]));
    }

    private static void Answer(CommandContext context, Func<long, long> answer)
    {
        if (!ElementCommands.TryFind(context, context[1], out HashValue? hash)
            || !TryReadFields(context, 2, "ERR Number of fields must be a positive integer"u8, out var first))
        {
            return;
        }

        context.Reply.WriteArrayHeader(context.Count - first);
        for (var i = first; i < context.Count; i++)
        {
            context.Reply.WriteInteger(
                hash is not { } here || !here.Contains(context[i]) ? NoField
                    : here.EndOf(context[i]) is > 0 and var endsAt ? answer(endsAt)
                    : NoTime);
        }
    }

    private static void Persist(CommandContext context)
    {
        if (!ElementCommands.TryFind(context, context[1], out HashValue? hash)
            || !TryReadFields(context, 2, "ERR Number of fields must be a positive integer"u8, out var first))
        {
            return;
        }

        var changed = 0;
        context.Reply.WriteArrayHeader(context.Count - first);
        for (var i = first; i < context.Count; i++)
        {
            if (hash is not { } here || !here.Contains(context[i]))
            {
                context.Reply.WriteInteger(NoField);
            }
            else if (here.EndOf(context[i]) == 0)
            {
                context.Reply.WriteInteger(NoTime);
            }
            else
            {
                here.SetEnd(context.Database, context[i], 0);
                context.Reply.WriteInteger(Done);
                changed++;
            }
        }

        if (changed > 0)
        {
            context.Changed(context[1], KeyEvents.Hash, "hpersist"u8, changed);
        }
    }

    private static void Expire(CommandContext context, bool isSeconds, bool isRelative)
    {
        if (!ElementCommands.TryFind(context, context[1], out HashValue? found)
            || !TryReadTime(context, isSeconds, isRelative, out var endsAt))
        {
            return;
        }

        var conditions = ExpiryConditions.Of(context[3]);
        if (!TryReadFields(context, conditions.AreNone ? 3 : 4, "ERR Parameter `numFields` should be greater than 0"u8, out var first))
        {
            return;
        }

        context.Reply.WriteArrayHeader(context.Count - first);
        if (found is not { } hash)
        {
            for (var i = first; i < context.Count; i++)
            {
                context.Reply.WriteInteger(NoField);
            }

            return;
        }

        var (kept, removed) = (new List<int>(), new List<int>());
        for (var i = first; i < context.Count; i++)
        {
            if (!hash.Contains(context[i]))
            {
                context.Reply.WriteInteger(NoField);
            }
            else if (!conditions.Allow(hash.EndOf(context[i]), endsAt))
            {
                context.Reply.WriteInteger(ConditionNotMet);
            }
            else if (context.State.IsOver(endsAt))
            {
                hash.Remove(context[i]);
                removed.Add(i);
                context.Reply.WriteInteger(Removed);
            }
            else
            {
                hash.SetEnd(context.Database, context[i], endsAt);
                kept.Add(i);
                context.Reply.WriteInteger(Done);
            }
        }

        Tell(context, endsAt, kept, removed);
        if (removed.Count > 0)
        {
            context.RemoveIfEmpty(hash.Count);
        }
    }

    /// <summary>Propagates the absolute time, for the changed fields only.</summary>
    private static void Tell(CommandContext context, long endsAt, List<int> kept, List<int> removed)
    {
        if (kept.Count > 0)
        {
            Propagate(context, endsAt, kept);
            context.Changed(context[1], KeyEvents.Hash, "hexpire"u8, kept.Count);
        }

        if (removed.Count > 0)
        {
            var request = context.Propagation.Add(2 + removed.Count);
            request.WriteBulkString("HDEL"u8);
            request.WriteBulkString(context[1]);
            removed.ForEach(i => request.WriteBulkString(context[i]));
            context.Changed(context[1], KeyEvents.Hash, "hdel"u8, removed.Count);
        }
    }

    private static bool TryReadTime(CommandContext context, bool isSeconds, bool isRelative, out long endsAt)
    {
        if (!context.TryReadInteger(2, out endsAt))
        {
            return false;
        }

        if (endsAt < 0)
        {
            context.Fail("ERR invalid expire time, must be >= 0"u8);
            return false;
        }

        var start = isRelative ? context.Now : 0;
        if (endsAt > (LastTime - start) / (isSeconds ? 1000 : 1))
        {
            context.Fail(Errors.InvalidExpireTime(context.Command.Name));
            return false;
        }

        endsAt = start + (endsAt * (isSeconds ? 1000 : 1));
        return true;
    }

    /// <summary>Reads <c>FIELDS numfields field...</c>.</summary>
    /// <param name="context">The command.</param>
    /// <param name="at">The position of the word <c>FIELDS</c> in the request.</param>
    /// <param name="problem">The error that is answered where <c>numfields</c> is no number.</param>
    /// <param name="first">The first field.</param>
    private static bool TryReadFields(CommandContext context, int at, ReadOnlySpan<byte> problem, out int first)
    {
        first = at + 2;
        if (!context.Is(at, "FIELDS"u8) || context.Count <= at + 1)
        {
            context.Fail(NoFields);
            return false;
        }

        if (!context.TryReadInteger(at + 1, problem, out var count))
        {
            return false;
        }

        if (count < 1)
        {
            context.Fail(problem);
            return false;
        }

        if (count != context.Count - first)
        {
            context.Fail(WrongCount);
            return false;
        }

        return true;
    }
}
