namespace RaftNode.Raft.Wal.Format;

/// <summary>The properties of the format that all files of the log have in common.</summary>
/// <remarks>
/// A segment, with the lengths of its parts in bytes, all of them multiples of 8 and all numbers little-endian:
/// <code>
/// segment header 96 | batch | batch | ... | anything
/// batch:  batch header 48 | record | record | ...      what one sync brought to the disk: a batch is there as a whole, or never counted
/// record: record header 32 | payload, padded to 8      an entry, or that all entries from an index on are void
/// </code>
/// A batch is written once the previous one is on the disk. So an incomplete batch is the trace of a power loss and was never acknowledged,
/// unless a later one was begun: then the disk has lost data. After its last batch a segment may have zeros, or old content of a reused
/// file. No checksum fits there, which looks like a lost batch. So the next segment records with which batch this one ends.
/// </remarks>
internal static class LogFormat
{
    /// <summary>
    /// The version that is written. A change of format must raise it and still read the previous one, so that members can be updated one by
    /// one. The version and the checksum that covers it keep their offsets in every version.
    /// </summary>
    public const uint Version = 1;

    /// <summary>All parts begin at multiples of it, in bytes: so they are found again behind damage.</summary>
    public const int Alignment = 8;

    /// <summary>The longest entry, in bytes: the longest request with its framing.</summary>
    public const int MaxPayloadBytes = (1024 + 16) * 1024 * 1024;

    public static long Padded(long length) => (length + Alignment - 1) & ~(Alignment - 1L);

    public static LogException UnknownVersion(string file, string version) =>
        new(
            $"The file {file} is in version {version} of the log's format, and this program reads version {Version}. "
            + "Start the version that wrote it.");
}
