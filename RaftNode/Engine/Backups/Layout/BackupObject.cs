using System.Globalization;

namespace RaftNode.Backups.Layout;

/// <summary>An object of a backup. Its name says all that a plan needs, so there is no index that two leaders could both write.</summary>
internal abstract record BackupObject
{
    /// <summary>The folder of this layout within that of a group.</summary>
    public const string Version = "v1";

    /// <summary>The usual limit of an object: one request to any store, and a few milliseconds to read from the log.</summary>
    public const int FullBytes = 4 << 20;

    protected abstract string FileName { get; }

    /// <summary>Whether a folder's name is the id of a group.</summary>
    public static bool IsGroup(string name) => name.Length == 32 && name.All(char.IsAsciiHexDigitLower);

    /// <summary>Returns null for a name that is not part of a backup.</summary>
    /// <exception cref="BackupException">The name belongs to another version of the layout.</exception>
    public static BackupObject? Parse(string name) => name.Split('/') switch
    {
        [_, Version, var file] => ParseFile(file.Split('-')) is { } found && found.FileName == file ? found : null,
        [var group, ['v', >= '0' and <= '9', ..] and not Version and var version, _, ..] when version[1..].All(char.IsAsciiDigit) =>
            throw new BackupException($"The backup of group {group} has layout {version}, and this server knows {Version}: update it"),
        _ => null,
    };

    public string NameIn(string group) => $"{group}/{Version}/{FileName}";

    private static BackupObject? ParseFile(string[] words) => (words[0], Array.ConvertAll(words[1..], Number)) switch
    {
        ("log", [> 0 and var first, var last, >= 0 and var time]) when last >= first => new LogRange(first, last, time),
        ("snapshot", [> 0 and var index, > 0 and var time, > 0 and var term, > 0 and var part, var parts]) when part <= parts =>
            new SnapshotPiece(new BackupSnapshot(index, time, term, parts), part),
        _ => null,
    };

    private static long Number(string word) =>
        long.TryParse(word, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : -1;
}

/// <summary>Committed entries that follow each other, with the latest time in them; 0 if none has a time.</summary>
internal sealed record LogRange(long First, long Last, long Time) : BackupObject
{
    protected override string FileName => $"log-{First:d19}-{Last:d19}-{Time}";

    /// <summary>Whether these entries continue the data as of an index.</summary>
    public bool Continues(long index) => First <= index + 1 && index <= Last;
}

/// <summary>A piece of a snapshot; the first has number 1.</summary>
internal sealed record SnapshotPiece(BackupSnapshot Snapshot, long Number) : BackupObject
{
    protected override string FileName => $"snapshot-{Snapshot.Index:d19}-{Snapshot.Time}-{Snapshot.Term}-{Number}-{Snapshot.Pieces}";
}

/// <summary>A snapshot in a backup.</summary>
/// <param name="Index">The last entry whose effect it has.</param>
/// <param name="Time">A time that none of these entries exceeds.</param>
/// <param name="Term">The term of the leader that copied it. Members' snapshots of one index differ, so their pieces must not mix.</param>
/// <param name="Pieces">The number of its objects.</param>
internal sealed record BackupSnapshot(long Index, long Time, long Term, long Pieces);
