using Microsoft.Extensions.Logging;

namespace RedisLib.Routing;

/// <summary>The base class for connections to topologies in which a single node accepts all writes.</summary>
internal abstract class SingleMasterConnection(RedisOptions options, ILoggerFactory loggerFactory)
    : TopologyConnection(options, loggerFactory)
{
    private readonly Lock _lock = new();

    /// <summary>The nodes that have disconnected since their roles were last queried.</summary>
    private readonly HashSet<RedisEndpoint> _broken = [];
    private ServingNodes _serving = ServingNodes.None;
    private string _noMasterReason = "no node has responded yet";

    public sealed override RedisEndpoint? MasterEndpoint => Serving.Master?.Endpoint;

    public sealed override RedisEndpoint? ReplicaEndpoint => Serving.AnyReplica;

    /// <summary>
    /// Gets or sets the nodes that currently serve requests. The value is replaced atomically because callers read it concurrently.
    /// </summary>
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

    /// <summary>
    /// Gets or sets a message that explains why no master is available and names the affected nodes. It is meaningful only while there is
    /// no master.
    /// </summary>
    protected string NoMasterReason
    {
        get => Volatile.Read(ref _noMasterReason);
        set => Volatile.Write(ref _noMasterReason, value);
    }

    protected sealed override IReadOnlyList<ServingNodes> Shards => [Serving];

    protected sealed override bool HasAllMasters => Serving.Master is { IsConnected: true };

    protected sealed override ServingNodes GetServingNodes(int slot) => Serving;

    protected sealed override string DescribeNoMaster() => NoMasterReason;

    /// <summary>
    /// Stops routing reads to a disconnected replica until it reports its state again, because it may have restarted without its data.
    /// </summary>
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

    /// <summary>
    /// Clears the set of disconnected nodes so that replicas can serve reads again. Call this method before querying the nodes' roles.
    /// </summary>
    protected void ClearBrokenLinks()
    {
        lock (_lock)
        {
            _broken.Clear();
        }
    }

    /// <summary>Updates the serving nodes, logs any change of master, and wakes the calls that are waiting for a master.</summary>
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
            Logger.MasterLost(Name, NoMasterReason);
        }

        Changed.Set();
    }

    private ServingNodes WithoutBrokenReplicas(ServingNodes serving) => serving with
    {
        Replicas = [.. serving.Replicas.Where(replica => !_broken.Contains(replica.Endpoint))],
        StaleReplicas = [.. serving.StaleReplicas.Where(replica => !_broken.Contains(replica.Endpoint))],
    };
}
