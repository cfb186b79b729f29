namespace RaftNode.Telemetry.Logging.Writers;

/// <summary>
/// Holds the logging settings. The <c>loglevel</c> and <c>logfile</c> settings match redis.conf, and the rotation settings are specific to
/// this server.
/// </summary>
internal sealed class LogSettings
{
    private volatile LogVerbosity _verbosity = LogVerbosity.Notice;

    /// <summary>
    /// Gets or sets the minimum level to log (<c>loglevel</c>). The value can be changed while other threads are logging.
    /// </summary>
    public LogVerbosity Verbosity
    {
        get => _verbosity;
        set => _verbosity = value;
    }

    /// <summary>Gets or sets the path of the log file (<c>logfile</c>), or an empty string to log to standard output.</summary>
    public string File { get; set; } = "";

    /// <summary>
    /// Gets or sets the size at which the log file is rotated, in bytes, or 0 to disable rotation (<c>logfile-max-size</c>).
    /// </summary>
    public long MaxFileBytes { get; set; } = 64L << 20;

    /// <summary>
    /// Gets or sets the number of rotated log files to keep (<c>logfile-max-files</c>). With the default settings, they take up to 512 MB.
    /// </summary>
    public int MaxOldFiles { get; set; } = 8;
}
