using System.Buffers.Text;
using RaftNode.Store.Numbers;

namespace RaftNode.Store.Keys;

/// <summary>Provides helpers for reading string values in any encoding.</summary>
internal static class StringValues
{
    /// <summary>
    /// The maximum length of a string that is reported as <c>embstr</c>, in bytes. This matches <c>OBJ_ENCODING_EMBSTR_SIZE_LIMIT</c> in
    /// Redis.
    /// </summary>
    public const int MaxEmbeddedBytes = 44;

    /// <summary>Returns the bytes of a string value. An integer-encoded value is formatted into <paramref name="scratch"/>.</summary>
    public static ReadOnlySpan<byte> GetText(Entry entry, Span<byte> scratch)
    {
        if (entry.Encoding != DataEncoding.Integer)
        {
            return entry.Bytes;
        }

        Utf8Formatter.TryFormat(entry.Number, scratch, out var length);
        return scratch[..length];
    }

    public static int GetLength(Entry entry)
    {
        Span<byte> scratch = stackalloc byte[IntegerText.MaxBytes];
        return GetText(entry, scratch).Length;
    }

    /// <summary>Tries to read a string value as a 64-bit integer, regardless of its encoding.</summary>
    public static bool TryReadInteger(Entry entry, out long number)
    {
        number = entry.Encoding == DataEncoding.Integer ? entry.Number : 0;
        return entry.Encoding == DataEncoding.Integer || IntegerText.TryParse(entry.Bytes, out number);
    }
}
