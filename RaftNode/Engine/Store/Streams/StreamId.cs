using System.Buffers.Binary;
using System.Buffers.Text;

namespace RaftNode.Store.Streams;

/// <summary>
/// The id of an entry, <c>1526919030474-55</c>: when it was added, in milliseconds of Unix time, and its number among those of that
/// millisecond.
/// </summary>
internal readonly record struct StreamId(ulong Milliseconds, ulong Sequence) : IComparable<StreamId>
{
    /// <summary>The length of an id in files, and in the order of the entries: both numbers with their high bytes first.</summary>
    public const int ByteCount = 2 * sizeof(ulong);

    /// <summary>The longest text, two numbers of twenty digits and what stands between them.</summary>
    public const int MaxTextBytes = 41;

    /// <summary>The id 0-0, which no entry has.</summary>
    public static StreamId Zero => default;

    public static StreamId Last => new(ulong.MaxValue, ulong.MaxValue);

    public static bool operator <(StreamId left, StreamId right) => left.CompareTo(right) < 0;

    public static bool operator >(StreamId left, StreamId right) => left.CompareTo(right) > 0;

    public static bool operator <=(StreamId left, StreamId right) => left.CompareTo(right) <= 0;

    public static bool operator >=(StreamId left, StreamId right) => left.CompareTo(right) >= 0;

    public static StreamId Read(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadUInt64BigEndian(bytes), BinaryPrimitives.ReadUInt64BigEndian(bytes[sizeof(ulong)..]));

    public void Write(Span<byte> target)
    {
        BinaryPrimitives.WriteUInt64BigEndian(target, Milliseconds);
        BinaryPrimitives.WriteUInt64BigEndian(target[sizeof(ulong)..], Sequence);
    }

    /// <summary>The id as clients see it, in <paramref name="scratch"/>, which has room for <see cref="MaxTextBytes"/>.</summary>
    public ReadOnlySpan<byte> Text(Span<byte> scratch) => Text(scratch, (byte)'-');

    /// <inheritdoc cref="Text(Span{byte})"/>
    public ReadOnlySpan<byte> Text(Span<byte> scratch, byte separator)
    {
        Utf8Formatter.TryFormat(Milliseconds, scratch, out var length);
        scratch[length++] = separator;
        Utf8Formatter.TryFormat(Sequence, scratch[length..], out var sequence);
        return scratch[..(length + sequence)];
    }

    /// <summary>The id that follows; false, and the first of all, after the last one.</summary>
    public bool TryNext(out StreamId next)
    {
        // The output may alias this id.
        var isLast = this == Last;
        next = unchecked(new StreamId(Sequence == ulong.MaxValue ? Milliseconds + 1 : Milliseconds, Sequence + 1));
        return !isLast;
    }

    /// <summary>The id before this one; false, and the last of all, before the first one.</summary>
    public bool TryPrevious(out StreamId previous)
    {
        var isFirst = this == Zero;
        previous = unchecked(new StreamId(Sequence == 0 ? Milliseconds - 1 : Milliseconds, Sequence - 1));
        return !isFirst;
    }

    public override string ToString() => $"{Milliseconds}-{Sequence}";

    public int CompareTo(StreamId other)
    {
        var order = Milliseconds.CompareTo(other.Milliseconds);
        return order != 0 ? order : Sequence.CompareTo(other.Sequence);
    }
}
