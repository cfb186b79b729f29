namespace RaftNode.Store.Keys;

/// <summary>Maps value encodings to their Redis names. See https://redis.io/docs/latest/commands/object-encoding/.</summary>
internal static class EncodingNames
{
    /// <summary>
    /// Returns the encoding name that <c>OBJECT ENCODING</c> reports for an entry. As in Redis 7.0, lists of any size are reported as
    /// <c>quicklist</c>.
    /// </summary>
    public static ReadOnlySpan<byte> GetName(Entry entry) => entry.Encoding switch
    {
        _ when entry.Type == DataType.List => "quicklist"u8,
        DataEncoding.Integer => "int"u8,
        DataEncoding.Embedded => "embstr"u8,
        DataEncoding.Raw => "raw"u8,
        DataEncoding.Listpack => "listpack"u8,
        DataEncoding.Intset => "intset"u8,
        DataEncoding.Skiplist => "skiplist"u8,
        DataEncoding.Stream => "stream"u8,
        _ => "hashtable"u8,
    };
}
