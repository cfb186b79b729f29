using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;

namespace NodeAgent.Core.Shards;

/// <summary>Represents the file <c>record-v1</c>, which describes the data in a node's files.</summary>
/// <param name="Epoch">The epoch of the data, or 0 if its origin is unknown.</param>
/// <param name="Primary">The primary of that epoch, or null.</param>
/// <param name="Offset">A lower bound of the data's replication offset in that epoch.</param>
/// <param name="Kind">
/// <see cref="Confirmed"/>, <see cref="Diverged"/>, or one of the kinds for the data of earlier versions: <see cref="Assumed"/>,
/// <see cref="Legacy"/> or <c>leaving</c>.
/// </param>
/// <param name="Storage">The format of the files.</param>
/// <param name="Validity">
/// When the files have every write: <see cref="Stopped"/>, <see cref="Always"/>, <see cref="Unknown"/>, <see cref="Converted"/>, or the
/// ID of the machine's boot if only a crash of the machine loses buffered writes.
/// </param>
internal sealed record CopyRecord(long Epoch, string? Primary, long Offset, string Kind, StorageFormat Storage, string Validity)
{
    public const string FileName = "record-v1";

    /// <summary>The file in which version 0.6 and earlier saved the primary's name whenever it changed.</summary>
    public const string PrimaryFileName = "master";

    public const string Confirmed = "confirmed";

    /// <summary>The primary hadn't claimed the epoch, so the data ranks with the epoch before it.</summary>
    public const string Assumed = "assumed";

    /// <summary>The epoch only orders the copies. It's usually the time at which <see cref="PrimaryFileName"/> was written.</summary>
    public const string Legacy = "legacy";

    /// <summary>The data may have writes that no other node has, so only an operator can let another copy replace it.</summary>
    public const string Diverged = "diverged";

    public const string Stopped = "stopped";
    public const string Always = "always";

    /// <summary>The snapshot was converted from an AOF that may have lost writes, and the data hasn't changed since.</summary>
    public const string Converted = "converted";
    public const string Unknown = "-";

    public Position Position => new(Kind == Assumed && Epoch > 0 ? Epoch - 1 : Epoch, Offset);

    /// <summary>Creates the record of a local node from the roles that the AppHost saved. A current copy outranks a stale one.</summary>
    public static CopyRecord Create(EarlierCopy copy, StorageFormat storage) => copy.Primary is null
        ? new(0, null, 0, Diverged, storage, Unknown)
        : new(copy.IsCurrent ? 2 + copy.ClusterEpoch : 1, copy.Primary, 0, Legacy, storage, Stopped);

    /// <summary>Reads a volume's record, or derives it from the files of version 0.6 or earlier. Returns null if there is none.</summary>
    /// <exception cref="StartException">The record is damaged.</exception>
    public static CopyRecord? Read(IDataDirectory files, StorageFormat configured)
    {
        var record = files.Read(FileName) is { } text && !string.IsNullOrWhiteSpace(text) ? Parse(text) : null;
        var primary = files.Read(PrimaryFileName)?.Trim().Split('.')[0];
        var validity = configured == StorageFormat.Aof ? Stopped : Unknown;
        return string.IsNullOrEmpty(primary) || primary == record?.Primary
            ? record
            : new(files.GetWriteTime(PrimaryFileName) ?? 1, primary, 0, Legacy, configured, validity);
    }

    public Integrity GetIntegrity(string bootId) =>
        Validity is Stopped or Always ? Integrity.Whole : Validity == bootId ? Integrity.Probable : Integrity.Partial;

    public override string ToString() =>
        $"{Epoch} {Primary ?? Unknown} {Offset} {Kind} {Storage.ToString().ToLowerInvariant()} {Validity}\n";

    private static CopyRecord Parse(string text) =>
        text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
            is [var first, var primary, var third, var kind, var fifth, var validity]
        && long.TryParse(first, out var epoch)
        && long.TryParse(third, out var offset)
        && Enum.TryParse<StorageFormat>(fifth, ignoreCase: true, out var storage)
            ? new(epoch, primary == Unknown ? null : primary, offset, kind, storage, validity)
            : throw new StartException($"the file {FileName} is damaged. If you delete it, the node's data ranks below other copies.");
}
