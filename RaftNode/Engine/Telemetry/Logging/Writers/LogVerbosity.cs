using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging.Writers;

/// <summary>Specifies the Redis log levels, from most to least verbose.</summary>
internal enum LogVerbosity
{
    Debug,
    Verbose,
    Notice,
    Warning,

    /// <summary>Logging is disabled.</summary>
    Nothing,
}

/// <summary>Maps Redis log levels to their names and converts <see cref="LogLevel"/> values to Redis log levels.</summary>
internal static class LogVerbosities
{
    /// <summary>Gets the names of the log levels, as used in the <c>loglevel</c> setting and in log output.</summary>
    public static IReadOnlyList<(string Word, LogVerbosity Value)> Names { get; } =
    [
        ("debug", LogVerbosity.Debug),
        ("verbose", LogVerbosity.Verbose),
        ("notice", LogVerbosity.Notice),
        ("warning", LogVerbosity.Warning),
        ("nothing", LogVerbosity.Nothing),
    ];

    /// <summary>
    /// Converts a .NET log level to a Redis log level. Error and Critical map to warning, which is the highest level in Redis.
    /// </summary>
    public static LogVerbosity FromLogLevel(LogLevel level) => level switch
    {
        LogLevel.Trace => LogVerbosity.Debug,
        LogLevel.Debug => LogVerbosity.Verbose,
        LogLevel.Information => LogVerbosity.Notice,
        _ => LogVerbosity.Warning,
    };

    public static string GetName(LogVerbosity verbosity) => Names[(int)verbosity].Word;
}
