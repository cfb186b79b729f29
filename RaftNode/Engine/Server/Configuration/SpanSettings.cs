namespace RaftNode.Server.Configuration;

/// <summary>The settings that control how many commands are traced. Redis doesn't have these settings.</summary>
internal sealed class SpanSettings
{
    /// <summary>
    /// The maximum value of <c>trace-spans-per-second</c>. A span takes a few microseconds, so this rate costs a few percent of a CPU.
    /// </summary>
    public const int MaxPerSecondLimit = 10_000;

    /// <summary>
    /// Gets or sets the number of commands per second that get a span, not counting slow commands (<c>trace-spans-per-second</c>). The
    /// default is enough to trace every command during manual testing and is negligible on a busy server.
    /// </summary>
    public int MaxPerSecond { get; set; } = 100;
}
