using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;

namespace NodeAgent.Core.Shards;

/// <summary>Sends a primary's heartbeats, and keeps each node's latest reply. A slow node doesn't delay the others.</summary>
internal sealed class Followers(Shard shard)
{
    /// <summary>The time for which a replica can be disconnected before the writes that it misses keep it from being promoted.</summary>
    /// <remarks>Nodes that fail together stop within this time of each other, and their copies then count as equally good.</remarks>
    private static readonly TimeSpan MissedWritesGrace = TimeSpan.FromSeconds(1);

    /// <summary>How often the primary raises the floor of an unreachable replica, which is the position it needs for promotion.</summary>
    /// <remarks>The interval is long because every voter writes each change to disk.</remarks>
    private static readonly TimeSpan FloorInterval = TimeSpan.FromSeconds(10);

    /// <summary>The time without a reply after which a node counts as absent.</summary>
    private static readonly TimeSpan AbsenceTime = TimeSpan.FromSeconds(3);

    /// <summary>How long the primary keeps raising the floor of a disconnected replica that isn't a member.</summary>
    private static readonly TimeSpan NonmemberFloorTime = TimeSpan.FromMinutes(1);

    /// <summary>The interval of heartbeats to a cluster's voters, which notice this node's exit only on an active connection.</summary>
    private static readonly TimeSpan KeepAliveInterval = AgentSettings.ExitEvidenceTime * 2 / 3;

    private readonly Node _node = shard.Node;
    private readonly SortedDictionary<string, Follower> _followers = new(StringComparer.Ordinal);
    private TimeSpan? _commonFloorDue;
    private TimeSpan? _votersAddedAt;

    /// <summary>Gets the last replies of the nodes that are responding.</summary>
    public IEnumerable<NodeStatus> Statuses =>
        _followers.Values.Where(one => !IsAbsent(one)).Select(one => one.Status).OfType<NodeStatus>();

    /// <summary>Gets the addresses of the replicas that are connected.</summary>
    public IReadOnlyList<NodeAddress> Replicas => [.. _followers.Values.Where(IsLinked).Select(one => one.Status!.Address)];

    /// <summary>Gets the other nodes that may have a copy, including the replicas that a resize is adding or removing.</summary>
    public IEnumerable<string> Holders => shard.Rules.Members
        .Union(_followers.Where(one => one.Value.InShardAt is not null).Select(one => one.Key))
        .Where(name => name != _node.Name);

    /// <summary>Gets or sets the highest epoch with which a node has rejected a heartbeat, or 0.</summary>
    public long RivalEpoch { get; set; }

    /// <summary>Gets the time at which the latest heartbeat that a quorum has accepted was sent, or null if there is none.</summary>
    public TimeSpan? ConfirmedAt => _followers.Values.Select(one => one.ConfirmedAt).Append(_node.Now).OrderDescending()
        .FirstOrDefault(time => time is not null
            && shard.Rules.IsQuorum(name => name == _node.Name || _followers.GetValueOrDefault(name)?.ConfirmedAt >= time));

    /// <summary>Returns the floor that excludes all copies from earlier epochs, once a term has accepted a write.</summary>
    public static Position GetCommonFloor(Term term) => new(term.LastWrite.Epoch, 0);

    /// <summary>Starts to track a node that has surveyed this shard, because it may replicate before it's listed as a member.</summary>
    public void OnSurvey(string name) => Get(name).InShardAt = _node.Now;

    /// <summary>Makes sure that a node gets the ballot again, because it may have lost it.</summary>
    public void OnDisconnected(string name)
    {
        if (_followers.TryGetValue(name, out var follower))
        {
            (follower.Status, follower.Saved) = (null, null);
        }
    }

    /// <summary>Sends a heartbeat to each node that needs one, unless the previous one is still on its way.</summary>
    public void Send(Term term)
    {
        var (rules, ballot) = (shard.Rules, shard.Ballots[term.Shard] with { Epoch = term.Start.Epoch, Primary = _node.Name });
        var regular = rules.UsesLease ? rules.Members.Concat(AdmitVoters()).ToHashSet() : [.. rules.Members];
        var occasional = rules.UsesLease ? [] : rules.Voters.Concat(rules.Observers).ToHashSet();
        foreach (var name in regular.Concat(occasional).Where(name => name != _node.Name))
        {
            var follower = Get(name);
            follower.InShardAt = rules.Members.Contains(name) ? _node.Now : follower.InShardAt;
        }

        var request = _node.CreateRequest(RequestKind.Heartbeat) with { Shard = term.Shard, Ballot = ballot, Term = term };
        foreach (var (name, follower) in _followers.ToList())
        {
            var isOccasional = !regular.Contains(name) && occasional.Contains(name);
            if (!regular.Contains(name) && !isOccasional && IsAbsent(follower) && !(_node.Now - follower.InShardAt < AbsenceTime))
            {
                // Stop sending heartbeats. Keep the entry if the node may have a copy, so that later writes still raise its floor.
                if (follower.InShardAt is null)
                {
                    _followers.Remove(name);
                }
            }
            else if (follower.Sending.IsCompleted && (!isOccasional || NeedsOccasionalHeartbeat(name, follower, ballot)))
            {
                follower.Sending.GetAwaiter().GetResult();
                follower.Sending = SendAsync(name, follower, request);
            }
        }
    }

    /// <summary>Returns floors for the primary and for all replicas if the primary's files lack writes.</summary>
    /// <remarks>The primary can't record that on its own volume, and only a replica can keep those writes through a restart.</remarks>
    public IEnumerable<KeyValuePair<string, Position>> FindDiskErrorFloors(Term term) =>
        shard.Server is { HasDiskError: true } ? [new(_node.Name, shard.Copy.Position), new(Ballot.AnyNode, term.LastWrite)] : [];

    /// <summary>Returns the floors for the replicas that have been missing writes for a while, including inherited ones.</summary>
    public IEnumerable<KeyValuePair<string, Position>> FindFloors(Term term)
    {
        if (GetCommonFloor(term) is var common && common > shard.Ballots[term.Shard].GetFloor(Ballot.AnyNode)
            && _node.Now >= (_commonFloorDue ??= _node.Now + MissedWritesGrace))
        {
            yield return new(Ballot.AnyNode, common);
        }

        var hasUnknownLink = shard.Server?.ConnectedReplicas > _followers.Values.Count(IsLinked);
        foreach (var name in Holders.ToList())
        {
            var follower = Get(name);

            // Raise the floor sooner if the replica may have reconnected. It could catch up to its current floor and disconnect again
            // between two heartbeats, and would then be eligible for promotion while it misses new writes.
            if ((hasUnknownLink || !IsAbsent(follower)) && follower.NextFloor > _node.Now + MissedWritesGrace)
            {
                follower.NextFloor = _node.Now + MissedWritesGrace;
            }

            if (IsLinked(follower))
            {
                (follower.Received, follower.NextFloor, follower.InShardAt) = (follower.Status!.Copy!.Position, null, _node.Now);
            }
            else if (term.LastWrite > follower.Received && term.LastWrite != term.Start
                && _node.Now >= (follower.NextFloor ??= _node.Now + MissedWritesGrace))
            {
                (follower.Received, follower.NextFloor) = (term.LastWrite, _node.Now + FloorInterval);
                follower.InShardAt = _node.Now - follower.InShardAt < NonmemberFloorTime ? follower.InShardAt : null;
                yield return new(name, term.LastWrite);
            }
        }
    }

    /// <summary>Returns the data nodes that don't respond.</summary>
    public IReadOnlyList<string> FindAbsent() =>
    [
        .. shard.Rules.Members.Where(name => name != _node.Name && Get(name) is var follower
            && (IsAbsent(follower) || (follower.RepliedAt is null && shard.Ballots.Absent.Contains(name)))),
    ];

    /// <summary>Returns the voters that get heartbeats. New ones are included once a quorum of the others has replied.</summary>
    /// <remarks>Otherwise, the voters that a resize adds could renew the lease of a partitioned primary that has been replaced.</remarks>
    private IReadOnlyList<string> AdmitVoters()
    {
        var (voters, known) = (shard.Rules.Voters, shard.Rules.Voters.Where(_followers.ContainsKey).ToList());
        _votersAddedAt = known.Count == 0 || known.Count == voters.Count ? null : _votersAddedAt ?? _node.Now;
        bool HasConfirmed(string name) => name == _node.Name || _followers.GetValueOrDefault(name)?.ConfirmedAt >= _votersAddedAt;
        var isConfirmed = shard.Rules.Members.All(HasConfirmed) || known.Count(HasConfirmed) * 2 > known.Count;
        return _votersAddedAt is null || isConfirmed ? voters : known;
    }

    private bool NeedsOccasionalHeartbeat(string name, Follower follower, Ballot ballot) =>
        follower.Saved?.Includes(ballot) != true
        || (_node.Now - follower.ConfirmedAt >= KeepAliveInterval && shard.Rules.Voters.Contains(name));

    private Follower Get(string name) => _followers.GetValueOrDefault(name) ?? (_followers[name] = new(_node.Now));

    private bool IsAbsent(Follower follower) => _node.Now - (follower.RepliedAt ?? follower.AddedAt) > AbsenceTime;

    private bool IsLinked(Follower follower) => follower.Status is { Copy: { IsLinked: true } copy } && copy.Source == _node.Name
        && _node.Now - follower.RepliedAt < 2 * shard.Voter.HeartbeatInterval;

    private async Task SendAsync(string name, Follower follower, Request request)
    {
        // Use the short default timeout for a node that hasn't confirmed a ballot yet, so that the next attempt starts soon. If the ballot
        // has changed since the last attempt, use the longer timeout, because the node must write it to disk before it replies.
        var isProbe = follower.Saved is null && follower.Sent?.Includes(request.Ballot!) != false;
        var sentAt = _node.Now;
        follower.Sent = request.Ballot;
        if (await _node.Peers.AskAsync(name, request, isProbe ? null : Shard.SaveTimeout) is not { Vote: { } vote } status)
        {
            return;
        }

        var isNews = !vote.IsAccepted || !(sentAt - follower.ConfirmedAt < shard.Voter.Lease)
            || vote.Selected != follower.Status?.Vote!.Selected || vote.IsAnnounced != follower.Status?.Vote!.IsAnnounced;
        (follower.Status, follower.RepliedAt) = (status, _node.Now);
        if (vote.IsAccepted)
        {
            (follower.ConfirmedAt, follower.Saved) = (sentAt, vote.IsUnsaved ? null : request.Ballot);
        }
        else
        {
            RivalEpoch = Math.Max(RivalEpoch, vote.Ballot.Epoch);
        }

        if (isNews)
        {
            _node.Changed.Raise();
        }
    }

    private sealed class Follower(TimeSpan addedAt)
    {
        public TimeSpan AddedAt => addedAt;

        public Task Sending { get; set; } = Task.CompletedTask;

        public NodeStatus? Status { get; set; }

        public TimeSpan? RepliedAt { get; set; }

        /// <summary>Gets or sets the time at which the last heartbeat that the node accepted was sent.</summary>
        public TimeSpan? ConfirmedAt { get; set; }

        /// <summary>Gets or sets the ballot that was last sent to the node, whether or not it replied.</summary>
        public Ballot? Sent { get; set; }

        /// <summary>Gets or sets the ballot that the node is known to have saved.</summary>
        public Ballot? Saved { get; set; }

        /// <summary>Gets or sets the position that a replica has reported, or that its floor already covers.</summary>
        public Position Received { get; set; }

        public TimeSpan? NextFloor { get; set; }

        /// <summary>Gets or sets when the node was last a member, replicated from this node, or sent it a survey, or null.</summary>
        public TimeSpan? InShardAt { get; set; }
    }
}
