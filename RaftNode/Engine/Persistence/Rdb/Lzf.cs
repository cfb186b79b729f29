namespace RaftNode.Persistence.Rdb;

/// <summary>Implements the LZF compression (LibLZF by Marc Lehmann) used for strings in RDB files. This class is not thread-safe.</summary>
/// <remarks>
/// <code>
/// 000lllll                     a literal run of l + 1 bytes
/// lllooooo oooooooo            a back reference of l + 2 bytes (l is 1 to 6) at distance o + 1
/// 111ooooo llllllll oooooooo   a back reference of l + 9 bytes at distance o + 1
/// </code>
/// </remarks>
internal sealed class Lzf
{
    private const int MaxLiteral = 1 << 5;
    private const int MaxDistance = 1 << 13;
    private const int MinMatch = 3;
    private const int MaxMatch = MinMatch + 5 + 256;

    /// <summary>The largest value of the 3-bit length field. This value indicates that an extra length byte follows.</summary>
    private const int LongLength = 7;

    /// <summary>
    /// The number of bits in a hash table index. The table is large enough to make collisions within <see cref="MaxDistance"/> rare.
    /// </summary>
    private const int TableBits = 14;

    // Maps the hash of each three-byte sequence to its last position. Positions keep increasing across inputs,
    // so the table doesn't need to be cleared for each input.
    private readonly int[] _positions = new int[1 << TableBits];
    private int _base = 1;

    /// <summary>Compresses the input and returns the compressed length, or 0 if the result doesn't fit in the output buffer.</summary>
    public int Compress(ReadOnlySpan<byte> input, Span<byte> output)
    {
        if (_base > int.MaxValue - input.Length - 1)
        {
            Array.Clear(_positions);
            _base = 1;
        }

        var length = Compress(input, output, _base);
        _base += input.Length;
        return length;
    }

    /// <summary>
    /// Decompresses the input. Returns <see langword="false"/> if the input is corrupt or doesn't exactly fill the output buffer.
    /// </summary>
    public static bool TryDecompress(ReadOnlySpan<byte> input, Span<byte> output)
    {
        var written = 0;
        var read = 0;
        while (read < input.Length)
        {
            int control = input[read++];
            if (control < MaxLiteral)
            {
                var count = control + 1;
                if (count > input.Length - read || count > output.Length - written)
                {
                    return false;
                }

                input.Slice(read, count).CopyTo(output[written..]);
                read += count;
                written += count;
                continue;
            }

            var length = control >> 5;
            if (length == LongLength && read < input.Length)
            {
                length += input[read++];
            }

            length += MinMatch - 1;
            if (read == input.Length)
            {
                return false;
            }

            var source = written - (((control & (MaxLiteral - 1)) << 8) | input[read++]) - 1;
            if (source < 0 || length > output.Length - written)
            {
                return false;
            }

            CopyMatch(output, source, written, length);
            written += length;
        }

        return written == output.Length;
    }

    private int Compress(ReadOnlySpan<byte> input, Span<byte> output, int start)
    {
        var written = 0;
        var literal = 0;
        var at = 0;
        while (at <= input.Length - MinMatch)
        {
            ref var seen = ref _positions[Hash(input[at..])];
            var source = seen - start;
            seen = at + start;
            if (source < 0 || at - source > MaxDistance || !input.Slice(source, MinMatch).SequenceEqual(input.Slice(at, MinMatch)))
            {
                at++;
                continue;
            }

            var length = MatchLength(input, source, at);
            if (!TryWriteLiterals(input[literal..at], output, ref written) || !TryWriteMatch(at - source - 1, length, output, ref written))
            {
                return 0;
            }

            at += length;
            literal = at;
        }

        return TryWriteLiterals(input[literal..], output, ref written) ? written : 0;
    }

    /// <summary>Copies the bytes of a back reference. The source and destination ranges may overlap.</summary>
    private static void CopyMatch(Span<byte> output, int source, int target, int length)
    {
        if (target - source >= length)
        {
            output.Slice(source, length).CopyTo(output[target..]);
            return;
        }

        for (var i = 0; i < length; i++)
        {
            output[target + i] = output[source + i];
        }
    }

    private static int Hash(ReadOnlySpan<byte> bytes)
    {
        var sequence = (uint)(bytes[0] | (bytes[1] << 8) | (bytes[2] << 16));
        return (int)((sequence * 2_654_435_761u) >> (32 - TableBits));
    }

    private static int MatchLength(ReadOnlySpan<byte> input, int source, int at)
    {
        var maxLength = Math.Min(MaxMatch, input.Length - at);
        return input.Slice(at, maxLength).CommonPrefixLength(input[source..]);
    }

    private static bool TryWriteLiterals(ReadOnlySpan<byte> bytes, Span<byte> output, ref int written)
    {
        while (!bytes.IsEmpty)
        {
            var count = Math.Min(MaxLiteral, bytes.Length);
            if (output.Length - written <= count)
            {
                return false;
            }

            output[written++] = (byte)(count - 1);
            bytes[..count].CopyTo(output[written..]);
            written += count;
            bytes = bytes[count..];
        }

        return true;
    }

    private static bool TryWriteMatch(int distance, int length, Span<byte> output, ref int written)
    {
        if (output.Length - written < 3)
        {
            return false;
        }

        length -= MinMatch - 1;
        output[written++] = (byte)((Math.Min(length, LongLength) << 5) | (distance >> 8));
        if (length >= LongLength)
        {
            output[written++] = (byte)(length - LongLength);
        }

        output[written++] = (byte)distance;
        return true;
    }
}
