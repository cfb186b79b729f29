using RedisLib;
using RedisLib.Administration;

namespace RedisTopologies.Hosting.Control.Status;

/// <summary>Specifies a change in the health of a topology.</summary>
internal enum TopologyEvent
{
    None,
    Unhealthy,
    Recovered,
}

/// <summary>Decides which health changes of a topology are logged.</summary>
/// <remarks>
/// An unresponsive node is logged immediately, and only once. Other problems, such as role changes during a failover or restart, are logged
/// only if they persist.
/// </remarks>
internal sealed class HealthChangeTracker
{
    /// <summary>
    /// The number of consecutive one-second observations after which a problem is logged. This is enough time for a failover to complete or
    /// a new replica to synchronize.
    /// </summary>
    private const int SettlingObservations = 5;

    private HealthState _reported = HealthState.Healthy;
    private HealthState _previous = HealthState.Healthy;
    private int _repeatCount;

    /// <summary>Records an observation of the topology and returns the event to log.</summary>
    public TopologyEvent Observe(TopologyDescription description)
    {
        var now = new HealthState(description.Health, NodeStatus.GetUnresponsiveNodes(description));
        _repeatCount = now.Matches(_previous) ? _repeatCount + 1 : 1;
        _previous = now;
        if (now.Health == TopologyHealth.Healthy)
        {
            var wasReported = _reported != HealthState.Healthy;
            _reported = HealthState.Healthy;
            return wasReported ? TopologyEvent.Recovered : TopologyEvent.None;
        }

        var isLoss = now.Unresponsive.Except(_reported.Unresponsive).Any();
        var hasChanged = now.Health > _reported.Health || !now.Unresponsive.SetEquals(_reported.Unresponsive);
        if (!isLoss && !(hasChanged && _repeatCount >= SettlingObservations))
        {
            return TopologyEvent.None;
        }

        _reported = now;
        return TopologyEvent.Unhealthy;
    }

    private sealed record HealthState(TopologyHealth Health, IReadOnlySet<RedisEndpoint> Unresponsive)
    {
        public static readonly HealthState Healthy = new(TopologyHealth.Healthy, new HashSet<RedisEndpoint>());

        public bool Matches(HealthState other) => Health == other.Health && Unresponsive.SetEquals(other.Unresponsive);
    }
}
