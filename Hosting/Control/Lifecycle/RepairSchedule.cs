using RedisLib.Administration;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Decides when an unhealthy topology should be repaired by forming it again.</summary>
/// <remarks>
/// A repair is needed when all nodes are running but don't converge, for example because a container was recreated without its data. While
/// a node is down, the servers' own failover is in progress and must not be disturbed.
/// </remarks>
internal sealed class RepairSchedule(RedisTopologyResource topology, TimeProvider time)
{
    /// <summary>The timeout for a repair, about five times the normal duration of forming a topology.</summary>
    public static readonly TimeSpan RepairTimeout = TimeSpan.FromSeconds(15);

    /// <summary>
    /// The time to wait before repairing. It allows a new replica to synchronize or sentinels to demote an old master without intervention.
    /// </summary>
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(5);

    private long _allUpSince;
    private bool _isWaiting;

    /// <summary>Forgets how long the topology has been unhealthy, so that it gets the full settling time again.</summary>
    public void Restart() => _isWaiting = false;

    /// <summary>Determines whether a repair should start now, based on the latest observation. Called once per polling interval.</summary>
    public bool IsDue(TopologyDescription description)
    {
        if (description.Health == TopologyHealth.Healthy || !topology.NeedsRepair(description))
        {
            _isWaiting = false;
            return false;
        }

        if (!_isWaiting)
        {
            _isWaiting = true;
            _allUpSince = time.GetTimestamp();
            return !topology.IsSelfHealing;
        }

        if (time.GetElapsedTime(_allUpSince) < SettlingTime)
        {
            return false;
        }

        _allUpSince = time.GetTimestamp();
        return true;
    }
}
