namespace RaftNode.Store.Keys;

/// <summary>Holds the size limits for values and their compact encodings. The names, defaults, and semantics match redis.conf.</summary>
internal sealed class StoreSettings
{
    public int HashMaxListpackEntries { get; set; } = 512;

    public int HashMaxListpackValue { get; set; } = 64;

    public int SetMaxIntsetEntries { get; set; } = 512;

    public int ZsetMaxListpackEntries { get; set; } = 128;

    public int ZsetMaxListpackValue { get; set; } = 64;

    /// <summary>Gets or sets the maximum size of a HyperLogLog in the sparse representation, in bytes.</summary>
    public int HllSparseMaxBytes { get; set; } = 3000;

    /// <summary>
    /// Gets or sets the maximum size of a list node. A positive value is an entry count, and -1 through -5 select 4, 8, 16, 32, or 64 KB.
    /// </summary>
    public int ListMaxListpackSize { get; set; } = -2;

    /// <summary>Gets or sets the maximum size of a stream node in bytes, or 0 to use the largest supported size.</summary>
    public long StreamNodeMaxBytes { get; set; } = 4096;

    /// <summary>Gets or sets the maximum number of entries in a stream node, or 0 for no limit.</summary>
    public long StreamNodeMaxEntries { get; set; } = 100;

    /// <summary>
    /// Gets or sets the default idempotency limits for streams (<c>stream-idmp-duration</c> and <c>stream-idmp-maxsize</c>).
    /// </summary>
    public ProducerLimits Producers { get; set; } = ProducerLimits.Default;

    /// <summary>
    /// The upper bound for <see cref="MaxStringBytes"/>, 1000 MB. A key and a value of this size, plus the header and spare capacity, must
    /// fit in one block whose length is an <see cref="int"/>.
    /// </summary>
    public const int StringBytesLimit = 1000 << 20;

    /// <summary>
    /// The maximum size of a string in an RDB file, 1008 MB. This exceeds the value size limit because the string can be a listpack, which
    /// adds overhead to its elements.
    /// </summary>
    public const int MaxBlockBytes = 1008 << 20;

    /// <summary>
    /// Gets or sets the maximum size of a compactly encoded value in bytes, regardless of the other limits. This ensures that the value
    /// fits in an RDB string.
    /// </summary>
    public int MaxPackedBytes { get; set; } = StringBytesLimit;

    /// <summary>
    /// Gets or sets the maximum length of a string in bytes (<c>proto-max-bulk-len</c>). The value can't exceed
    /// <see cref="StringBytesLimit"/>.
    /// </summary>
    public int MaxStringBytes { get; set; } = 512 << 20;
}
