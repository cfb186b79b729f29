using System.Diagnostics;
using RaftNode.Telemetry.Tracing;

namespace RaftNode.Server.Sessions;

/// <summary>
/// Holds the spans of the requests from one event loop iteration whose replies are waiting for a Raft quorum. Each request gets a child
/// span for the wait: <c>commit</c> for writes or <c>confirm</c> for reads.
/// </summary>
internal sealed class CommitSpans
{
    private readonly List<(Activity Request, bool IsInLog)> _requests = [];
    private readonly List<Activity> _waitSpans = [];

    /// <summary>Adds the span of an executed request.</summary>
    /// <param name="request">The request's span.</param>
    /// <param name="isInLog">Whether the request made a change that was appended to the Raft log.</param>
    public void Add(Activity request, bool isInLog) => _requests.Add((request, isInLog));

    /// <summary>Starts the child spans that measure the wait for a quorum.</summary>
    /// <returns>This instance.</returns>
    public CommitSpans Begin()
    {
        foreach (var (request, isInLog) in _requests)
        {
            if (Spans.Begin(isInLog ? "commit" : "confirm", ActivityKind.Internal, request.Context) is { } waitSpan)
            {
                _waitSpans.Add(waitSpan);
            }
        }

        return this;
    }

    /// <summary>
    /// Ends all spans when the replies are released or discarded. The spans are marked as failed if the commit outcome is unknown.
    /// </summary>
    public void End(bool isCommitted)
    {
        foreach (var span in _waitSpans.Concat(_requests.Select(request => request.Request)))
        {
            if (!isCommitted)
            {
                span.SetStatus(ActivityStatusCode.Error, "the commit outcome is unknown");
            }

            span.Stop();
        }
    }
}
