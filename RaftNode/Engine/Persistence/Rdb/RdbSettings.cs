namespace RaftNode.Persistence.Rdb;

/// <summary>Contains the RDB file settings. Their names, defaults, and meanings match redis.conf.</summary>
internal sealed class RdbSettings
{
    /// <summary>Gets or sets a value indicating whether strings longer than 20 bytes are compressed (<c>rdbcompression</c>).</summary>
    public bool Compresses { get; set; } = true;

    /// <summary>Gets or sets a value indicating whether a checksum is written on save and verified on load (<c>rdbchecksum</c>).</summary>
    public bool HasChecksum { get; set; } = true;

    /// <summary>Gets or sets the maximum size of a DUMP payload, in bytes. A payload must fit in a single array.</summary>
    public int MaxPayloadBytes { get; set; } = RdbBuffer.MaxArrayBytes;
}
