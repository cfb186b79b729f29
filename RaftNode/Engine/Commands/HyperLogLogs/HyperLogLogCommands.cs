using RaftNode.Store.Keys;

namespace RaftNode.Commands.HyperLogLogs;

/// <summary>Implements PFADD, PFCOUNT, and PFMERGE. See https://redis.io/docs/latest/commands/?group=hyperloglog</summary>
internal static class HyperLogLogCommands
{
    private const CommandFlags Write = CommandFlags.Write | CommandFlags.DenyOutOfMemory;

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("pfadd", -2, Write | CommandFlags.Fast, KeySpecification.One.WithUse(KeyUse.ReadWrite | KeyUse.Insert), Add)
        {
            Summary = "Adds the specified elements to the specified HyperLogLog", Since = "2.8.9", Complexity = "O(1) for each element",
            Arguments = "key [element]...",
        },
        new("pfcount", -2, CommandFlags.ReadOnly | CommandFlags.MayReplicate, KeySpecification.All.WithUse(
            KeyUse.ReadWrite | KeyUse.Access),
            Count)
        {
            Summary = "Return the approximated cardinality of the set(s) observed by the HyperLogLog at key(s)",
            Since = "2.8.9",
            Complexity = "O(1) for a single key, O(N) for N keys",
            Arguments = "key...",
        },
        new("pfmerge", -2, Write,
            KeySpecification.OneAndAll.WithUse(KeyUse.ReadWrite | KeyUse.Access | KeyUse.Insert, KeyUse.ReadOnly | KeyUse.Access), Merge)
        {
            Summary = "Merge N different HyperLogLogs into a single one", Since = "2.8.9",
            Complexity = "O(N) where N is the number of specified keys",
            Arguments = "destkey:key sourcekey:key...",
        },
    ];

    private static ReadOnlySpan<byte> CorruptError => "INVALIDOBJ Corrupted HLL object detected"u8;

    /// <summary>Returns true if the entry doesn't exist or holds a HyperLogLog. Otherwise, replies with a WRONGTYPE error.</summary>
    public static bool IsHyperLogLog(CommandContext context, Entry entry)
    {
        if (!context.CheckType(DataType.String, entry))
        {
            return false;
        }

        if (entry.IsNone || HyperLogLogFormat.IsValid(entry))
        {
            return true;
        }

        context.Fail("WRONGTYPE Key is not a valid HyperLogLog string value."u8);
        return false;
    }

    public static void FailCorrupt(CommandContext context) => context.Fail(CorruptError);

    private static void Add(CommandContext context)
    {
        var lookup = context.Database.Locate(context[1]);
        if (!IsHyperLogLog(context, lookup.Entry))
        {
            return;
        }

        var isNew = lookup.Entry.IsNone;
        var value = isNew ? HyperLogLogValue.Create(context, lookup) : new HyperLogLogValue(context, lookup.Entry);
        var changes = isNew ? 1 : 0;
        var isCorrupt = false;
        for (var i = 2; i < context.Count && !isCorrupt; i++)
        {
            var hash = ElementHash.Of(context[i]);
            var change = value.Raise(hash.Register, hash.Value);
            changes += change == RegisterChange.Raised ? 1 : 0;
            isCorrupt = change == RegisterChange.Corrupt;
        }

        if (changes > 0)
        {
            HyperLogLogFormat.InvalidateCount(value.Text);
            context.Changed(context[1], KeyEvents.String, "pfadd"u8, changes);
        }

        if (isCorrupt)
        {
            PropagateAndFail(context, value.Text, changes);
        }
        else
        {
            context.Reply.WriteInteger(changes > 0 ? 1 : 0);
        }
    }

    /// <summary>
    /// Replies with a corruption error. Any partial update is propagated as a SET, because a command that failed can't be replayed.
    /// </summary>
    private static void PropagateAndFail(CommandContext context, ReadOnlySpan<byte> text, int changes)
    {
        if (changes > 0)
        {
            var request = context.Propagation.Add(4);
            request.WriteBulkString("SET"u8);
            request.WriteBulkString(context[1]);
            request.WriteBulkString(text);
            request.WriteBulkString("KEEPTTL"u8);
        }

        FailCorrupt(context);
    }

    private static void Count(CommandContext context)
    {
        if (context.Count > 2)
        {
            CountUnion(context);
            return;
        }

        var entry = context.Database.Find(context[1]);
        if (!IsHyperLogLog(context, entry))
        {
            return;
        }

        var count = 0L;
        if (entry.IsNone || HyperLogLogFormat.TryGetCount(entry.Bytes, out count))
        {
            context.Reply.WriteInteger(count);
            return;
        }

        Span<byte> registers = stackalloc byte[DenseRegisters.Count];
        registers.Clear();
        if (!HyperLogLogFormat.TryMerge(entry.Bytes, registers))
        {
            FailCorrupt(context);
            return;
        }

        count = CardinalityEstimate.Of(registers);
        CacheCount(context, entry, count);
        context.Reply.WriteInteger(count);
    }

    /// <summary>
    /// Caches the cardinality in the HyperLogLog header and propagates the PFCOUNT, so that all copies of the value stay byte-for-byte
    /// identical.
    /// </summary>
    private static void CacheCount(CommandContext context, Entry entry, long count)
    {
        var value = new HyperLogLogValue(context, entry);
        HyperLogLogFormat.SetCount(value.Text, count);
        context.SignalKeyReady(context[1]);
        var request = context.Propagation.Add(2);
        request.WriteBulkString("PFCOUNT"u8);
        request.WriteBulkString(context[1]);
    }

    private static void CountUnion(CommandContext context)
    {
        Span<byte> registers = stackalloc byte[DenseRegisters.Count];
        registers.Clear();
        if (TryMergeAll(context, registers, out _))
        {
            context.Reply.WriteInteger(CardinalityEstimate.Of(registers));
        }
    }

    private static void Merge(CommandContext context)
    {
        Span<byte> registers = stackalloc byte[DenseRegisters.Count];
        registers.Clear();
        if (!TryMergeAll(context, registers, out var isDense))
        {
            return;
        }

        var lookup = context.Database.Locate(context[1]);
        var value = lookup.Entry.IsNone ? HyperLogLogValue.Create(context, lookup) : new HyperLogLogValue(context, lookup.Entry);
        if (isDense)
        {
            value.TryMakeDense();
        }

        for (var i = 0; i < registers.Length; i++)
        {
            if (registers[i] > 0)
            {
                value.Raise(i, registers[i]);
            }
        }

        HyperLogLogFormat.InvalidateCount(value.Text);
        context.Changed(context[1], KeyEvents.String, "pfadd"u8);
        context.Reply.WriteOk();
    }

    /// <summary>Merges the HyperLogLogs of all keys in the request into the given registers, or replies with an error.</summary>
    private static bool TryMergeAll(CommandContext context, Span<byte> registers, out bool isAnyDense)
    {
        isAnyDense = false;
        for (var i = 1; i < context.Count; i++)
        {
            var entry = context.Database.Find(context[i]);
            context.Database.CountRead(context[i], !entry.IsNone);
            if (!IsHyperLogLog(context, entry))
            {
                return false;
            }

            if (entry.IsNone)
            {
                continue;
            }

            isAnyDense |= HyperLogLogFormat.IsDense(entry.Bytes);
            if (!HyperLogLogFormat.TryMerge(entry.Bytes, registers))
            {
                FailCorrupt(context);
                return false;
            }
        }

        return true;
    }
}
