using System.Globalization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Drills.Reports;

namespace RedisTopologies.Hosting.Drills.CommandLine;

/// <summary>Prints the progress and the report of a drill. It only appends plain text, so that a CI log reads like a terminal.</summary>
internal sealed class DrillConsole(TextWriter output, TextWriter errors, int width, TimeProvider time) : ILogger
{
    /// <summary>The width of the grid if the output isn't a terminal.</summary>
    private const int DefaultWidth = 100;

    /// <summary>The number of lines of an unexpected exception. A longer stack trace would scroll the message off the screen.</summary>
    private const int MaxExceptionLines = 12;

    private readonly Lock _gate = new();
    private readonly long _start = time.GetTimestamp();

    public static DrillConsole Open(IConfiguration configuration)
    {
        var width = Console.IsOutputRedirected || Console.WindowWidth <= 0 ? DefaultWidth : Console.WindowWidth;
        var terminal = CliOutput.TryOpen(configuration);
        return new(terminal ?? Console.Out, terminal ?? Console.Error, width, TimeProvider.System);
    }

    /// <summary>Prints a message after the elapsed time.</summary>
    public void Announce(string message)
    {
        var elapsed = time.GetElapsedTime(_start);
        var prefix = string.Create(CultureInfo.InvariantCulture, $"{(int)elapsed.TotalMinutes,2}:{elapsed.Seconds:00}  ");
        Write(prefix + message.TrimEnd().ReplaceLineEndings($"\n{new string(' ', prefix.Length)}"));
    }

    public void Write(string text) => Write(output, text);

    /// <summary>Prints the message of an expected error, or the details of another exception.</summary>
    public void WriteError(Exception failure)
    {
        var cause = failure is AggregateException { InnerException: { } inner } ? inner : failure;
        var details = string.Join('\n', $"{cause}".Split('\n').Take(MaxExceptionLines));
        Write(errors, $"Error: {(cause is DistributedApplicationException ? cause.Message : details)}");
    }

    /// <summary>Prints the short or the full report. The summary comes last, so that it stays visible in the terminal.</summary>
    public void WriteReport(DrillReport report, bool isFull) => Write(isFull
        ? string.Join('\n', ["", .. ReportGrid.Write(report, width), "", ReportText.WriteDetails(report), "", report.Summary])
        : new ReportScreen(report, width).Write());

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        var progress = (state as IEnumerable<KeyValuePair<string, object?>>)?.FirstOrDefault(one => one.Key == "Progress").Value;
        Announce(progress as string ?? formatter(state, exception));
    }

    private void Write(TextWriter writer, string text)
    {
        lock (_gate)
        {
            try
            {
                writer.WriteLine(ReportText.RemoveControls(text).ReplaceLineEndings());
            }
            catch (IOException)
            {
                // The terminal was closed, but the drill must still clean up.
            }
        }
    }
}
