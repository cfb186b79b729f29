using RaftNode.Commands.Elements;
using RaftNode.Commands.Strings;
using RaftNode.Store.Values;

namespace RaftNode.Commands.Hashes;

/// <summary>
/// Implements the hash field expiration commands, such as HEXPIRE, HTTL, and HPERSIST. See https://redis.io/docs/latest/commands/hexpire/
/// </summary>
internal static class FieldExpiryCommands
{
    /// <summary>The argument index of the first field in <c>command key FIELDS numfields field...</c>.</summary>
    public const int FirstField = 4;

    // The per-field result codes that these commands return.
    private const int NoField = -2;
    private const int NoExpiry = -1;
    private const int ConditionNotMet = 0;
    private const int Done = 1;
    private const int Removed = 2;

    private const CommandFlags Read = CommandFlags.ReadOnly | CommandFlags.Fast;
    private const CommandFlags Write = CommandFlags.Write | CommandFlags.DenyOutOfMemory | CommandFlags.Fast;
    private const string Since = "7.4.0";
    private const string Complexity = "O(N) where N is the number of specified fields";
    private const string ReadArguments = "key FIELDS (numfields:integer field...)";
    private const string WriteArguments = "[NX | XX | GT | LT] FIELDS (numfields:integer field...)";

    private const string DeniedOutOfMemory =
        "Rejected at `maxmemory`, as in Redis 7.4, because the first expiration time converts a small hash to a larger encoding.";

    private static ReadOnlySpan<byte> NoFields => "ERR Mandatory argument FIELDS is missing or not at the right position"u8;

    private static ReadOnlySpan<byte> WrongCount => "ERR The `numfields` parameter must match the number of arguments"u8;

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("hexpire", -6, Write, KeySpecification.One, context => Expire(context, ExpiryUnit.Seconds))
        {
            Summary = "Set expiry for hash field using relative time to expire (seconds)", Since = Since, Complexity = Complexity,
            Arguments = $"key seconds:integer {WriteArguments}", Difference = DeniedOutOfMemory,
        },
        new("hexpireat", -6, Write, KeySpecification.One, context => Expire(context, ExpiryUnit.AtSeconds))
        {
            Summary = "Set expiry for hash field using an absolute Unix timestamp (seconds)", Since = Since, Complexity = Complexity,
            Arguments = $"key unix-time-seconds:time {WriteArguments}", Difference = DeniedOutOfMemory,
        },
        new("hexpiretime", -5, Read, KeySpecification.One, context => ReplyExpiry(context, expiresAt => (expiresAt + 999) / 1000))
        {
            Summary = "Returns the expiration time of a hash field as a Unix timestamp, in seconds", Since = Since, Complexity = Complexity,
            Arguments = ReadArguments,
        },
        new("hpersist", -5, CommandFlags.Write | CommandFlags.Fast, KeySpecification.One, Persist)
        {
            Summary = "Removes the expiration time for each specified field", Since = Since, Complexity = Complexity,
            Arguments = ReadArguments,
        },
        new("hpexpire", -6, Write, KeySpecification.One, context => Expire(context, ExpiryUnit.Milliseconds))
        {
            Summary = "Set expiry for hash field using relative time to expire (milliseconds)", Since = Since, Complexity = Complexity,
            Arguments = $"key milliseconds:integer {WriteArguments}", Difference = DeniedOutOfMemory,
        },
        new("hpexpireat", -6, Write, KeySpecification.One, context => Expire(context, ExpiryUnit.AtMilliseconds))
        {
            Summary = "Set expiry for hash field using an absolute Unix timestamp (milliseconds)", Since = Since, Complexity = Complexity,
            Arguments = $"key unix-time-milliseconds:time {WriteArguments}", Difference = DeniedOutOfMemory,
        },
        new("hpexpiretime", -5, Read, KeySpecification.One, context => ReplyExpiry(context, expiresAt => expiresAt))
        {
            Summary = "Returns the expiration time of a hash field as a Unix timestamp, in msec", Since = Since, Complexity = Complexity,
            Arguments = ReadArguments,
        },
        new("hpttl", -5, Read, KeySpecification.One, context => ReplyExpiry(context, expiresAt => Math.Max(0, expiresAt - context.Now)))
        {
            Summary = "Returns the TTL in milliseconds of a hash field", Since = Since, Complexity = Complexity,
            Arguments = ReadArguments, Tips = ["nondeterministic_output"],
        },
        new(
            "httl",
            -5,
            Read,
            KeySpecification.One,
            context => ReplyExpiry(context, expiresAt => Math.Max(0, expiresAt - context.Now + 999) / 1000))
        {
            Summary = "Returns the TTL in seconds of a hash field", Since = Since, Complexity = Complexity,
            Arguments = ReadArguments, Tips = ["nondeterministic_output"],
        },
    ];

    /// <summary>Checks that <c>FIELDS numfields field...</c> follows the key and ends the request, or replies with an error.</summary>
    public static bool TryReadFields(CommandContext context)
    {
        if (!context.Is(2, "FIELDS"u8))
        {
            context.Fail(NoFields);
        }
        else if (context.TryReadAtLeast(3, 1, "ERR Number of fields must be a positive integer"u8, out var count)
            && count != context.Count - FirstField)
        {
            context.Fail(WrongCount);
        }

        return !context.HasFailed;
    }

    private static void ReplyExpiry(CommandContext context, Func<long, long> convert)
    {
        if (!ElementCommands.TryFind(context, context[1], out HashValue? hash) || !TryReadFields(context))
        {
            return;
        }

        context.Reply.WriteArrayHeader(context.Count - FirstField);
        for (var i = FirstField; i < context.Count; i++)
        {
            context.Reply.WriteInteger(
                hash is not { } here || !here.Contains(context[i]) ? NoField
                    : here.GetExpiry(context[i]) is > 0 and var expiresAt ? convert(expiresAt)
                    : NoExpiry);
        }
    }

    private static void Persist(CommandContext context)
    {
        if (!ElementCommands.TryFind(context, context[1], out HashValue? hash) || !TryReadFields(context))
        {
            return;
        }

        var changed = 0;
        context.Reply.WriteArrayHeader(context.Count - FirstField);
        for (var i = FirstField; i < context.Count; i++)
        {
            if (hash is not { } here || !here.Contains(context[i]))
            {
                context.Reply.WriteInteger(NoField);
            }
            else if (here.GetExpiry(context[i]) == 0)
            {
                context.Reply.WriteInteger(NoExpiry);
            }
            else
            {
                here.SetExpiry(context.Database, context[i], 0);
                context.Reply.WriteInteger(Done);
                changed++;
            }
        }

        if (changed > 0)
        {
            context.Changed(context[1], KeyEvents.Hash, "hpersist"u8, changed);
        }
    }

    private static void Expire(CommandContext context, ExpiryUnit unit)
    {
        if (!ElementCommands.TryFind(context, context[1], out HashValue? found)
            || !FieldOptions.TryReadTime(context, 2, unit, out var expiresAt)
            || !FieldOptions.TryRead(context, FieldCommand.Expire, out var options))
        {
            return;
        }

        var (kept, removed) = (new List<int>(), new List<int>());
        context.Reply.WriteArrayHeader(options.End - options.First);
        for (var i = options.First; i < options.End; i++)
        {
            if (found is not { } hash || !hash.Contains(context[i]))
            {
                context.Reply.WriteInteger(NoField);
            }
            else if (!options.Conditions.Allow(hash.GetExpiry(context[i]), expiresAt))
            {
                context.Reply.WriteInteger(ConditionNotMet);
            }
            else if (context.State.IsExpired(expiresAt))
            {
                hash.Remove(context[i]);
                removed.Add(i);
                context.Reply.WriteInteger(Removed);
            }
            else
            {
                hash.SetExpiry(context.Database, context[i], expiresAt);
                kept.Add(i);
                context.Reply.WriteInteger(Done);
            }
        }

        FieldChanges.ExpirySet(context, expiresAt, kept);
        FieldChanges.Removed(context, removed, found?.Count ?? 0);
    }
}
