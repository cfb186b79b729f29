using System.Text;

namespace RaftNode.Commands.HyperLogLogs;

/// <summary>Implements the HyperLogLog diagnostic commands PFDEBUG and PFSELFTEST.</summary>
internal static class HyperLogLogDebugging
{
    /// <summary>
    /// The maximum number of runs that PFDEBUG DECODE prints. A valid HyperLogLog has at most 16,384 runs, but a corrupt value can have one
    /// run per byte.
    /// </summary>
    private const int MaxShownRuns = 1_000_000;

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("pfdebug", 3, CommandFlags.Write | CommandFlags.DenyOutOfMemory | CommandFlags.Admin,
            KeySpecification.Second.WithUse(KeyUse.ReadWrite | KeyUse.Access), RunDebug)
        {
            Summary = "Internal commands for debugging HyperLogLog values", Since = "2.8.9",
            Complexity = "O(N) where N is the number of registers",
            Arguments = "subcommand key",
        },
        new("pfselftest", 1, CommandFlags.Admin, KeySpecification.None, Test)
        {
            Summary = "An internal command for testing HyperLogLog values", Since = "2.8.9",
            Complexity = "O(1), but takes about one second",
        },
    ];

    private static void RunDebug(CommandContext context)
    {
        var entry = context.Database.Find(context[2]);
        if (entry.IsNone)
        {
            context.Fail("ERR The specified key does not exist"u8);
        }
        else if (HyperLogLogCommands.IsHyperLogLog(context, entry))
        {
            RunDebug(context, new HyperLogLogValue(context, entry));
        }
    }

    private static void RunDebug(CommandContext context, HyperLogLogValue value)
    {
        if (context.Is(1, "GETREG"u8))
        {
            ReplyRegisters(context, value);
        }
        else if (context.Is(1, "DECODE"u8))
        {
            ReplyRuns(context, value.Text);
        }
        else if (context.Is(1, "ENCODING"u8))
        {
            context.Reply.WriteSimpleString(HyperLogLogFormat.IsDense(value.Text) ? "dense"u8 : "sparse"u8);
        }
        else if (context.Is(1, "TODENSE"u8))
        {
            var wasDense = HyperLogLogFormat.IsDense(value.Text);
            if (TryMakeDense(context, ref value))
            {
                context.Reply.WriteInteger(wasDense ? 0 : 1);
            }
        }
        else
        {
            context.Fail($"ERR Unknown PFDEBUG subcommand '{Errors.Quote(context[1])}'");
        }
    }

    private static bool TryMakeDense(CommandContext context, ref HyperLogLogValue value)
    {
        if (HyperLogLogFormat.IsDense(value.Text))
        {
            return true;
        }

        if (!value.TryMakeDense())
        {
            HyperLogLogCommands.FailCorrupt(context);
            return false;
        }

        // The change is propagated without a keyspace event.
        context.Changed(context[2], KeyEvents.None, default);
        return true;
    }

    private static void ReplyRegisters(CommandContext context, HyperLogLogValue value)
    {
        if (!TryMakeDense(context, ref value))
        {
            return;
        }

        Span<byte> registers = stackalloc byte[DenseRegisters.Count];
        DenseRegisters.Unpack(value.Text[HyperLogLogFormat.HeaderBytes..], registers);
        context.Reply.WriteArrayHeader(registers.Length);
        foreach (var register in registers)
        {
            context.Reply.WriteInteger(register);
        }
    }

    /// <summary>
    /// Replies with a text representation of the sparse runs, such as <c>Z:100 v:1,2 z:30</c>. <c>Z</c> and <c>z</c> are runs of zeros, and
    /// <c>v:1,2</c> is a run of two registers with the value 1.
    /// </summary>
    private static void ReplyRuns(CommandContext context, ReadOnlySpan<byte> text)
    {
        if (HyperLogLogFormat.IsDense(text))
        {
            context.Fail("ERR HLL encoding is not sparse"u8);
            return;
        }

        var runs = text[HyperLogLogFormat.HeaderBytes..];
        var decoded = new StringBuilder();

        for (var (at, shown) = (0, 0); at < runs.Length && shown < MaxShownRuns; shown++)
        {
            var (value, count, bytes) = SparseRegisters.RunAt(runs, at);
            decoded.Append(value > 0 ? $"v:{value},{count} " : bytes == 1 ? $"z:{count} " : $"Z:{count} ");
            at += bytes;
        }

        context.Reply.WriteBulkString(decoded.ToString().TrimEnd());
    }

    private static void Test(CommandContext context)
    {
        if (HyperLogLogSelfTest.Run(context.Random, context.Settings.HllSparseMaxBytes) is { } error)
        {
            context.Fail($"ERR TESTFAILED {error}");
        }
        else
        {
            context.Reply.WriteOk();
        }
    }
}
