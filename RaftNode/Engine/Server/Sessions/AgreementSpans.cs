using System.Diagnostics;
using RaftNode.Telemetry.Tracing;

namespace RaftNode.Server.Sessions;

/// <summary>
/// The spans of requests of one round whose replies wait for the group. They last until it has agreed, with a span below each that says how
/// long that took: <c>commit</c> for writes, <c>confirm</c> for reads.
/// </summary>
internal sealed class AgreementSpans
{
    private readonly List<(Activity Request, bool IsInLog)> _requests = [];
    private readonly List<Activity> _agreements = [];

    /// <summary>Adds a request that was executed.</summary>
    /// <param name="request">The request's span.</param>
    /// <param name="isInLog">Whether it has changed anything, which is an entry of the log then.</param>
    public void Add(Activity request, bool isInLog) => _requests.Add((request, isInLog));

    /// <summary>The group is asked.</summary>
    /// <returns>The same spans.</returns>
    public AgreementSpans Begin()
    {
        foreach (var (request, isInLog) in _requests)
        {
            if (Spans.Begin(isInLog ? "commit" : "confirm", ActivityKind.Internal, request.Context) is { } agreement)
            {
                _agreements.Add(agreement);
            }
        }

        return this;
    }

    /// <summary>The replies are let go, or thrown away where it is not known whether the group will have agreed.</summary>
    public void End(bool isAgreed)
    {
        foreach (var span in _agreements.Concat(_requests.Select(request => request.Request)))
        {
            if (!isAgreed)
            {
                span.SetStatus(ActivityStatusCode.Error, "not known to be committed");
            }

            span.Stop();
        }
    }
}
