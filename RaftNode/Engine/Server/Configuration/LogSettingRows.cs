using RaftNode.Telemetry.Logging.Writers;

namespace RaftNode.Server.Configuration;

/// <summary>The settings of the log.</summary>
internal static class LogSettingRows
{
    /// <summary>More old files than are of any use.</summary>
    private const int MostOldFiles = 1000;

    /// <summary>The word of Redis 2.2 to 2.6 for no file.</summary>
    private const string StandardOutput = "stdout";

    public static IEnumerable<Setting> Of(LogSettings logs) =>
    [
        Setting.Text("logfile", () => logs.File, value => logs.File = value == StandardOutput ? "" : value) with { IsFixed = true },
        Setting.Number("logfile-max-files", () => logs.MaxOldFiles, value => logs.MaxOldFiles = (int)value, 0, MostOldFiles),
        Setting.Memory("logfile-max-size", () => logs.MaxFileBytes, value => logs.MaxFileBytes = value),
        Setting.Choice("loglevel", LogVerbosities.Words, () => logs.Verbosity, value => logs.Verbosity = value),
    ];
}
