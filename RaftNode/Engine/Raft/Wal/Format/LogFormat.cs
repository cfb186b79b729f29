namespace RaftNode.Raft.Wal.Format;

/// <summary>Defines the constants of the on-disk WAL format.</summary>
/// <remarks>
/// A segment has the following layout. Sizes are in bytes and are multiples of 8. All integers are little-endian.
/// <code>
/// segment: segment header 96 | batch | batch | ... | unused space
/// batch:   batch header 48 | record | record | ...     the data of one fsync, which is valid only if it is complete
/// record:  record header 32 | payload, padded to 8     a log entry or a truncation
/// </code>
/// A batch is written only after the previous batch is durable. An incomplete final batch is therefore a torn write that was never
/// acknowledged, but an incomplete batch that is followed by another batch indicates data loss. The unused space contains zeros or stale
/// data from a recycled file, and looks the same as a lost batch. For that reason, the header of the next segment records where this
/// segment ends.
/// </remarks>
internal static class LogFormat
{
    /// <summary>The current WAL format version.</summary>
    /// <remarks>
    /// A format change must increment the version and keep reading the previous version, so that nodes can be upgraded one at a time. The
    /// version field and its checksum must stay at the same offsets in all versions.
    /// </remarks>
    public const uint Version = 1;

    /// <summary>The alignment of headers and records, in bytes. It lets recovery find valid batches after a corrupt region.</summary>
    public const int Alignment = 8;

    /// <summary>The maximum payload size of a log entry, in bytes. It allows for the largest request plus its framing.</summary>
    public const int MaxPayloadBytes = (1024 + 16) * 1024 * 1024;

    public static long Padded(long length) => (length + Alignment - 1) & ~(Alignment - 1L);

    public static LogException UnknownVersion(string file, string version) =>
        new(
            $"The file {file} uses log format version {version}, but this server supports only version {Version}. "
            + "Run the server version that wrote the file.");
}
