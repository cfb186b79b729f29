using System.Globalization;

namespace RaftNode.Backups.Layout;

/// <summary>
/// Represents an object in a backup. The object's name contains all the metadata needed to plan a restore, so there is no index file that
/// two leaders could overwrite.
/// </summary>
internal abstract record BackupObject
{
    /// <summary>The version of the backup layout, which is the name of a subdirectory in each Raft group's directory.</summary>
    public const string Version = "v1";

    /// <summary>
    /// The usual maximum size of an object, in bytes. An object of this size fits in a single request to any store and takes a few
    /// milliseconds to read from the log.
    /// </summary>
    public const int TargetBytes = 4 << 20;

    protected abstract string FileName { get; }

    /// <summary>Determines whether a directory name is a valid Raft group ID.</summary>
    public static bool IsGroupId(string name) => name.Length == 32 && name.All(char.IsAsciiHexDigitLower);

    /// <summary>Parses an object name. Returns null if the object isn't part of a backup.</summary>
    /// <exception cref="BackupException">The name belongs to a different version of the backup layout.</exception>
    public static BackupObject? Parse(string name) => name.Split('/') switch
    {
        [_, Version, var file] => ParseFile(file.Split('-')) is { } found && found.FileName == file ? found : null,
        [var group, ['v', >= '0' and <= '9', ..] and not Version and var version, _, ..] when version[1..].All(char.IsAsciiDigit) =>
            throw new BackupException(
                $"The backup of group {group} uses layout {version}, but this server supports only {Version}. Upgrade the server"),
        _ => null,
    };

    public string GetName(string group) => $"{group}/{Version}/{FileName}";

    private static BackupObject? ParseFile(string[] fields) => (fields[0], Array.ConvertAll(fields[1..], Number)) switch
    {
        ("log", [> 0 and var first, var last, >= 0 and var time]) when last >= first => new LogRange(first, last, time),
        ("snapshot", [> 0 and var index, > 0 and var time, > 0 and var term, > 0 and var part, var parts]) when part <= parts =>
            new BackupChunk(new BackupSnapshot(index, time, term, parts), part),
        _ => null,
    };

    private static long Number(string word) =>
        long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : -1;
}

/// <summary>
/// Represents a range of consecutive committed entries. <c>Time</c> is the latest timestamp in the range, or 0 if no entry has a timestamp.
/// </summary>
internal sealed record LogRange(long First, long Last, long Time) : BackupObject
{
    protected override string FileName => $"log-{First:d19}-{Last:d19}-{Time}";

    /// <summary>
    /// Determines whether this range can be replayed on top of a state that includes the entries up to the specified index.
    /// </summary>
    public bool Continues(long index) => First <= index + 1 && index <= Last;
}

/// <summary>Represents one chunk of a snapshot in a backup. Chunks are numbered from 1.</summary>
internal sealed record BackupChunk(BackupSnapshot Snapshot, long Number) : BackupObject
{
    protected override string FileName => $"snapshot-{Snapshot.Index:d19}-{Snapshot.Time}-{Snapshot.Term}-{Number}-{Snapshot.ChunkCount}";
}

/// <summary>Represents a snapshot in a backup.</summary>
/// <param name="Index">The index of the last entry included in the snapshot.</param>
/// <param name="Time">An upper bound on the timestamps of the included entries.</param>
/// <param name="Term">
/// The term of the leader that uploaded the snapshot. Snapshots of the same index differ between nodes, so their chunks must not be mixed.
/// </param>
/// <param name="ChunkCount">The number of chunks.</param>
internal sealed record BackupSnapshot(long Index, long Time, long Term, long ChunkCount);
