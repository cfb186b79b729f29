using RedisLib.Administration;

namespace RedisTopologies.Hosting.Lifecycle;

/// <summary>Decides when a topology that is not healthy is to be formed again.</summary>
/// <remarks>
/// A repair is for nodes that are all up and still do not come together, such as a container that was made anew without its data. While a
/// node is down the servers' own failover is at work, and must not be disturbed.
/// </remarks>
internal sealed class RepairSchedule(RedisTopologyResource topology, TimeProvider time)
{
    /// <summary>The time that a repair may take: some five times what a formation takes.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(15);

    /// <summary>The time in which a replica that was just started, or sentinels that demote an old master, settle by themselves.</summary>
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(5);

    private long _allUpSince;
    private bool _isWaiting;

    /// <summary>Whether to repair now, given the latest observation. Called once per watch interval.</summary>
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
            return !topology.SettlesByItself;
        }

        if (time.GetElapsedTime(_allUpSince) < SettlingTime)
        {
            return false;
        }

        _allUpSince = time.GetTimestamp();
        return true;
    }
}
