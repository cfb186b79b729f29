using RaftNode.Persistence.Aof;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Persistence.AppendOnly;

/// <summary>Provides the definitions of the AOF settings.</summary>
internal static class AofSettingDefinitions
{
    public static IEnumerable<Setting> Create(AofSettings settings) =>
    [
        Setting.Text(
            "appenddirname",
            () => settings.DirectoryName,
            value => settings.DirectoryName = ValidateName(value, "appenddirname can't be a path, just a dirname")) with
        {
            IsImmutable = true,
        },
        Setting.Text(
            "appendfilename",
            () => settings.FileName,
            value => settings.FileName = ValidateName(value, "appendfilename can't be a path, just a filename")) with
        {
            IsImmutable = true,
        },
        Setting.Choice(
            "appendfsync",
            [("everysec", AofSync.EverySecond), ("always", AofSync.Always), ("no", AofSync.Never)],
            () => settings.Sync,
            value => settings.Sync = value),
        Setting.Flag(
            "appendonly", () => settings.IsEnabled, value => SetEnabled(settings, value)) with { Phase = SettingPhase.Irreversible },
        Setting.Flag("aof-load-truncated", () => settings.LoadsTruncated, value => settings.LoadsTruncated = value),
        Setting.Flag("aof-timestamp-enabled", () => settings.HasTimestamps, value => settings.HasTimestamps = value),
        Setting.Flag("aof-use-rdb-preamble", () => settings.HasRdbBase, value => settings.HasRdbBase = value),
        Setting.Memory("auto-aof-rewrite-min-size", () => settings.RewriteMinBytes, value => settings.RewriteMinBytes = value),
        Setting.Number(
            "auto-aof-rewrite-percentage",
            () => settings.RewritePercentage,
            value => settings.RewritePercentage = (int)value,
            0,
            int.MaxValue),
        Setting.Flag("no-appendfsync-on-rewrite", () => settings.NoSyncOnRewrite, value => settings.NoSyncOnRewrite = value),
    ];

    private static void SetEnabled(AofSettings settings, bool isOn)
    {
        try
        {
            settings.EnabledChanging(isOn);
        }
        catch (Exception error) when (error is AofException or IOException)
        {
            throw new SettingException("Unable to turn on AOF. Check server logs.");
        }

        settings.IsEnabled = isOn;
    }

    private static string ValidateName(string name, string error) =>
        name is not ("" or "." or "..") && Path.GetFileName(name) == name ? name : throw new SettingException(error);
}
