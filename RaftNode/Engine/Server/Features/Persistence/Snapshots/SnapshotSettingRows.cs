using RaftNode.Persistence.Rdb;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Persistence.Snapshots;

/// <summary>Provides the definitions of the RDB snapshot settings.</summary>
internal static class SnapshotSettingRows
{
    public static IEnumerable<Setting> Of(SnapshotSettings settings, RdbSettings rdb) =>
    [
        Setting.Of("dbfilename", () => settings.FileName, FileName, value => settings.FileName = value) with { IsProtected = true },
        Setting.Of("dir", () => settings.Folder, Folder, value => settings.Folder = value) with { IsProtected = true },
        Setting.Flag("rdbchecksum", () => rdb.HasChecksum, value => rdb.HasChecksum = value) with { IsFixed = true },
        Setting.Flag("rdbcompression", () => rdb.Compresses, value => rdb.Compresses = value),
        Setting.OfWords("save", settings.Rules.ToString, Rules, value => settings.Rules.TryApply(value)),
        Setting.Flag("stop-writes-on-bgsave-error", () => settings.StopsWritesOnError, value => settings.StopsWritesOnError = value),
    ];

    private static string FileName(string name) => Path.GetFileName(name) == name
        ? name
        : throw new SettingException("dbfilename can't be a path, just a filename");

    private static string Folder(string path) => Directory.Exists(path)
        ? Path.GetFullPath(path)
        : throw new SettingException("No such file or directory");

    private static IReadOnlyList<string> Rules(IReadOnlyList<string> words) =>
        new SaveRules().TryApply(words) ? words : throw new SettingException("Invalid save parameters");
}
