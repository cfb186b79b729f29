using System.Diagnostics;

namespace RaftNode.Telemetry.Tracing;

/// <summary>
/// Begins the spans of the server. None of them is the current one of its thread: the event loop has many open at a time, and ends them in
/// another order.
/// </summary>
internal static class Spans
{
    /// <summary>The name by which listeners know them.</summary>
    public const string SourceName = "RaftNode";

    private static readonly ActivitySource Source = new(SourceName);

    /// <summary>Whether the source has a listener.</summary>
    public static bool AreWanted => Source.HasListeners();

    /// <summary>Begins a span.</summary>
    /// <param name="name">The name of the work, the same for all that do it.</param>
    /// <param name="kind">Whether the span serves a remote request or is internal.</param>
    /// <param name="parent">The span above it, which may be another process's; default for none.</param>
    /// <param name="start">The time at which the span began; default for now.</param>
    /// <returns>The span, which the caller must end; null if no listener samples it.</returns>
    public static Activity? Begin(string name, ActivityKind kind, ActivityContext parent, DateTimeOffset start = default)
    {
        var span = Source.StartActivity(name, kind, parent, startTime: start);
        Activity.Current = null;
        return span;
    }
}
