namespace RaftNode.Commands.HyperLogLogs;

/// <summary>The registers of a small HyperLogLog: runs of equal ones.</summary>
/// <remarks>
/// <code>
/// 00cccccc            1 to 64 registers that are 0
/// 01cccccc cccccccc   1 to 16,384 registers that are 0
/// 1vvvvvcc            1 to 4 registers of a value from 1 to 32
/// </code>
/// </remarks>
internal static class SparseRegisters
{
    /// <summary>More than this has no place in a run.</summary>
    public const int MaxValue = 32;

    /// <summary>A run of zeros that is split in the midst becomes one with a value between two others: so many bytes more.</summary>
    public const int MaxGrowth = 3;

    private const int MaxValuesInRun = 4;
    private const int MaxZerosInByte = 64;
    private const int LongZeros = 0x40;
    private const int Values = 0x80;

    /// <summary>After a change so many runs are looked at for two that can be one, as Redis does.</summary>
    private const int MergedRuns = 5;

    /// <summary>The number of registers in a run of one byte; 0 for the first byte of a run with two.</summary>
    private static readonly byte[] CountsByByte =
        [.. Enumerable.Range(0, 256).Select(code => (byte)(code >= Values ? (code & 3) + 1 : code < LongZeros ? code + 1 : 0))];

    /// <summary>Writes a run of all registers, which are 0, and answers how many bytes it takes.</summary>
    public static int WriteEmpty(Span<byte> target) => WriteZeros(target, DenseRegisters.Count);

    /// <summary>The run that begins at a place.</summary>
    /// <returns>The value of its registers, how many there are, and how many bytes it takes.</returns>
    public static (int Value, int Count, int Bytes) RunAt(ReadOnlySpan<byte> runs, int at)
    {
        int code = runs[at];
        return code >= Values ? (((code >> 2) & 31) + 1, (code & 3) + 1, 1)
            : code < LongZeros ? (0, code + 1, 1)
            : (0, (((code & 63) << 8) | (at + 1 < runs.Length ? runs[at + 1] : 0)) + 1, 2);
    }

    /// <summary>Gives each register a byte of its own. Answers false when they are not as many as there have to be.</summary>
    /// <param name="runs">The runs.</param>
    /// <param name="target">The registers, each in a byte of its own; a register that is higher already stays as it is.</param>
    public static bool TryRaise(ReadOnlySpan<byte> runs, Span<byte> target)
    {
        var first = 0;
        for (var at = 0; at < runs.Length;)
        {
            var (value, count, bytes) = RunAt(runs, at);
            if (first + count > DenseRegisters.Count)
            {
                return false;
            }

            if (value > 0)
            {
                foreach (ref var register in target.Slice(first, count))
                {
                    register = Math.Max(register, (byte)value);
                }
            }

            first += count;
            at += bytes;
        }

        return first == DenseRegisters.Count;
    }

    /// <summary>Raises a register to a value, if it is lower.</summary>
    /// <param name="buffer">The runs, and room for <see cref="MaxGrowth"/> more bytes.</param>
    /// <param name="length">The length of the runs.</param>
    /// <param name="index">Which register.</param>
    /// <param name="value">The value.</param>
    /// <param name="most">The greatest length that the runs may reach.</param>
    public static RegisterChange Raise(Span<byte> buffer, ref int length, int index, int value, int most)
    {
        if (value > MaxValue)
        {
            return RegisterChange.NeedsDense;
        }

        var runs = buffer[..length];
        if (!TryFind(runs, index, out var at, out var previous, out var first))
        {
            return RegisterChange.Corrupt;
        }

        var (old, count, bytes) = RunAt(runs, at);
        if (old >= value)
        {
            return RegisterChange.None;
        }

        Span<byte> split = stackalloc byte[MaxGrowth + 2];
        var written = WriteRun(split, old, index - first);
        written += WriteRun(split[written..], value, 1);
        written += WriteRun(split[written..], old, first + count - 1 - index);
        if (written > bytes && length + written - bytes > most)
        {
            return RegisterChange.NeedsDense;
        }

        buffer[Math.Min(at + bytes, length)..length].CopyTo(buffer[(at + written)..]);
        split[..written].CopyTo(buffer[at..]);
        length += written - bytes;
        Merge(buffer, ref length, previous);
        return RegisterChange.Raised;
    }

    private static bool TryFind(ReadOnlySpan<byte> runs, int index, out int at, out int previous, out int first)
    {
        // PFADD spends its time here. The loop does not branch on the kind of run, since the processor cannot predict it.
        var counts = CountsByByte;
        (at, previous, first) = (0, 0, 0);
        while (at < runs.Length)
        {
            int count = counts[runs[at]];
            var bytes = 1;
            if (count == 0)
            {
                (_, count, bytes) = RunAt(runs, at);
                if (at + bytes > runs.Length)
                {
                    // The last run lacks its second byte, so its number of registers is unknown.
                    return false;
                }
            }

            if (index < first + count)
            {
                return true;
            }

            previous = at;
            at += bytes;
            first += count;
        }

        return false;
    }

    /// <summary>Makes one run of two neighbours with the same value, from a place on.</summary>
    private static void Merge(Span<byte> buffer, ref int length, int at)
    {
        for (var i = 0; i < MergedRuns && at < length; i++)
        {
            var (value, count, bytes) = RunAt(buffer[..length], at);
            if (value > 0
                && at + 1 < length
                && RunAt(buffer[..length], at + 1) is var next
                && next.Value == value
                && count + next.Count <= MaxValuesInRun)
            {
                WriteRun(buffer[(at + 1)..], value, count + next.Count);
                buffer[(at + 1)..length].CopyTo(buffer[at..]);
                length--;
            }
            else
            {
                at += bytes;
            }
        }
    }

    private static int WriteRun(Span<byte> target, int value, int count)
    {
        if (count == 0 || value == 0)
        {
            return count == 0 ? 0 : WriteZeros(target, count);
        }

        target[0] = (byte)(Values | ((value - 1) << 2) | (count - 1));
        return 1;
    }

    private static int WriteZeros(Span<byte> target, int count)
    {
        if (count <= MaxZerosInByte)
        {
            target[0] = (byte)(count - 1);
            return 1;
        }

        target[0] = (byte)(LongZeros | ((count - 1) >> 8));
        target[1] = (byte)(count - 1);
        return 2;
    }
}

/// <summary>Results of raising a register.</summary>
internal enum RegisterChange
{
    /// <summary>The register was as high already.</summary>
    None,

    Raised,

    /// <summary>Nothing has changed: first the registers have to become dense.</summary>
    NeedsDense,

    /// <summary>There is no such register, so the string is damaged.</summary>
    Corrupt,
}
