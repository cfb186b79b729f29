using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using RedisLib;

namespace NodeAgent.Core.Shards;

/// <summary>Adapts the failover protocol to a topology. The defaults describe one primary whose replicas use <c>REPLICAOF</c>.</summary>
internal abstract class ShardRules(Node node)
{
    /// <summary>The ID of the shard in a topology that has only one.</summary>
    public const string OnlyShard = "main";

    /// <summary>Gets the data nodes of this node's shard.</summary>
    public virtual IReadOnlyList<string> Members => node.Servers;

    /// <summary>Gets the nodes of which a majority must record a promotion.</summary>
    public abstract IReadOnlyList<string> Voters { get; }

    /// <summary>Gets the nodes that don't vote now, but keep the shard's ballot in case they do later.</summary>
    public virtual IReadOnlyList<string> Observers => [];

    /// <inheritdoc cref="Election.FailsOver"/>
    public abstract bool FailsOver { get; }

    /// <summary>Gets a value indicating whether voters need regular heartbeats, and a primary stops writes without their replies.</summary>
    public virtual bool UsesLease => false;

    /// <summary>Gets a value indicating whether a replica that someone promotes by hand replaces a running primary.</summary>
    public virtual bool ObeysManualPromotion => true;

    /// <summary>Gets a value indicating whether a running primary that was replaced keeps its data until an operator decides.</summary>
    public virtual bool KeepsReplacedPrimary => false;

    /// <summary>Gets a value indicating whether a migration can make the primary replicate from a server outside the topology.</summary>
    public virtual bool SupportsMigration => false;

    /// <summary>Gets a value indicating whether a primary outside the shape hands over its role by itself.</summary>
    public virtual bool HandsOverWhenSurplus => true;

    /// <inheritdoc cref="CopyStatus.ServerId"/>
    public virtual string? ServerId => null;

    /// <summary>Gets a value indicating whether the topology regards the server as a replica, even if it reports being a master.</summary>
    public virtual bool IsReplica => false;

    /// <summary>Gets a value indicating whether the server can replace its primary. If it can't, the election chooses another.</summary>
    public virtual bool CanTakeOver => true;

    /// <summary>Gets the commands that turn a former primary into a replica without a master.</summary>
    public virtual RedisCommand[] DemotionCommands => [ReplicaOf(AgentSettings.Nowhere)];

    /// <summary>Gets the settings with which a server can't become a master by itself.</summary>
    public virtual IEnumerable<string> StartSettings =>
    [
        $"replicaof {AgentSettings.Nowhere.Host} {AgentSettings.Nowhere.Port}",
        $"replica-announce-ip {AnnouncedHost}",
        $"replica-announce-port {node.Host.Address.Port}",
    ];

    /// <summary>Gets the command that sets the address that the server announces.</summary>
    public virtual RedisCommand AnnouncementCommand => RedisCommand.Create("CONFIG", "SET", "replica-announce-ip", AnnouncedHost);

    /// <summary>Gets the host that a replica announces to its master.</summary>
    protected virtual string AnnouncedHost => node.Host.Address.Name;

    /// <summary>Returns whether some nodes are enough to record a promotion. Any two such sets have a node in common.</summary>
    public bool IsQuorum(Func<string, bool> isIncluded) => Members.All(isIncluded) || Voters.Count(isIncluded) * 2 > Voters.Count;

    /// <summary>Returns the origin of a local node's data from version 0.7 or earlier, or null if it isn't known.</summary>
    public virtual EarlierCopy? FindEarlierCopy() => node.EarlierCopy;

    /// <summary>Reads any further state of the server, and returns false if that fails.</summary>
    public virtual Task<bool> RefreshAsync() => Task.FromResult(true);

    /// <summary>Returns the ID of the shard that this node's server is part of.</summary>
    public virtual string GetShard(Copy copy, BallotFile ballots) => OnlyShard;

    /// <summary>Removes the data that doesn't belong to a shard from the replies.</summary>
    public virtual List<NodeStatus> Filter(string shard, List<NodeStatus> replies) => replies;

    /// <summary>Corrects this node's vote about a shard with what its server has observed.</summary>
    public virtual Vote Adjust(Vote vote, string sender) => vote;

    public virtual bool CanFollow(Term term) => true;

    /// <summary>Returns whether someone else has promoted a server that the agent considers a replica.</summary>
    public virtual bool IsPromotedByHand(ServerState server, WriteGate gate) => server.IsMaster;

    /// <summary>Returns whether the server is configured to connect to a term's primary.</summary>
    public virtual bool IsAttached(Term term, ServerState server) => !server.IsMaster && server.Master == GetEndpoint(term);

    /// <summary>Returns the commands that end any replication link, and connect to a term's primary at once.</summary>
    public virtual RedisCommand[] GetAttachCommands(Term term) => [ReplicaOf(AgentSettings.Nowhere), ReplicaOf(GetEndpoint(term))];

    /// <summary>Returns the reason why this node can't be promoted whatever its data, or null.</summary>
    public virtual string? GetPromotionBlocker(IReadOnlyList<NodeStatus> replies, bool isForced) => null;

    /// <summary>Makes the server a master. The caller checks the result.</summary>
    /// <param name="replies">The replies to the claim.</param>
    /// <param name="isForced">Whether an operator has ordered the promotion.</param>
    public virtual Task PromoteAsync(IReadOnlyList<NodeStatus> replies, bool isForced) =>
        node.RunAsync(RedisCommand.Create("REPLICAOF", "NO", "ONE"));

    /// <summary>Runs when a former primary has found its successor.</summary>
    public virtual Task AfterDemotionAsync() => Task.CompletedTask;

    /// <summary>Prepares a planned failover, and returns the replica to hand over to and whether a sentinel will announce it.</summary>
    /// <param name="candidates">The replicas that can take over, with the best first.</param>
    public virtual Task<(string Successor, bool AwaitsSentinel)> PlanHandoverAsync(IReadOnlyList<NodeStatus> candidates) =>
        Task.FromResult((candidates[0].Name, false));

    private static RedisEndpoint GetEndpoint(Term term) => new(term.Address.Host, term.Address.Port);

    private static RedisCommand ReplicaOf(RedisEndpoint master) => RedisCommand.Create("REPLICAOF", master.Host, master.Port);
}
