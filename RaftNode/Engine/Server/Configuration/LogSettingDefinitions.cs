using RaftNode.Telemetry.Logging.Writers;

namespace RaftNode.Server.Configuration;

/// <summary>Defines the logging settings.</summary>
internal static class LogSettingDefinitions
{
    /// <summary>The maximum value of <c>logfile-max-files</c>, the number of rotated log files to keep.</summary>
    private const int MaxOldFilesLimit = 1000;

    /// <summary>The <c>logfile</c> value that Redis 2.2 to 2.6 use to log to standard output.</summary>
    private const string StandardOutput = "stdout";

    public static IEnumerable<Setting> Create(LogSettings logs) =>
    [
        Setting.Text("logfile", () => logs.File, value => logs.File = value == StandardOutput ? "" : value) with { IsImmutable = true },
        Setting.Number("logfile-max-files", () => logs.MaxOldFiles, value => logs.MaxOldFiles = (int)value, 0, MaxOldFilesLimit),
        Setting.Memory("logfile-max-size", () => logs.MaxFileBytes, value => logs.MaxFileBytes = value),
        Setting.Choice("loglevel", LogVerbosities.Names, () => logs.Verbosity, value => logs.Verbosity = value),
    ];
}
