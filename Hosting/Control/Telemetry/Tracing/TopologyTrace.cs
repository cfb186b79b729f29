using System.Diagnostics;

namespace RedisTopologies.Hosting.Control.Telemetry.Tracing;

/// <summary>Represents a trace whose spans are recorded after they have ended. A trace that gets no span is never exported.</summary>
/// <remarks>
/// No span becomes <see cref="Activity.Current"/>. Otherwise, every request that the AppHost sends meanwhile would join the trace.
/// </remarks>
internal sealed class TopologyTrace
{
    private readonly Activity? _root;

    /// <summary>Starts a trace, so that logs can link to it.</summary>
    /// <param name="source">The topology's activity source.</param>
    /// <param name="related">The context of a trace to link to, or the default value.</param>
    public TopologyTrace(ActivitySource source, ActivityContext related = default) => _root = WithoutCurrentSpan(
        () => source.StartActivity(ActivityKind.Internal, links: related == default ? null : [new(related)], name: "topology"));

    /// <summary>Gets the context of the root span, or the default value if the activity source has no listeners.</summary>
    public ActivityContext Context => _root?.Context ?? default;

    /// <summary>Gets the trace ID, or null if the activity source has no listeners.</summary>
    public string? Id => _root?.TraceId.ToString();

    /// <summary>Records a child span. This method can also be called after the root span has ended.</summary>
    public void AddChild(TraceSpan span) =>
        WithoutCurrentSpan(() => Stop(_root?.Source.StartActivity(span.Name, ActivityKind.Internal, Context), span));

    public void Complete(TraceSpan root) => WithoutCurrentSpan(() => Stop(_root, root));

    private static Activity? Stop(Activity? activity, TraceSpan span)
    {
        if (activity is null)
        {
            return null;
        }

        activity.DisplayName = span.Name;
        foreach (var (name, value) in span.Attributes)
        {
            activity.SetTag(name, value is DateTimeOffset time ? time.UtcDateTime.ToString("O") : value);
        }

        activity.SetStatus(span.Error is null ? ActivityStatusCode.Unset : ActivityStatusCode.Error, span.Error)
            .SetStartTime(span.Start.UtcDateTime)
            .SetEndTime(span.End.UtcDateTime)
            .Stop();
        return activity;
    }

    private static Activity? WithoutCurrentSpan(Func<Activity?> action)
    {
        var current = Activity.Current;
        Activity.Current = null;
        try
        {
            return action();
        }
        finally
        {
            // An activity that has stopped can't become current again.
            Activity.Current = current is { IsStopped: false } ? current : null;
        }
    }
}
