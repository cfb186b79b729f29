namespace RaftNode.Server.Configuration;

/// <summary>Which commands have a span. The setting is our own.</summary>
internal sealed class SpanSettings
{
    /// <summary>A span takes some microseconds, so these take a few hundredths of a second.</summary>
    public const int MostPerSecond = 10_000;

    /// <summary>
    /// The number of commands in each second that have a span (<c>trace-spans-per-second</c>), beside the slow ones: enough to see each
    /// command of a manual trial, and nothing to a server that executes a million.
    /// </summary>
    public int MaxPerSecond { get; set; } = 100;
}
