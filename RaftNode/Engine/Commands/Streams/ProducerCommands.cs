using RaftNode.Store.Keys;

namespace RaftNode.Commands.Streams;

/// <summary>
/// Implements XCFGSET and XIDMPRECORD, which manage a stream's idempotent producers. See https://redis.io/docs/latest/commands/xcfgset/
/// </summary>
internal static class ProducerCommands
{
    private static readonly KeySpecification Key = KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Update);

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("xcfgset", -2, CommandFlags.Write | CommandFlags.Fast, Key, Configure)
        {
            Summary = "Set the retention time and maximum number of a stream's idempotent IDs", Since = "8.6.0",
            Complexity = "O(N*log(N)) where N is the number of idempotent IDs discarded",
            Arguments = "key [IDMP-DURATION idmp-duration:integer] [IDMP-MAXSIZE idmp-maxsize:integer]",
        },
        new("xidmprecord", 5, CommandFlags.Write | CommandFlags.DenyOutOfMemory | CommandFlags.Fast, Key, Record)
        {
            Summary = "An internal command that records the idempotent ID of an entry", Since = "8.6.2",
            Complexity = "O(log(N)) where N is the number of recorded IDs",
            Arguments = "key pid iid stream-id",
        },
    ];

    private static void Configure(CommandContext context)
    {
        if (!StreamReplies.TryFindExisting(context, context[1], out var stream))
        {
            return;
        }

        long? seconds = null, size = null;
        for (var i = 2; i < context.Count && !context.HasFailed; i += 2)
        {
            if (i + 1 < context.Count && context.Is(i, "IDMP-DURATION"u8))
            {
                ReadLimit(context, i, ProducerLimits.MaxSeconds, "seconds", ref seconds);
            }
            else if (i + 1 < context.Count && context.Is(i, "IDMP-MAXSIZE"u8))
            {
                ReadLimit(context, i, ProducerLimits.MaxSize, "entries", ref size);
            }
            else
            {
                context.Fail(Errors.Syntax);
            }
        }

        if (context.Count == 2)
        {
            context.Fail("ERR At least one parameter must be specified"u8);
        }

        if (!context.HasFailed)
        {
            var current = stream.Producers?.Limits ?? context.Settings.Producers;
            var limits = new ProducerLimits(seconds ?? current.Seconds, size ?? current.Size);
            if (limits != current)
            {
                Idempotency.Configure(context, stream, limits);
            }
            else if (context.State.IsReplaying && stream.Producers is { } producers)
            {
                Idempotency.CountDuplicate(context, producers);
            }

            context.Reply.WriteOk();
        }
    }

    private static void ReadLimit(CommandContext context, int index, long max, string unit, ref long? limit)
    {
        var name = Errors.Quote(context[index]).ToUpperInvariant();
        if (limit is not null)
        {
            context.Fail($"ERR {name} specified multiple times");
        }
        else if (context.TryReadInteger(index + 1, out var value))
        {
            limit = value;
            if (value < 1 || value > max)
            {
                context.Fail($"ERR {name} must be between 1 and {max} {unit}");
            }
        }
    }

    /// <summary>
    /// Implements XIDMPRECORD. The existence and conflict checks are skipped during log replay, because the entry may have been deleted and
    /// the record may replace an expired record.
    /// </summary>
    private static void Record(CommandContext context)
    {
        if (!StreamIds.TryRead(context, 4, out var id))
        {
            return;
        }

        if (context[2].IsEmpty || context[3].IsEmpty)
        {
            context.Fail(context[2].IsEmpty ? "ERR producer ID must be non-empty"u8 : "ERR idempotent ID must be non-empty"u8);
            return;
        }

        if (!StreamReplies.TryFindExisting(context, context[1], out var stream))
        {
            return;
        }

        var (known, isReplaying) = (stream.Producers?.Find(context[2], context[3]), context.State.IsReplaying);
        if (!isReplaying && !stream.Contains(id))
        {
            context.Fail("ERR No such message in stream"u8);
        }
        else if (!isReplaying && known is { } other && other != id)
        {
            context.Fail("ERR IID already exists for this producer with a different stream ID"u8);
        }
        else
        {
            if (known != id)
            {
                Idempotency.Record(context, stream, context[2], context[3], id);
            }

            context.Reply.WriteOk();
        }
    }
}
