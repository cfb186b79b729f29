using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Shards;
using NodeAgent.Topologies.Cluster.Observation;
using RedisLib;
using RedisLib.Administration;
using RedisLib.Modes.Cluster;

namespace NodeAgent.Topologies.Cluster;

/// <summary>Defines a shard of a Redis Cluster. The agents of the masters that own slots vote, and then the masters do.</summary>
/// <remarks>The cluster detects failures and decides which master a replica has. A replica starts an election only when told to.</remarks>
internal sealed class ClusterRules(Node node) : ShardRules(node)
{
    /// <summary>
    /// Starts a failover only if the replica still has the expected master. A resize can give it another one at any time.
    /// </summary>
    private const string FailoverScript = """
        if not redis.call('cluster', 'nodes'):find('myself,slave%S* ' .. ARGV[1]) then return 'SKIPPED' end
        return redis.call('cluster', 'failover', ARGV[2])
        """;

    /// <summary>The time after which the server has abandoned a manual failover, with a margin.</summary>
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(5.2);

    /// <summary>The time for the masters' election, after which a replica may take over without it.</summary>
    private static readonly TimeSpan ElectionTime = TimeSpan.FromMilliseconds(500);

    private readonly Node _node = node;
    private IReadOnlyList<string> _members = [];
    private IReadOnlyList<string> _voters = [];
    private IReadOnlyList<string> _observers = [];
    private string? _newShard;
    private BallotFile? _ballots;
    private string? _source;
    private (string OwnerId, string Shard)? _reportedShard;

    /// <summary>The last failover in the view. It keeps a copy in its shard even if the agents never elected the winner.</summary>
    private (string WinnerId, string? Loser)? _failover;

    /// <summary>The ID of the master that the last survey was about.</summary>
    private string? _surveyedOwner;

    /// <summary>The result of <see cref="FindUndatedSuccessor"/> for the last survey.</summary>
    private string? _undatedSuccessor;

    public NodeIds Ids { get; } = new(node);

    /// <summary>Gets the nodes that this node's server knows, as of the last refresh.</summary>
    public IReadOnlyList<ClusterNode> View { get; private set; } = [];

    /// <summary>Gets this node's own entry, or null before the first refresh.</summary>
    public ClusterNode? Myself { get; private set; }

    /// <summary>Gets or sets a check of whether the files of an empty master still have the keys of its former shard.</summary>
    public Func<ClusterNode, bool>? HasOutdatedFiles { get; set; }

    public override IReadOnlyList<string> Members => _members;

    public override IReadOnlyList<string> Voters => _voters;

    public override IReadOnlyList<string> Observers => _observers;

    public override bool FailsOver { get; } = !node.ServerSettings.IsOn("cluster-replica-no-failover", "cluster-slave-no-failover");

    public override bool HandsOverWhenSurplus => false;

    public override string? ServerId => Myself?.Id;

    /// <summary>Gets the cluster's view. A replica that starts without its master's address reports being a master.</summary>
    public override bool IsReplica => Myself?.MasterId is not null;

    /// <summary>Gets a value indicating whether this node is a master, or knows the slots of its master.</summary>
    /// <remarks>A delayed message from before a failover can erase those slots from the view, and only the master restores them.</remarks>
    public override bool CanTakeOver => !IsReplica || Owner is { Slots.Count: > 0 };

    /// <summary>Gets no commands, because a master becomes a replica only when it learns that its slots have a new owner.</summary>
    public override RedisCommand[] DemotionCommands => [];

    public override IEnumerable<string> StartSettings => ["cluster-replica-no-failover yes"];

    public override RedisCommand AnnouncementCommand => RedisCommand.Create("CONFIG", "SET", "cluster-announce-ip", _node.Endpoint.Host);

    /// <summary>Gets the master of this node's shard, which may be this node.</summary>
    private ClusterNode? Owner { get; set; }

    /// <summary>Describes the data of a local master that has no agent record, based on its saved cluster configuration.</summary>
    /// <remarks>The configuration epoch ranks this data above the data of the master's replicas and of earlier masters.</remarks>
    public override EarlierCopy? FindEarlierCopy() =>
        _node.Settings.Local is not null && ClusterServer.ReadSavedMaster(_node) is (HasSlots: true, var epoch)
            ? new(_node.Name, IsCurrent: true) { ClusterEpoch = epoch }
            : null;

    public override async Task<bool> RefreshAsync()
    {
        if (await _node.QueryAsync(ClusterNodesReply.Command) is not { } reply)
        {
            return false;
        }

        View = Ids.Apply(_node.Host.ParseView(reply.AsString(), _node.Endpoint));
        Myself = View.First(one => one.Flags.Contains("myself"));
        var previous = Owner;
        Owner = Myself.MasterId is null ? Myself : View.FirstOrDefault(one => one.Id == Myself.MasterId);
        if (previous is { Slots.Count: > 0 } && Owner is not null && Owner.Id != previous.Id && Owner.Slots.SequenceEqual(previous.Slots))
        {
            _failover = (Owner.Id, GetName(previous));
        }

        ForgetSettledSource();
        _members = FindMembers();
        _voters = Owner is { Slots.Count: > 0 } ? GetNames(one => one.Slots.Count > 0) : _members;
        _observers = Owner is { Slots.Count: > 0 } ? GetNames(_ => true) : [];
        _newShard = IsEmptyMaster ? _newShard : null;
        return true;
    }

    public override string GetShard(Copy copy, BallotFile ballots)
    {
        _ballots = ballots;
        _source = copy.Source is { } source && source != _node.Name ? source : ballots.Predecessor;
        _members = FindMembers();

        // A master without slots may have been detached from a shard, whose data and ballot are no longer its own.
        if (IsEmptyMaster)
        {
            return _newShard ??= _node.Host.CreateId();
        }

        var (ownerId, owner) = (Myself!.MasterId ?? Myself.Id, Owner is null ? null : GetName(Owner));
        var claimant = copy.Shard is null ? null : ballots[copy.Shard].Primary;
        return owner == _node.Name && copy.Shard is not null ? copy.Shard
            : _reportedShard is var (reportedOwner, shard) && reportedOwner == ownerId ? shard
            : claimant is not null && (claimant == owner || copy.Source == owner || _failover == (ownerId, copy.Source)) ? copy.Shard!
            : ownerId;
    }

    public override List<NodeStatus> Filter(string shard, List<NodeStatus> replies)
    {
        _undatedSuccessor = FindUndatedSuccessor(replies);

        // A node that has lost its volume has a new ID, and nothing of what the view says about its name.
        replies = replies.ConvertAll(reply => reply.Copy?.ServerId is { } id
            && View.Any(one => GetName(one) == reply.Name && one.Id != id && (one.Id == Owner?.Id || one.MasterId == Owner?.Id))
            && !View.Any(one => one.Id == id && (one.Id == Owner?.Id || one.MasterId == Owner?.Id))
                ? reply with { Copy = new(CopyState.Unfit, null, default, null) }
                : reply);
        var owner = Owner is null ? null : GetName(Owner);
        var reported = replies.Where(reply => reply.Copy?.Shard is not null && _members.Contains(reply.Name))
            .Where(reply => reply.Name == owner || reply.Copy!.Source == owner)
            .MaxBy(reply => (reply.Name == owner, reply.Copy!.Position))?.Copy!.Shard;
        _surveyedOwner = Owner?.Id;
        _reportedShard = reported is null || Owner is null ? _reportedShard : (Owner.Id, reported);
        return replies.ConvertAll(reply => reply.Copy is not { } copy || BelongsTo(shard, reply.Name, copy)
            ? reply
            : reply with { Copy = GetEmptyCopy(reply.Name, copy) });
    }

    public override Vote Adjust(Vote vote, string sender)
    {
        // Only a shard's own nodes get regular heartbeats, so the cluster's failure detection replaces their timeout.
        var entries = View.Where(one => GetName(one) == vote.Ballot.Primary).ToList();

        // The server stops checking a node once it has found another one at that node's address.
        var hasFailed = View.Count > 1 && entries.TrueForAll(one => one.Flags.Contains("fail") || one.Flags.Contains("fail?")
            || (one.Flags.Contains("noaddr") && vote.Primary == PrimaryView.Silent));
        var master = Find(View.FirstOrDefault(one => GetName(one) == sender && one.MasterId is not null)?.MasterId);
        return vote with
        {
            Primary = hasFailed ? PrimaryView.Silent : vote.IsClosed ? PrimaryView.Exited : PrimaryView.Present,
            Master = Describe(master),
            MasterEpoch = master?.ConfigEpoch ?? 0,
        };
    }

    public override bool CanFollow(Term term) => Myself?.MasterId is { } master && term.ServerId == master;

    /// <summary>Returns whether <c>CLUSTER FAILOVER</c> has promoted a synchronized replica. Any other master is closed.</summary>
    public override bool IsPromotedByHand(ServerState server, WriteGate gate) => server.IsMaster && gate.IsOpen;

    public override bool IsAttached(Term term, ServerState server) => !server.IsMaster;

    /// <summary>Returns the commands that reconnect at once. The server would otherwise try again within a second.</summary>
    public override RedisCommand[] GetAttachCommands(Term term) => [RedisCommand.Create("CLIENT", "KILL", "TYPE", "master")];

    /// <summary>Requires a majority for a master too, because its view may lack the replica that has replaced it.</summary>
    public override string? GetPromotionBlocker(IReadOnlyList<NodeStatus> replies, bool isForced) =>
        HasOutdatedFiles?.Invoke(Myself!) == true ? "removing the keys of its former shard from its files"
        : !isForced && _undatedSuccessor is not null ? $"waiting for {_undatedSuccessor}, which may have replaced this node"
        : !CanTakeOver ? "waiting for the primary of this node, which has no hash slots"
        : !isForced && _voters.Count(name => replies.Any(reply => reply.Name == name)) * 2 <= _voters.Count
            ? "waiting for a majority of the primaries to respond"
        : null;

    public override async Task PromoteAsync(IReadOnlyList<NodeStatus> replies, bool isForced)
    {
        if (_surveyedOwner is not { } owner || owner == Myself!.Id)
        {
            return;
        }

        // TAKEOVER keeps an epoch that is already the highest, and the old master could then reclaim its slots. An election raises it.
        var deadline = _node.Now + ElectionTimeout;
        await StartFailoverAsync(owner, "FORCE");
        await AwaitPromotionAsync(owner, _node.Now + ElectionTime);

        // Redis allows one election in four node timeouts, and two shards can split its votes. The agents' votes count instead if they
        // prove what the masters would check: that this replica claims no slot that has moved.
        // A master that has lost its volume doesn't count, because a partitioned primary can still regard its old ID as reachable.
        var votes = replies.Where(reply => View.Any(one => one.Slots.Count > 0 && one.Id == reply.Copy?.ServerId))
            .Select(reply => reply.Vote).OfType<Vote>().ToList();
        if (Myself.MasterId == owner && (await IsConfirmedAsync(owner, votes) || (isForced && votes.Count * 2 <= _voters.Count)))
        {
            await StartFailoverAsync(owner, "TAKEOVER");
        }

        await AwaitPromotionAsync(owner, deadline);
    }

    private bool IsEmptyMaster => Myself is { MasterId: null, Slots.Count: 0 };

    private static string? Describe(ClusterNode? master) => master is null ? null : $"{master.Id} {string.Join(' ', master.Slots)}";

    /// <summary>Finds a replica that version 0.7 promoted to replace this local master. Returns null if there is none.</summary>
    /// <remarks>No ballot records that promotion, and the servers exchange their views only after they have loaded their data.</remarks>
    private string? FindUndatedSuccessor(List<NodeStatus> replies) =>
        _node.Settings.Local is not null && replies.Find(reply => reply.Name == _node.Name)?.Copy is { IsUndated: true } own && !IsReplica
            ? replies.Find(reply => _members.Contains(reply.Name) && reply.Copy is { IsUndated: true } copy && copy.Position > own.Position)
                ?.Name
            : null;

    /// <summary>Returns the shard's nodes. For seconds after a failover, the view can still list them under the former master.</summary>
    private List<string> FindMembers()
    {
        var former = View.FirstOrDefault(IsReplacedSource);
        return GetNames(one => one.Id == Myself!.Id || one.Id == Owner?.Id || one.Id == former?.Id
            || (one.MasterId is { } master && (master == Owner?.Id || master == former?.Id)));
    }

    /// <summary>Forgets the former master once the view shows it as a replica without replicas, because a resize can move it.</summary>
    private void ForgetSettledSource()
    {
        if (View.FirstOrDefault(IsReplacedSource) is { MasterId: not null } former && View.All(one => one.MasterId != former.Id))
        {
            (_source, _ballots!.Predecessor) = (null, null);
        }
    }

    /// <summary>Returns whether a node wrote this node's data, has lost its slots, and hasn't joined another shard.</summary>
    private bool IsReplacedSource(ClusterNode entry) => Myself is { Slots.Count: > 0 } && _source is not null && entry.HostName == _source
        && entry.Slots.Count == 0 && (entry.MasterId is null || entry.MasterId == Myself.Id);

    private string? GetName(ClusterNode entry) => entry.Flags.Contains("myself") ? _node.Name : entry.HostName;

    /// <summary>
    /// Returns the names of some nodes. A node that hasn't announced its name is listed by ID, so that it counts as missing.
    /// </summary>
    private List<string> GetNames(Func<ClusterNode, bool> isIncluded) =>
    [
        .. View.Where(one => !one.Flags.Contains("handshake") && isIncluded(one))
            .Select(one => GetName(one) ?? one.Id)
            .Distinct()
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>Returns whether a copy has a shard's data. A volume from before the agent has no shard ID, so its record decides.</summary>
    private bool BelongsTo(string shard, string name, CopyStatus copy) =>
        copy.Shard == shard
        || (copy.Shard is null && _members.Contains(name) && !IsEmptyMaster
            && (copy.Source is null || copy.Source == GetName(Owner ?? Myself!) || name == GetName(Owner ?? Myself!)));

    /// <summary>Returns an empty status for a node whose data belongs to another shard.</summary>
    /// <remarks>If the node is that shard's primary or candidate, it's reported as unfit, so that this shard can't elect it.</remarks>
    private CopyStatus GetEmptyCopy(string name, CopyStatus copy) =>
        new(name == _node.Name || copy.State is CopyState.Standby or CopyState.Loading ? copy.State : CopyState.Unfit, null, default, null)
        {
            Priority = copy.Priority,
            ServerId = copy.ServerId,
            Term = _members.Contains(name) && copy.Term is { } term && CanFollow(term) ? term : null,
        };

    private ClusterNode? Find(string? id) => View.FirstOrDefault(one => one.Id == id);

    /// <summary>Returns whether a majority of the voters agree on this replica's master and its slots.</summary>
    /// <remarks>
    /// A replica that was down can have an outdated epoch for its master, and the masters then deny their votes. That doesn't matter if
    /// the cluster's current epoch is at least as high, because a takeover exceeds that epoch.
    /// </remarks>
    private async Task<bool> IsConfirmedAsync(string owner, List<Vote> votes)
    {
        var info = await _node.QueryAsync(ClusterNodeReport.InfoCommand);
        var epoch = info is { } reply ? InfoReply.Parse(reply.AsString()).GetNumber("cluster_current_epoch") : 0;
        var master = Describe(Find(owner));
        return votes.Count(vote => vote.IsAccepted && vote.Master == master && vote.MasterEpoch <= epoch) * 2 > _voters.Count;
    }

    private async Task AwaitPromotionAsync(string owner, TimeSpan deadline)
    {
        while (_node.IsServerRunning && _node.Now < deadline && !(await RefreshAsync() && Myself!.MasterId != owner))
        {
            await _node.DelayAsync(Shard.UrgentInterval);
        }
    }

    private async Task StartFailoverAsync(string owner, string mode)
    {
        // A former primary may still be paused, which would block the script. If the server denies EVAL, the check is a separate command.
        var replies = await _node.SendAsync(
            RedisCommand.Create("CLIENT", "UNPAUSE"), RedisCommand.Create("EVAL", FailoverScript, 0, owner, mode));
        if (replies is [_, { IsError: true }] && await RefreshAsync() && Myself!.MasterId == owner)
        {
            await _node.RunAsync(RedisCommand.Create("CLUSTER", "FAILOVER", mode));
        }
    }
}
