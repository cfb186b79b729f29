using RedisLib.Administration;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Lifecycle;

namespace RedisTopologies.Hosting.Experiments;

/// <summary>Provides the queries and commands that faults and checks need from a running topology.</summary>
internal sealed class ExperimentTopology(RunningTopology topology)
{
    /// <summary>The interval between polls, which is the resolution of the role changes in a timeline.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>How long a primary that is expected to be running can miss polls on a busy machine.</summary>
    private static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(10);

    public RedisTopologyResource Resource => topology.Resource;

    public string Name => topology.Name;

    public TopologyController Controller => topology.Controller;

    public ActivityMeter Activity => field ??= new(topology.Plan, Controller);

    public TimeProvider Time => topology.Services.Time;

    /// <summary>Gets a value indicating whether a network fault is active, or an experiment has reserved the topology.</summary>
    public bool HasFault => Controller.Faults.Active.Count > 0 || topology.Services.Leases.IsRunning(Operation.Experiment, Name);

    private IEnumerable<string> Primaries => Controller.Description?.Masters.Select(Controller.GetName) ?? [];

    /// <summary>Marks the topology as busy until the returned object is disposed.</summary>
    /// <exception cref="DistributedApplicationException">A drill is running.</exception>
    public IDisposable Reserve() => topology.Services.Leases.Acquire(Operation.Experiment, Name);

    /// <summary>Throws if a fault names an unknown node, or needs the relay and the topology has none.</summary>
    public void Validate(FaultDefinition fault)
    {
        string[] names = [.. topology.Plan.Nodes.Select(node => node.Name)];
        if (fault.Nodes.Except(names).FirstOrDefault() is { } unknown)
        {
            throw new DistributedApplicationException($"{Name} has no node '{unknown}'. Its nodes are {string.Join(", ", names)}.");
        }

        if ((fault.Network is not null || !fault.StopsNode) && Controller.Faults.UnavailableReason is { } reason)
        {
            throw new DistributedApplicationException(reason);
        }
    }

    /// <summary>Returns the shards of an observation.</summary>
    public IReadOnlyList<Shard> GetShards(TopologyDescription description) =>
    [
        .. from primary in description.Nodes
           where description.Masters.Contains(primary.Endpoint)
           let replicas = description.Nodes.Where(node => node.Role == NodeRole.Replica && node.MasterEndpoint == primary.Endpoint)
           select new Shard(GetName(primary), [.. replicas.Select(GetName)], primary.Slots),
    ];

    /// <summary>Polls a topology that is expected to be healthy, and returns its shards. Waits for a node that has stalled.</summary>
    public async Task<IReadOnlyList<Shard>> PollShardsAsync(CancellationToken cancellationToken)
    {
        var description = await Controller.PollAsync(cancellationToken).ConfigureAwait(false);
        for (var start = Time.GetTimestamp(); description.Health == TopologyHealth.Unhealthy && Time.GetElapsedTime(start) < StallTimeout;)
        {
            description = await Controller.Observer.NextAsync(PollInterval, cancellationToken).ConfigureAwait(false);
        }

        return GetShards(description);
    }

    /// <summary>Returns the nodes that vote on a Redis failover: the sentinels if there are any, and otherwise the primaries.</summary>
    public IReadOnlyList<string> GetVoters() =>
        topology.Plan.Members.Where(node => node.IsSentinel).Select(node => node.Name).ToArray() is { Length: > 0 } sentinels
            ? sentinels
            : [.. Primaries];

    /// <summary>Returns whether one of a shard's replicas has become a primary, as of the latest poll.</summary>
    public bool HasFailedOver(Shard shard) => Primaries.Intersect(shard.Replicas).Any();

    /// <summary>Returns the nodes that still act as primaries although they have been replaced.</summary>
    public IReadOnlyList<string> GetDeposedPrimaries(TopologyDescription description)
    {
        // A cluster master without slots is empty, not deposed.
        var hasSlots = description.Nodes.Any(node => node.Slots.Count > 0);
        return
        [
            .. from node in description.Nodes
               where node.Role == NodeRole.Master && !description.Masters.Contains(node.Endpoint) && (node.Slots.Count > 0 || !hasSlots)
               select GetName(node),
        ];
    }

    public string GetName(NodeDescription node) => Controller.GetName(node.Endpoint);

    /// <summary>Polls until the topology has been healthy for a period of time. Returns false if the timeout elapses first.</summary>
    public async Task<bool> WaitUntilHealthyAsync(TimeSpan period, TimeSpan timeout, CancellationToken cancellationToken)
    {
        long? healthySince = null;
        var description = await Controller.PollAsync(cancellationToken).ConfigureAwait(false);
        for (var start = Time.GetTimestamp(); healthySince is not null || Time.GetElapsedTime(start) < timeout;)
        {
            healthySince = description.Health == TopologyHealth.Healthy ? healthySince ?? Time.GetTimestamp() : null;
            if (healthySince is { } since && Time.GetElapsedTime(since) >= period)
            {
                return true;
            }

            description = await Controller.Observer.NextAsync(PollInterval, cancellationToken).ConfigureAwait(false);
        }

        return false;
    }

    /// <summary>Runs a resource command on a node. It can't be canceled, so that the node's state is always known afterward.</summary>
    public async Task ExecuteAsync(string node, string command)
    {
        var result = await topology.Services.Commands
            .ExecuteCommandAsync(topology.Plan.Nodes.First(one => one.Name == node), command, CancellationToken.None).ConfigureAwait(false);
        if (!result.Success)
        {
            throw new DistributedApplicationException($"The command {command} failed on {node}: {result.Message}");
        }
    }

    /// <summary>Returns the current state of a node's resource, or null if it has none yet.</summary>
    public CustomResourceSnapshot? GetState(string node) => topology.Services.GetState(node);
}
