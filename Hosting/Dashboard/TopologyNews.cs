using RedisLib;
using RedisLib.Administration;

namespace RedisTopologies.Hosting.Dashboard;

/// <summary>Specifies a change in the health of a topology.</summary>
internal enum TopologyEvent
{
    Nothing,
    Trouble,
    Recovery,
}

/// <summary>Decides which health changes of a topology are logged.</summary>
/// <remarks>
/// An unresponsive node is logged immediately, and only once. Other problems, such as role changes during a failover or restart, are logged
/// only if they persist.
/// </remarks>
internal sealed class TopologyNews
{
    /// <summary>
    /// The number of consecutive one-second observations after which a problem is logged. This is enough time for a failover to complete or
    /// a new replica to synchronize.
    /// </summary>
    private const int SettlingObservations = 5;

    private Situation _told = Situation.Fine;
    private Situation _seen = Situation.Fine;
    private int _times;

    /// <summary>Records an observation of the topology and returns the event to log.</summary>
    public TopologyEvent Of(TopologyDescription description)
    {
        var now = new Situation(description.Health, NodeStatus.SilentNodes(description));
        _times = now.IsAs(_seen) ? _times + 1 : 1;
        _seen = now;
        if (now.Health == TopologyHealth.Healthy)
        {
            var wasTold = _told != Situation.Fine;
            _told = Situation.Fine;
            return wasTold ? TopologyEvent.Recovery : TopologyEvent.Nothing;
        }

        var isLoss = now.Silent.Except(_told.Silent).Any();
        var isOther = now.Health > _told.Health || !now.Silent.SetEquals(_told.Silent);
        if (!isLoss && !(isOther && _times >= SettlingObservations))
        {
            return TopologyEvent.Nothing;
        }

        _told = now;
        return TopologyEvent.Trouble;
    }

    private sealed record Situation(TopologyHealth Health, IReadOnlySet<RedisEndpoint> Silent)
    {
        public static readonly Situation Fine = new(TopologyHealth.Healthy, new HashSet<RedisEndpoint>());

        public bool IsAs(Situation other) => Health == other.Health && Silent.SetEquals(other.Silent);
    }
}
