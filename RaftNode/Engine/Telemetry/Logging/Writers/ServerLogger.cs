using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging.Writers;

/// <summary>
/// The server's logger, which writes one JSON object per line to a file or to standard output. It can also forward entries to another
/// logger, such as OpenTelemetry.
/// </summary>
internal sealed class ServerLogger : ILogger, IDisposable
{
    private readonly LogSettings _settings;
    private readonly TimeProvider _time;
    private readonly LogWriter _writer;

    public ServerLogger(LogSettings settings, TimeProvider time)
    {
        _settings = settings;
        _time = time;
        _writer = new LogWriter(FormatDropped);
    }

    /// <summary>Gets or sets an additional logger that receives the same messages, or null.</summary>
    public ILogger? Secondary { get; set; }

    /// <summary>Gets the number of log lines that were dropped.</summary>
    public long LostLines => _writer.LostLines;

    /// <summary>Starts writing to the configured log file or to standard output.</summary>
    /// <param name="directory">The base directory for a relative log file path.</param>
    /// <exception cref="IOException">The log file can't be written.</exception>
    public void Start(string directory)
    {
        if (_settings.File.Length == 0)
        {
            _writer.Start(new StandardOutput());
            return;
        }

        var file = new LogFile(Path.Combine(directory, _settings.File), _settings);
        try
        {
            file.Check();
        }
        catch (IOException exception)
        {
            throw new IOException($"logfile {_settings.File}: {exception.Message}", exception);
        }

        _writer.Start(file);
    }

    public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None && LogVerbosities.FromLogLevel(logLevel) >= _settings.Verbosity;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (!IsEnabled(logLevel))
        {
            return;
        }

        var values = state as IReadOnlyList<KeyValuePair<string, object?>>;
        _writer.Add(
            LogLine.Format(
                _time.GetUtcNow(), LogVerbosities.FromLogLevel(logLevel), eventId, formatter(state, exception), values, exception));
        Secondary?.Log(logLevel, eventId, state, exception, formatter);
    }

    /// <summary>Logs an unhandled exception and flushes the log, because the process is about to exit.</summary>
    public void LogCrash(Exception? exception)
    {
        this.Crashed(exception);
        Dispose();
    }

    public void Dispose() => _writer.Dispose();

    private byte[] FormatDropped(long count) => LogLine.Format(
        _time.GetUtcNow(),
        LogVerbosity.Warning,
        new EventId(0, "LinesLost"),
        $"Dropped {count} log lines because the log output was too slow or could not be written",
        [new("Count", count)],
        exception: null);
}
