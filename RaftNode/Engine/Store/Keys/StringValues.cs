using System.Buffers.Text;
using RaftNode.Store.Numbers;

namespace RaftNode.Store.Keys;

/// <summary>The rules that decide how a string is held.</summary>
internal static class StringValues
{
    /// <summary>A string no longer than this is <c>embstr</c> (OBJ_ENCODING_EMBSTR_SIZE_LIMIT of Redis).</summary>
    public const int MaxEmbeddedBytes = 44;

    /// <summary>The bytes of a string, those of a number in <paramref name="scratch"/>.</summary>
    public static ReadOnlySpan<byte> TextOf(Entry entry, Span<byte> scratch)
    {
        if (entry.Encoding != DataEncoding.Integer)
        {
            return entry.Bytes;
        }

        Utf8Formatter.TryFormat(entry.Number, scratch, out var length);
        return scratch[..length];
    }

    public static int LengthOf(Entry entry)
    {
        Span<byte> scratch = stackalloc byte[IntegerText.MaxBytes];
        return TextOf(entry, scratch).Length;
    }

    /// <summary>The number that a string is, whichever way it is held.</summary>
    public static bool TryReadInteger(Entry entry, out long number)
    {
        number = entry.Encoding == DataEncoding.Integer ? entry.Number : 0;
        return entry.Encoding == DataEncoding.Integer || IntegerText.TryParse(entry.Bytes, out number);
    }
}
