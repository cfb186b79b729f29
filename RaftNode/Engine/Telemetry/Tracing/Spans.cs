using System.Diagnostics;

namespace RaftNode.Telemetry.Tracing;

/// <summary>
/// Starts the server's trace spans. A span is never left as <see cref="Activity.Current"/>, because the event loop has many spans open at
/// once and ends them in any order.
/// </summary>
internal static class Spans
{
    /// <summary>The name of the server's <see cref="ActivitySource"/>.</summary>
    public const string SourceName = "RaftNode";

    private static readonly ActivitySource Source = new(SourceName);

    /// <summary>Gets a value indicating whether the activity source has any listeners.</summary>
    public static bool IsEnabled => Source.HasListeners();

    /// <summary>Starts a span.</summary>
    /// <param name="name">The operation name.</param>
    /// <param name="kind">The span kind, which indicates whether the span serves a remote request or is internal.</param>
    /// <param name="parent">The parent context, which can come from another process, or the default value for no parent.</param>
    /// <param name="start">The start time, or the default value for the current time.</param>
    /// <returns>The span, which the caller must stop, or null if no listener samples it.</returns>
    public static Activity? Begin(string name, ActivityKind kind, ActivityContext parent, DateTimeOffset start = default)
    {
        var span = Source.StartActivity(name, kind, parent, startTime: start);
        Activity.Current = null;
        return span;
    }
}
