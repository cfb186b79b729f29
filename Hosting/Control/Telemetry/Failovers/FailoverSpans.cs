using System.Globalization;
using RedisTopologies.Hosting.Control.Telemetry.Tracing;
using RedisTopologies.Hosting.Model;

namespace RedisTopologies.Hosting.Control.Telemetry.Failovers;

/// <summary>Builds the spans of a failover from what polling found and what the servers logged. This class is pure.</summary>
/// <param name="failover">The failover.</param>
/// <param name="phases">The phases that a failover of the topology can have.</param>
/// <param name="log">The console logs of the nodes.</param>
internal sealed class FailoverSpans(Failover failover, IReadOnlyList<FailoverPhase> phases, ServerLog log)
{
    /// <summary>The attribute that says where the end time of a span comes from.</summary>
    private const string SourceAttribute = "redis.time.source";

    private const string ServerSource = "server";
    private const string AppHostSource = "apphost";
    private const string PollingSource = "polling";

    /// <summary>The maximum time between the promotion and the end of a later phase.</summary>
    private static readonly TimeSpan LastPhaseLimit = TimeSpan.FromSeconds(10);

    // The log messages that Redis, Valkey and RaftNode write for each event.
    private static readonly string[] LinkLost =
        ["Connection with master lost", "Connection with primary lost", "The link to master ", "Connection with node "];

    private static readonly string[] Promoted = ["Setting secondary replication ID", "MASTER MODE enabled", "this node's role is Leader"];
    private static readonly string[] FullSync = ["REPLICA sync: Finished with success"];
    private static readonly string[] Following =
    [
        .. FullSync, "Successful partial resynchronization",
        .. Enumerable.Range(1, 9).Select(digit => $"role is Follower, and the leader is {digit}"),
    ];

    /// <summary>Gets a value indicating whether the log has the promotion, and the end of each phase that follows it.</summary>
    public bool IsComplete => LoggedPromotion is not null && phases.Where(phase => phase.FollowsPromotion)
        .All(phase => log.Find(node: null, new(Promotion, Promotion + LastPhaseLimit), phase.Messages) is not null);

    /// <summary>Gets the time at which the new primary logged its promotion, or null if it didn't in the expected range.</summary>
    private DateTimeOffset? LoggedPromotion { get; } = failover.NewPrimary is { } node ? log.Find(node, failover.Outcome, Promoted) : null;

    /// <summary>Gets the log, or an empty log if the promotion wasn't found, which indicates missing lines or a wrong clock.</summary>
    private ServerLog TrustedLog => LoggedPromotion is null ? ServerLog.Empty : log;

    private DateTimeOffset Promotion => LoggedPromotion ?? failover.Outcome.Latest;

    /// <summary>Gets the failure that caused the failover. Missed polls and exits during a successful handover are ignored.</summary>
    private PrimaryFailure? Failure => failover is { Request: { } request, Failure: { IsInjected: false } seen }
        && seen.Time.Latest > request.Start && (request.IsLossless || !seen.IsConfirmed) ? null : failover.Failure;

    private bool IsPlanned => Failure is null && failover.Request is { Reason: PromotionReason.Planned };

    private string Cause => string.Join(", and ", new[]
    {
        Failure is null ? null : $"{failover.OldPrimary} {Failure.Cause}",
        failover.Request?.Reason switch
        {
            PromotionReason.Planned => IsPlanned ? "planned" : "an operator requested a failover",
            PromotionReason.Forced => "an operator forced a failover",
            _ => Failure is null ? "started by the servers or by another client" : null,
        },
    }.OfType<string>());

    /// <summary>Returns the root span, followed by the spans of the phases.</summary>
    /// <param name="isSynchronous">Whether the topology can only promote a node that has every acknowledged write.</param>
    public IReadOnlyList<TraceSpan> Build(bool isSynchronous)
    {
        var (start, source) = FindStart();
        var isLossless = isSynchronous || (failover.Request is { IsLossless: true } request && request.Promoted == failover.NewPrimary);
        var attributes = new Dictionary<string, object?>(StringComparer.Ordinal)
        {
            ["redis.failover.cause"] = Cause,
            ["redis.failover.old_primary"] = failover.OldPrimary,
            ["redis.failover.start.source"] = source,
            ["redis.failover.start.latest"] = source == PollingSource ? Failure?.Time.Latest ?? Promotion : null,
        };
        if (failover.NewPrimary is null)
        {
            var (name, error) = Failure is null
                ? ("failed failover", "No replica was promoted. The result of the command has the reason.")
                : ($"outage: {failover.OldPrimary} {Failure.Cause}", null);
            attributes[SourceAttribute] = PollingSource;
            return [new(name, start, failover.Outcome.Latest) { Attributes = attributes, Error = error }];
        }

        attributes["redis.failover.new_primary"] = failover.NewPrimary;
        attributes["redis.failover.planned"] = IsPlanned;
        attributes["redis.failover.promoted_at"] = Promotion;
        attributes["redis.failover.write_loss"] = isLossless ? "none" : "possible";
        attributes["redis.failover.lag_bytes"] = isLossless ? 0L : null;
        attributes["redis.failover.min_lag_bytes"] = isLossless ? null : failover.MinLag;
        var spans = BuildPhases(start);
        spans[0] = source == PollingSource ? spans[0] with { Name = $"{spans[0].Name} (since the last poll)" } : spans[0];
        var title = IsPlanned ? $"planned failover to {failover.NewPrimary}"
            : Failure is null ? $"failover to {failover.NewPrimary}"
            : $"failover to {failover.NewPrimary}: {failover.OldPrimary} {Failure.Cause}";
        return [new(title, start, spans[^1].End) { Attributes = attributes }, .. spans];
    }

    /// <summary>Returns the span of a node that has begun to follow the new primary.</summary>
    /// <param name="node">The name of the node.</param>
    /// <param name="time">The time at which it began to follow, according to polling.</param>
    /// <param name="started">The time at which its process started, or null.</param>
    public TraceSpan BuildFollower(string node, TimeRange time, DateTimeOffset? started)
    {
        // A node can be synchronized for a while before it's healthy, so search from the start of the span.
        var start = started > Promotion && started < time.Latest ? started.Value : Promotion;
        var range = time with { Earliest = start };
        var end = TrustedLog.Find(node, range, Following);
        var isFull = TrustedLog.Find(node, range, FullSync) is not null;
        var name = node == failover.OldPrimary ? $"rejoin: {node} becomes a replica" : $"replication: {node} follows {failover.NewPrimary}";
        return CreateSpan(isFull ? $"{name} (full resynchronization)" : name, start, end, time, node);
    }

    private (DateTimeOffset Time, string Source) FindStart()
    {
        if (Failure is not { } failure)
        {
            return failover.Request is { } request ? (request.Start, AppHostSource) : (failover.Outcome.Earliest, PollingSource);
        }

        return TrustedLog.Find(node: null, failure.Time, LinkLost) is { } lost && lost <= Promotion ? (lost, ServerSource)
            : (failure.Time.Earliest, failure.IsInjected ? AppHostSource : PollingSource);
    }

    private List<TraceSpan> BuildPhases(DateTimeOffset start)
    {
        List<TraceSpan> spans = [];
        DateTimeOffset GetCursor() => spans is [.., var last] ? last.End : start;
        void AddLogged(IEnumerable<FailoverPhase> selected, DateTimeOffset limit)
        {
            foreach (var phase in selected)
            {
                if (TrustedLog.Find(phase.IsOnNewPrimary ? failover.NewPrimary : null, new(GetCursor(), limit), phase.Messages) is { } end)
                {
                    spans.Add(CreateSpan(phase.Name, GetCursor(), end < limit ? end : limit, ServerSource));
                }
            }
        }

        if (Failure is not null && failover.Request is { } request && request.Start < Promotion)
        {
            spans.Add(CreateSpan("waiting for an operator", start, request.Start, AppHostSource));
        }

        var applicable = phases.Where(phase => (IsPlanned || !phase.IsPlannedOnly) && (Failure is not null || !phase.NeedsFailure));
        AddLogged(applicable.Where(phase => !phase.FollowsPromotion), Promotion);
        spans.Add(CreateSpan($"promotion of {failover.NewPrimary}", GetCursor(), LoggedPromotion, failover.Outcome, failover.NewPrimary));
        AddLogged(phases.Where(phase => phase.FollowsPromotion), Promotion + LastPhaseLimit);
        return spans;
    }

    /// <summary>Creates a span that ends at a logged time or, if there is none, at the end of the range that polling found.</summary>
    private static TraceSpan CreateSpan(string name, DateTimeOffset start, DateTimeOffset? logged, TimeRange polled, string? node)
    {
        var earliest = polled.Earliest > start ? polled.Earliest : start;
        var bound = Math.Ceiling(Math.Max(0, (polled.Latest - earliest).TotalMilliseconds));
        var boundedName = string.Create(CultureInfo.InvariantCulture, $"{name} (polled, up to {bound} ms late)");
        var span = logged is { } end
            ? CreateSpan(name, start, end, ServerSource)
            : CreateSpan(boundedName, start, polled.Latest, PollingSource);
        return span with
        {
            Attributes = new Dictionary<string, object?>(span.Attributes, StringComparer.Ordinal)
            {
                ["redis.node"] = node,
                ["redis.time.earliest"] = logged is null ? earliest : null,
            },
        };
    }

    private static TraceSpan CreateSpan(string name, DateTimeOffset start, DateTimeOffset end, string source) =>
        new(name, start, end > start ? end : start)
        {
            Attributes = new Dictionary<string, object?>(StringComparer.Ordinal) { [SourceAttribute] = source },
        };
}
