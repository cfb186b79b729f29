namespace RaftNode.Store.Keys;

/// <summary>The limits up to which values are held in the compact way. Names, defaults and meanings are those of redis.conf.</summary>
internal sealed class StoreSettings
{
    public int HashMaxListpackEntries { get; set; } = 512;

    public int HashMaxListpackValue { get; set; } = 64;

    public int SetMaxIntsetEntries { get; set; } = 512;

    public int ZsetMaxListpackEntries { get; set; } = 128;

    public int ZsetMaxListpackValue { get; set; } = 64;

    /// <summary>The most bytes of a HyperLogLog while its registers are sparse.</summary>
    public int HllSparseMaxBytes { get; set; } = 3000;

    /// <summary>The greatest length of a node of a list: so many entries when positive, else 4, 8, 16, 32 or 64 KB for -1 to -5.</summary>
    public int ListMaxListpackSize { get; set; } = -2;

    /// <summary>The greatest length of a node of a stream, in bytes; 0 for as long as one can be.</summary>
    public long StreamNodeMaxBytes { get; set; } = 4096;

    /// <summary>The most entries of a node of a stream; 0 for as many as fit.</summary>
    public long StreamNodeMaxEntries { get; set; } = 100;

    /// <summary>The limits for streams that have none of their own (<c>stream-idmp-duration</c>, <c>stream-idmp-maxsize</c>).</summary>
    public ProducerLimits Producers { get; set; } = ProducerLimits.Default;

    /// <summary>
    /// The most that <see cref="MaxStringBytes"/> can be, 1000 MB: a key and a value of this length are in one block with a header and
    /// some spare room, and the length of a block is an int.
    /// </summary>
    public const int MostStringBytes = 1000 << 20;

    /// <summary>
    /// The most that a string of a file can have, 1008 MB: it may be a listpack, which has something around its elements.
    /// </summary>
    public const int MostBlockBytes = 1008 << 20;

    /// <summary>
    /// The longest value that is held in the compact way, in bytes, whatever the limits above say: a block has to fit into a file.
    /// </summary>
    public int MaxPackedBytes { get; set; } = MostStringBytes;

    /// <summary>The longest string (<c>proto-max-bulk-len</c>), <see cref="MostStringBytes"/> at most.</summary>
    public int MaxStringBytes { get; set; } = 512 << 20;
}
