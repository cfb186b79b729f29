using Microsoft.Extensions.Logging;

namespace RedisLib.Routing;

/// <summary>A connection to a topology in which one node takes all writes.</summary>
internal abstract class SingleMasterConnection(RedisOptions options, ILoggerFactory loggerFactory)
    : TopologyConnection(options, loggerFactory)
{
    private ServingNodes _serving = ServingNodes.None;
    private string _absence = "no node has answered yet";

    public sealed override RedisEndpoint? MasterEndpoint => Serving.Master?.Endpoint;

    public sealed override RedisEndpoint? ReplicaEndpoint => Serving.AnyReplica;

    /// <summary>The nodes that serve at this moment. Replaced as a whole, because callers read it while it changes.</summary>
    protected ServingNodes Serving
    {
        get => Volatile.Read(ref _serving);
        set => Volatile.Write(ref _serving, value);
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
}
