using System.Buffers.Binary;
using System.Buffers.Text;

namespace RaftNode.Store.Streams;

/// <summary>
/// Represents a stream entry ID, such as <c>1526919030474-55</c>, which consists of a Unix timestamp in milliseconds and a sequence number.
/// </summary>
internal readonly record struct StreamId(ulong Milliseconds, ulong Sequence) : IComparable<StreamId>
{
    /// <summary>The size of an ID in binary form, in bytes. Both parts are big-endian, so the bytes sort in ID order.</summary>
    public const int ByteCount = 2 * sizeof(ulong);

    /// <summary>The maximum length of a formatted ID: two 20-digit numbers and a separator.</summary>
    public const int MaxTextBytes = 41;

    /// <summary>Gets the ID <c>0-0</c>, which is never assigned to an entry.</summary>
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

    /// <summary>Formats the ID into <paramref name="scratch"/>, which must hold at least <see cref="MaxTextBytes"/> bytes.</summary>
    public ReadOnlySpan<byte> Text(Span<byte> scratch) => Text(scratch, (byte)'-');

    /// <inheritdoc cref="Text(Span{byte})"/>
    public ReadOnlySpan<byte> Text(Span<byte> scratch, byte separator)
    {
        Utf8Formatter.TryFormat(Milliseconds, scratch, out var length);
        scratch[length++] = separator;
        Utf8Formatter.TryFormat(Sequence, scratch[length..], out var sequence);
        return scratch[..(length + sequence)];
    }

    /// <summary>
    /// Gets the next higher ID. If this is the maximum ID, the result wraps around to <c>0-0</c> and the method returns
    /// <see langword="false"/>.
    /// </summary>
    public bool TryNext(out StreamId next)
    {
        // Compare first, because the out parameter may alias this instance.
        var isLast = this == Last;
        next = unchecked(new StreamId(Sequence == ulong.MaxValue ? Milliseconds + 1 : Milliseconds, Sequence + 1));
        return !isLast;
    }

    /// <summary>
    /// Gets the next lower ID. If this ID is <c>0-0</c>, the result wraps around to the maximum ID and the method returns
    /// <see langword="false"/>.
    /// </summary>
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
