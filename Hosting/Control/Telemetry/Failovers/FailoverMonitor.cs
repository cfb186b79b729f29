using System.Collections.Immutable;
using System.Globalization;
using Microsoft.Extensions.Logging;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Control.Telemetry.Tracing;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control.Telemetry.Failovers;

/// <summary>Counts, logs and traces the failovers of a topology, and logs the changes of its nodes. This class is thread-safe.</summary>
/// <param name="plan">The plan of the topology.</param>
/// <param name="services">The services of the AppHost.</param>
/// <param name="startTrace">Starts a trace.</param>
/// <param name="createLogger">Creates a logger that links to a failover.</param>
internal sealed class FailoverMonitor(
    TopologyPlan plan, AppHostServices services, Func<TopologyTrace> startTrace, FailoverMonitor.LoggerFactory createLogger)
{
    /// <summary>The number of failovers that <see cref="Recent"/> keeps.</summary>
    private const int MaxRecent = 10;

    private readonly Lock _gate = new();
    private readonly FailoverTracker _tracker = new(startTrace);
    private readonly FailoverTracer _tracer = new(plan, services);

    /// <summary>The last poll to which each node responded.</summary>
    private readonly Dictionary<string, NodeSample> _lastReplies = new(StringComparer.Ordinal);
    private volatile ImmutableList<Failover> _recent = [];
    private long _count;

    /// <summary>Creates a logger whose events link to a failover's trace, or to the current operation if the failover is null.</summary>
    /// <param name="failover">The failover, or null.</param>
    /// <param name="isRoutine">Whether to omit the messages from the AppHost's own log, because they can be frequent.</param>
    public delegate ILogger LoggerFactory(Failover? failover, bool isRoutine);

    public long Count => Interlocked.Read(ref _count);

    /// <summary>Gets the latest failovers that promoted a replica, newest first.</summary>
    public IReadOnlyList<Failover> Recent => _recent;

    /// <inheritdoc cref="FailoverTracker.Current"/>
    public Failover? Current
    {
        get
        {
            lock (_gate)
            {
                return _tracker.Current;
            }
        }
    }

    /// <summary>Gets the text of the dashboard's last failover property, or null if there has been no failover.</summary>
    public string? LastDescription => _recent is [var last, ..]
        ? string.Create(
            CultureInfo.InvariantCulture,
            $"within {(last.Outcome.Latest - last.Earliest).TotalSeconds:0.0} s at {last.Outcome.Latest.ToLocalTime():HH:mm:ss}, "
            + $"previously {plan.Resource.RoleNames.Primary} {last.OldPrimary}")
        : null;

    /// <inheritdoc cref="FailoverTracer.RunAsync"/>
    public Task RunAsync(CancellationToken cancellationToken) => _tracer.RunAsync(cancellationToken);

    /// <summary>Records a fault that can cause a failover.</summary>
    /// <param name="node">The name of the node.</param>
    /// <param name="cause">The phrase that follows the name, such as <c>was killed</c>.</param>
    /// <param name="start">The time at which the injection began.</param>
    public void RecordFault(string node, string cause, DateTimeOffset start)
    {
        lock (_gate)
        {
            _tracker.RecordFault(node, cause, new(start, services.Time.GetUtcNow()));
        }
    }

    /// <summary>Records that the AppHost begins to promote a replica.</summary>
    /// <param name="reason">The reason for the promotion.</param>
    /// <param name="replica">The name of the replica, or null if the administrator chooses one.</param>
    public PromotionRequest BeginRequest(PromotionReason reason, string? replica)
    {
        lock (_gate)
        {
            var request = new PromotionRequest(reason, services.Time.GetUtcNow());
            _tracker.RecordRequest(request, replica);
            return request;
        }
    }

    /// <summary>Records the result of a promotion.</summary>
    /// <param name="request">The value that <see cref="BeginRequest"/> returned.</param>
    /// <param name="promoted">The name of the new primary, or null if the promotion failed.</param>
    /// <param name="isLossless">Whether the new primary is known to have every write.</param>
    public void EndRequest(PromotionRequest request, string? promoted, bool isLossless)
    {
        lock (_gate)
        {
            (request.End, request.Promoted, request.IsLossless) = (services.Time.GetUtcNow(), promoted, isLossless);
        }
    }

    /// <summary>Records a poll. Polls must be in chronological order.</summary>
    public void Observe(TopologySample sample)
    {
        lock (_gate)
        {
            if (plan.Membership.IsRetired)
            {
                _tracker.Reset();
                return;
            }

            var updates = _tracker.Observe(sample);

            // Process the replicas first, because a primary's full resynchronization is linked to a failover through its replicas.
            foreach (var node in sample.Nodes.Where(node => node.Role != NodeRole.Unknown).OrderBy(node => node.Role == NodeRole.Master))
            {
                var closed = updates.FirstOrDefault(one => one.Follower?.Node == node.Name || one.Failover.NewPrimary == node.Name);
                LogChanges(node, closed?.Failover ?? _tracker.Find(node.Name));
            }

            foreach (var update in updates)
            {
                _tracer.Add(update);
                if (update is { Follower: null, Failover: { NewPrimary: not null } failover })
                {
                    RecordPromotion(failover);
                }
            }
        }
    }

    private void RecordPromotion(Failover failover)
    {
        Interlocked.Increment(ref _count);
        _recent = [failover, .. _recent.Take(MaxRecent - 1)];
        var role = plan.Resource.RoleNames.Primary;
        var logger = createLogger(failover, isRoutine: false);
        HostingLog.MastersChanged(logger, plan.Name, $"{role} {failover.NewPrimary}", $"{role} {failover.OldPrimary}");
    }

    private void LogChanges(NodeSample node, Failover? failover)
    {
        static string GetRole(NodeSample node) => node.Role == NodeRole.Master ? "primary" : "replica";

        var before = _lastReplies.GetValueOrDefault(node.Name, node);
        _lastReplies[node.Name] = node;
        if (node.Role != before.Role)
        {
            HostingLog.RoleChanged(createLogger(failover, isRoutine: true), plan.Name, node.Name, GetRole(before), GetRole(node));
        }

        var hasRestarted = node.Info.GetValueOrDefault("run_id") != before.Info.GetValueOrDefault("run_id");
        if (node.Info.GetNumber("sync_full") - (hasRestarted ? 0 : before.Info.GetNumber("sync_full")) is > 0 and var count)
        {
            // Link to the failover that one of the node's replicas is still recovering from.
            var rejoining = _lastReplies.Values.Where(one => one.Follows == node.Name).Select(one => _tracker.Find(one.Name));
            var logger = createLogger(failover ?? rejoining.FirstOrDefault(one => one is not null), isRoutine: true);
            HostingLog.FullResynchronization(logger, plan.Name, node.Name, count);
        }
    }
}
