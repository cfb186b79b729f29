using RaftNode.Persistence.Rdb;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Persistence.Snapshots;

/// <summary>Provides the definitions of the RDB snapshot settings.</summary>
internal static class SnapshotSettingDefinitions
{
    public static IEnumerable<Setting> Create(SnapshotSettings settings, RdbSettings rdb) =>
    [
        Setting.Create(
            "dbfilename", () => settings.FileName, ParseFileName, value => settings.FileName = value) with { IsProtected = true },
        Setting.Create(
            "dir", () => settings.DirectoryPath, ParseDirectory, value => settings.DirectoryPath = value) with { IsProtected = true },
        Setting.Flag("rdbchecksum", () => rdb.HasChecksum, value => rdb.HasChecksum = value) with { IsImmutable = true },
        Setting.Flag("rdbcompression", () => rdb.Compresses, value => rdb.Compresses = value),
        Setting.CreateMultiWord("save", settings.Rules.ToString, ParseRules, value => settings.Rules.TryApply(value)),
        Setting.Flag("stop-writes-on-bgsave-error", () => settings.StopsWritesOnError, value => settings.StopsWritesOnError = value),
    ];

    private static string ParseFileName(string name) => Path.GetFileName(name) == name
        ? name
        : throw new SettingException("dbfilename can't be a path, just a filename");

    private static string ParseDirectory(string path) => Directory.Exists(path)
        ? Path.GetFullPath(path)
        : throw new SettingException("No such file or directory");

    private static IReadOnlyList<string> ParseRules(IReadOnlyList<string> words) =>
        new SaveRules().TryApply(words) ? words : throw new SettingException("Invalid save parameters");
}
