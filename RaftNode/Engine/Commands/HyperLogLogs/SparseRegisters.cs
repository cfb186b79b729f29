namespace RaftNode.Commands.HyperLogLogs;

/// <summary>Reads and writes the sparse HyperLogLog encoding, which run-length encodes the registers.</summary>
/// <remarks>
/// <code>
/// 00cccccc            1 to 64 zero registers
/// 01cccccc cccccccc   1 to 16,384 zero registers
/// 1vvvvvcc            1 to 4 registers with a value from 1 to 32
/// </code>
/// </remarks>
internal static class SparseRegisters
{
    /// <summary>The largest register value that the sparse encoding can represent.</summary>
    public const int MaxValue = 32;

    /// <summary>
    /// The maximum number of bytes that one update can add. The worst case splits a zero run into two zero runs with a value run between
    /// them.
    /// </summary>
    public const int MaxGrowth = 3;

    private const int MaxValuesInRun = 4;
    private const int MaxZerosInByte = 64;
    private const int LongZeros = 0x40;
    private const int Values = 0x80;

    /// <summary>The number of runs to scan after an update when merging adjacent runs. Redis uses the same number.</summary>
    private const int MergedRuns = 5;

    /// <summary>Maps the first byte of a run to the number of registers in the run. The entry is 0 for two-byte runs.</summary>
    private static readonly byte[] CountsByByte =
        [.. Enumerable.Range(0, 256).Select(code => (byte)(code >= Values ? (code & 3) + 1 : code < LongZeros ? code + 1 : 0))];

    /// <summary>Writes one zero run covering all registers and returns the number of bytes written.</summary>
    public static int WriteEmpty(Span<byte> target) => WriteZeros(target, DenseRegisters.Count);

    /// <summary>Decodes the run at the given byte offset.</summary>
    /// <returns>The register value, the number of registers, and the encoded length in bytes.</returns>
    public static (int Value, int Count, int Bytes) RunAt(ReadOnlySpan<byte> runs, int at)
    {
        int code = runs[at];
        return code >= Values ? (((code >> 2) & 31) + 1, (code & 3) + 1, 1)
            : code < LongZeros ? (0, code + 1, 1)
            : (0, (((code & 63) << 8) | (at + 1 < runs.Length ? runs[at + 1] : 0)) + 1, 2);
    }

    /// <summary>
    /// Merges sparse runs into unpacked registers by taking the maximum of each register. Returns false if the runs don't cover exactly
    /// 16,384 registers.
    /// </summary>
    /// <param name="runs">The encoded runs.</param>
    /// <param name="target">The unpacked registers to update, one byte each.</param>
    public static bool TryMergeInto(ReadOnlySpan<byte> runs, Span<byte> target)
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
                for (var index = first; index < first + count; index++)
                {
                    target[index] = Math.Max(target[index], (byte)value);
                }
            }

            first += count;
            at += bytes;
        }

        return first == DenseRegisters.Count;
    }

    /// <summary>Sets a register to the given value if its current value is lower.</summary>
    /// <param name="buffer">The encoded runs, followed by space for <see cref="MaxGrowth"/> more bytes.</param>
    /// <param name="length">The length of the encoded runs, in bytes.</param>
    /// <param name="index">The register index.</param>
    /// <param name="value">The new value.</param>
    /// <param name="maxBytes">The maximum length of the encoded runs, in bytes.</param>
    public static RegisterChange Raise(Span<byte> buffer, ref int length, int index, int value, int maxBytes)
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
        if (written > bytes && length + written - bytes > maxBytes)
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
        // This is the hot loop of PFADD. It uses a lookup table because a branch on the run type would often be mispredicted.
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
                    // The last run is missing its second byte, so the value is corrupt.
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

    /// <summary>Merges adjacent runs that have the same nonzero value, starting at the given byte offset.</summary>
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

/// <summary>The result of updating a HyperLogLog register.</summary>
internal enum RegisterChange
{
    /// <summary>The register is unchanged because it already held an equal or higher value.</summary>
    None,

    Raised,

    /// <summary>The register is unchanged because the value must first be converted to the dense encoding.</summary>
    NeedsDense,

    /// <summary>The register couldn't be updated because the HyperLogLog is corrupt.</summary>
    Corrupt,
}
