using Microsoft.Extensions.Logging;

namespace RedisLib.Routing;

/// <summary>A connection to a topology in which one node takes all writes.</summary>
internal abstract class SingleMasterConnection(RedisOptions options, ILoggerFactory loggerFactory)
    : TopologyConnection(options, loggerFactory)
{
    private readonly Lock _lock = new();

    /// <summary>The nodes whose links have broken since they were last asked for their roles.</summary>
    private readonly HashSet<RedisEndpoint> _broken = [];
    private ServingNodes _serving = ServingNodes.None;
    private string _absence = "no node has answered yet";

    public sealed override RedisEndpoint? MasterEndpoint => Serving.Master?.Endpoint;

    public sealed override RedisEndpoint? ReplicaEndpoint => Serving.AnyReplica;

    /// <summary>The nodes that serve at this moment. Replaced as a whole, because callers read it while it changes.</summary>
    protected ServingNodes Serving
    {
        get => Volatile.Read(ref _serving);
        set
        {
            lock (_lock)
            {
                Volatile.Write(ref _serving, WithoutBrokenReplicas(value));
            }
        }
    }

    /// <summary>The reason why no master is known, naming the nodes; of use only while none is.</summary>
    protected string Absence
    {
        get => Volatile.Read(ref _absence);
        set => Volatile.Write(ref _absence, value);
    }

    protected sealed override IReadOnlyList<ServingNodes> Shards => [Serving];

    protected sealed override bool HasAllMasters => Serving.Master is { IsConnected: true };

    protected sealed override ServingNodes ServingNodesOf(int slot) => Serving;

    protected sealed override string DescribeAbsence() => Absence;

    /// <summary>A replica whose link broke may come back without data, so it serves no reads until it has reported its state.</summary>
    protected sealed override void OnDisconnected(RedisEndpoint endpoint)
    {
        lock (_lock)
        {
            if (MayReplicasLag && _broken.Add(endpoint))
            {
                Serving = _serving;
            }
        }
    }

    /// <summary>Lets replicas serve again by their next reports. Called before the nodes are asked for their roles.</summary>
    protected void ForgetBrokenLinks()
    {
        lock (_lock)
        {
            _broken.Clear();
        }
    }

    /// <summary>Replaces the serving nodes, logs the change, and wakes the calls that wait for a master.</summary>
    protected void Publish(ServingNodes serving)
    {
        var before = MasterEndpoint;
        Serving = serving;
        if (serving.Master is { Endpoint: var master } && master != before)
        {
            Logger.MasterFound(Name, master);
        }
        else if (serving.Master is null && before is not null)
        {
            Logger.MasterLost(Name, Absence);
        }

        Changed.Set();
    }

    private ServingNodes WithoutBrokenReplicas(ServingNodes serving) => serving with
    {
        Replicas = [.. serving.Replicas.Where(replica => !_broken.Contains(replica.Endpoint))],
        StaleReplicas = [.. serving.StaleReplicas.Where(replica => !_broken.Contains(replica.Endpoint))],
    };
}
