namespace RaftNode.Commands.Streams;

/// <summary>
/// Implements XNACK, which releases pending entries so that other consumers can claim them. See
/// https://redis.io/docs/latest/commands/xnack/
/// </summary>
internal static class ReleaseCommand
{
    private const int ModeIndex = 3;

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("xnack", -7, CommandFlags.Write | CommandFlags.Fast, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Update), Release)
        {
            Summary = "Release pending entries without acknowledging them, so that any consumer can claim them", Since = "8.8.0",
            Complexity = "O(N*log(M)) for N IDs and M pending entries",
            Arguments = "key group (SILENT | FAIL | FATAL) IDS (numids:integer id...) [RETRYCOUNT count:integer] [FORCE]",
        },
    ];

    private static void Release(CommandContext context)
    {
        if (!GroupReplies.TryFind(context, context[1], context[2], out var stream, out var group)
            || !TryReadOptions(context, out var options)
            || !StreamIds.TryReadAll(context, options.FirstId, options.IdCount, out var ids))
        {
            return;
        }

        var released = 0;
        foreach (var id in ids)
        {
            var entry = group.Pending.Find(id);
            entry = entry.IsNone && options.IsForced && stream.Contains(id) ? group.AddPending(id) : entry;
            if (!entry.IsNone)
            {
                group.Release(entry, options.Deliveries ?? Math.Max(0, entry.Deliveries - (options.IsSilent ? 1 : 0)));
                released++;
            }
        }

        context.Database.TrackStream(context.Database.Inspect(context[1]));
        context.CountChanges(released);
        context.Reply.WriteInteger(released);
    }

    private static bool TryReadOptions(CommandContext context, out Options options)
    {
        options = new Options
        {
            IsSilent = context.Is(ModeIndex, "SILENT"u8),
            Deliveries = context.Is(ModeIndex, "FATAL"u8) ? long.MaxValue : null,
        };
        if (options is { IsSilent: false, Deliveries: null } && !context.Is(ModeIndex, "FAIL"u8))
        {
            context.Fail("ERR mode must be SILENT, FAIL, or FATAL"u8);
        }

        for (var i = ModeIndex + 1; i < context.Count && !context.HasFailed; i++)
        {
            ReadOption(context, ref i, ref options);
        }

        if (!context.HasFailed && options.IdCount == 0)
        {
            context.Fail("ERR syntax error, expected IDS keyword"u8);
        }

        return !context.HasFailed;
    }

    private static void ReadOption(CommandContext context, ref int index, ref Options options)
    {
        var hasMore = index + 1 < context.Count;
        if (hasMore && context.Is(index, "IDS"u8))
        {
            StreamIds.TryReadCount(
                context, ++index, "ERR numids must be a positive integer"u8, "ERR number of IDs doesn't match numids"u8,
                out options.IdCount);
            (options.FirstId, index) = (index + 1, index + options.IdCount);
        }
        else if (hasMore && context.Is(index, "RETRYCOUNT"u8))
        {
            if (context.TryReadInteger(++index, out var count) && count < 0)
            {
                context.Fail("ERR Invalid RETRYCOUNT value, must be >= 0"u8);
            }

            options.Deliveries = count;
        }
        else if (context.Is(index, "FORCE"u8))
        {
            options.IsForced = true;
        }
        else
        {
            context.Fail($"ERR Unrecognized XNACK option '{Errors.Quote(context[index])}'");
        }
    }

    private struct Options
    {
        public bool IsSilent;
        public bool IsForced;
        public long? Deliveries;
        public int FirstId;
        public int IdCount;
    }
}
