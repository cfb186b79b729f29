using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using RedisLib;

namespace NodeAgent.Core.Shards;

/// <summary>Runs a Redis data node, which alternates between being a standby and being its shard's primary.</summary>
internal class ShardRole : Role
{
    /// <summary>How long a stopping primary waits before it chooses a successor, in case that node is about to stop too.</summary>
    private static readonly TimeSpan SignalSkew = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan LoadingInterval = TimeSpan.FromMilliseconds(50);

    private readonly Node _node;
    private readonly Standby _standby;
    private Primary? _primary;
    private Task<string?>? _handover;
    private bool _hasDeparted;

    /// <summary>The server's state when it was asked to shut down. It doesn't reply to the polls after that.</summary>
    private ServerState? _finalState;

    public ShardRole(Node node, ShardRules rules)
    {
        _node = node;
        Shard = new(node, rules, () => new(node.Name, node.Host.Address) { IsStopping = node.IsStopping });
        _standby = new(Shard);
    }

    public override string? Problem => Shard.Problem;

    /// <inheritdoc/>
    /// <remarks>A replica reports its address only when it connects, and its link from the old address would take long to expire.</remarks>
    public override RedisCommand[] AnnouncementCommands =>
        [Shard.Rules.AnnouncementCommand, RedisCommand.Create("CLIENT", "KILL", "TYPE", "master")];

    protected Shard Shard { get; }

    public override async Task<IReadOnlyList<string>> PrepareAsync() =>
    [
        .. await Shard.Copy.RestoreAsync(Shard.Rules.FindEarlierCopy()),
        .. WriteGate.ClosedSettings,
        .. Shard.Rules.StartSettings,
        $"masteruser {Credentials.ReplicaUser}",
        "masterauth unknown",
    ];

    public override async Task RunAsync()
    {
        await LoadAsync();
        var promotion = _node.IsActive ? await _standby.RunAsync() : null;
        while (promotion is not null)
        {
            promotion = await LeadAsync(promotion) ?? (_node.IsActive ? await _standby.RunAsync() : null);
        }

        if (_node.IsServerRunning && _node.HasLoaded && !_node.IsRemoved)
        {
            // A primary that stepped down and hasn't been replaced still has the newest data, so it must raise the floors too.
            if (_primary is { } former && Shard.Copy.Source == _node.Name && !_hasDeparted)
            {
                await new Handover(Shard, former, _node.Now).DepartAsync();
            }

            await ReplicaStop.LingerAsync(Shard);
        }

        _finalState = Shard.Server;
    }

    public override async Task<bool> ExitedAsync(ServerExit exit)
    {
        var (server, wasLoading) = (Shard.Server ?? _finalState, Shard.State == CopyState.Loading);
        (Shard.State, Shard.Term, Shard.Problem) = (CopyState.Unfit, null, "the server has exited");

        // A server also exits with 0 if it fails to flush its AOF, or was told not to save a snapshot.
        var hasSaved = Shard.Persistence.Current == StorageFormat.Rdb
            ? Shard.Persistence.HasSnapshotSince(Shard.RepliedAt)
            : server is { HasDiskError: false };
        if (exit.Code == 0 && server is { IsLoading: false } && hasSaved)
        {
            await Shard.Copy.SaveCleanExitAsync(server);
        }

        // The replicas take over at once, instead of waiting for the detection time.
        if (Shard.Copy is { Shard: { } id } && Shard.Copy.Source == _node.Name && !_node.IsStopping)
        {
            var notice = _node.CreateRequest(RequestKind.Notice) with { Shard = id, Ballot = Ballot.Empty };
            await _node.Peers.AskAsync(Shard.Rules.Members, notice);
        }

        return wasLoading && Persistence.IsDamaged(exit) && await DamagedFiles.SetAsideAsync(Shard);
    }

    public override async Task<NodeStatus> HandleAsync(Request request, NodeStatus status)
    {
        if (request.Shard is null)
        {
            return status with { Copy = Shard.Describe() };
        }

        _node.Peers.SetReachable(request.Sender, isReachable: true);
        var isOwnShard = request.Shard == Shard.Copy.Shard || Shard.Rules.Members.Contains(request.Sender);

        // A heartbeat counts at once. After the poll, it would hide that its sender has exited in the meantime.
        var heartbeat = request.Kind == RequestKind.Heartbeat ? Shard.Voter.HandleAsync(request, canYield: false) : null;
        var isBehind = request is { Kind: RequestKind.Heartbeat, Term: { } term } && Shard.Copy.Hear(term, isHeartbeat: true);
        var needsPosition = isBehind || request.Kind is RequestKind.Status or RequestKind.Claim;
        if (needsPosition && Shard.Server is not null && _node.IsServerRunning)
        {
            await (isOwnShard ? Shard.PollAsync() : (Task)Shard.Rules.RefreshAsync());
        }

        if (request is { Kind: RequestKind.Notice, Term: null })
        {
            Shard.Copy.OnExit(request.Sender, 2 * Shard.Voter.HeartbeatInterval);
        }

        if (request is { Kind: RequestKind.Notice, Term.AwaitsSentinel: true } && Shard.State == CopyState.Standby)
        {
            Shard.SentinelDeadline = _node.Now + Handover.SentinelDelay;
        }

        if (isOwnShard && _primary is { IsOver: false } && request.Kind == RequestKind.Status)
        {
            _primary.Followers.OnSurvey(request.Sender);
        }

        // The claim of a forced promotion can arrive after a partition has healed, when this node has accepted more writes.
        var copy = Shard.Describe();
        Shard.MustYield |= isOwnShard && (request.IsChoice || (request.IsForced && copy.State == CopyState.Unresponsive));
        var canYield = !isOwnShard || copy.State is not (CopyState.Primary or CopyState.Candidate or CopyState.Unresponsive);
        var vote = Shard.Rules.Adjust(await (heartbeat ?? Shard.Voter.HandleAsync(request, canYield)), request.Sender);
        if (Shard.IsPromotedByHand || (isBehind && Shard.Copy.IsBehind))
        {
            _node.Changed.Raise();
        }

        return status with { Copy = copy, Vote = vote };
    }

    public override void OnDisconnected(string node)
    {
        Shard.Voter.OnDisconnected(node);
        Shard.Copy.OnExit(node, 2 * Shard.Voter.HeartbeatInterval);
        _primary?.Followers.OnDisconnected(node);
        _node.Changed.Raise();
    }

    public override void OnPasswordRevoked()
    {
        if (_primary is { IsOver: false } primary)
        {
            primary.Term = primary.Term with { Key = _node.Host.CreateId() };
            _node.Changed.Raise();
        }
    }

    public override Task<CommandResult> LeaveAsync() => HandOverAsync(successor: null);

    public override CommandResult Demote()
    {
        Shard.MustYield = true;
        _node.Changed.Raise();
        return new(true, "");
    }

    public override async Task<CommandResult> HandOverAsync(string? successor) =>
        _primary is not { IsOver: false } primary ? new(true, $"{_node.Name} isn't the primary")
        : await StartHandover(primary, successor) is { } name ? new(true, $"{name} is the primary now")
        : primary.IsOver ? new(false, $"{_node.Name} has stepped down, but no replica has taken over yet. Check the nodes' logs.")
        : new(false, $"{_node.Name} is still the primary, because no replica could take over");

    public override async Task<CommandResult> PromoteAsync()
    {
        if (_primary is { IsOver: false } primary)
        {
            return await primary.ForceRenewalAsync()
                ? new(true, $"{_node.Name} remains the primary. If another node was promoted too, the writes that only it has are lost.")
                : new(false, $"{_node.Name} wasn't promoted, because its server doesn't respond");
        }

        var request = _standby.PromotionRequest ??= new();
        _node.Changed.Raise();
        await _node.Changed.WaitAsync(request.Task, Node.HandoverTimeout);
        if (_standby.PromotionRequest == request)
        {
            _standby.PromotionRequest = null;
            return new(false, $"{_node.Name} wasn't promoted, because {Problem}");
        }

        return await request.Task;
    }

    /// <summary>Finishes any work that a successor couldn't continue.</summary>
    protected virtual Task PrepareHandoverAsync() => Task.CompletedTask;

    private async Task LoadAsync()
    {
        while (_node.IsActive)
        {
            var changed = _node.Changed.Next;
            if (await Shard.PollAsync() is { IsLoading: false } server)
            {
                _node.HasLoaded = true;
                if (await Shard.Persistence.ConvertAsync() && await Shard.Copy.SaveFormatAsync())
                {
                    Shard.Copy.RankUnknownData(server);
                    return;
                }
            }

            Shard.Problem = _node.HasLoaded ? "the server is converting its files" : "the server is loading its data";
            await _node.Changed.WaitAsync(changed, LoadingInterval);
        }
    }

    /// <summary>Runs one term. Returns a promotion if the term was superseded, and an operator then chose this node again.</summary>
    private async Task<Promotion?> LeadAsync(Promotion promotion)
    {
        var primary = _primary = new(Shard, promotion);
        (_handover, Shard.MustYield) = (null, false);
        var term = primary.RunAsync();
        var nextAttempt = _node.Now;
        while (_node.IsActive && !primary.IsOver && !term.IsCompleted)
        {
            var changed = _node.Changed.Next;
            var selected = primary.Followers.Statuses.Select(one => one.Vote!.Selected).FirstOrDefault(host => host is not null);
            if (_node.Now >= nextAttempt && (selected is not null || ShouldHandOver(primary)))
            {
                await Task.WhenAny(term, StartHandover(primary, selected));
                nextAttempt = _node.Now + Node.IdleInterval;
            }

            await _node.Changed.WaitAsync(Task.WhenAny(changed, term), Node.IdleInterval);
        }

        if (_node.IsServerRunning && !_node.IsActive && !term.IsFaulted)
        {
            await StopAsync(primary);
            await primary.EndAsync();
        }

        await term;
        return Shard.State == CopyState.Unfit ? await AwaitOperatorAsync(primary.Rival) : null;
    }

    private bool ShouldHandOver(Primary primary) => Shard.Server is { HasDiskError: true }
        || (Shard.Rules.HandsOverWhenSurplus && !_node.IsMember
            && _node.Servers.All(name => primary.Followers.Statuses.Any(one => one.Name == name && one.IsReady)));

    private Task<string?> StartHandover(Primary primary, string? successor) =>
        primary.Term.IsReadOnly ? Task.FromResult<string?>(null)
        : _handover is { IsCompleted: false } running ? running
        : _handover = HandOverAsync(primary, successor);

    private async Task<string?> HandOverAsync(Primary primary, string? successor)
    {
        var handover = new Handover(Shard, primary, _node.Now + Node.HandoverTimeout - Handover.DepartureTime);
        await PrepareHandoverAsync();
        return await handover.RunAsync(successor);
    }

    private async Task StopAsync(Primary primary)
    {
        var deadline = _node.Now + Node.HandoverTimeout;
        await _node.DelayAsync(SignalSkew);
        var successor = primary.IsOver && _handover is null ? null : await StartHandover(primary, successor: null);
        if (successor is null && Shard.Rules.Members.Count > 1)
        {
            _node.Host.Log("stopping without a successor. Only a replica that has all writes can replace this node.");
        }

        await new Handover(Shard, primary, deadline - Node.ReplyTimeout).DepartAsync();
        _hasDeparted = true;
    }

    /// <summary>Keeps the data of a replaced primary until an operator has chosen between the two.</summary>
    private async Task<Promotion?> AwaitOperatorAsync(string? rival)
    {
        Shard.Problem = $"{rival} was promoted while {_node.Name} was the primary. " + (_node.Settings.Local is null
            ? $"Run '{_node.Settings.GetPromoteCommand()}' on the one whose data you want to keep."
            : $"Run 'demote' on {_node.Name} to discard the writes that only it has.");
        _node.Host.Log(Shard.Problem);
        while (_node.IsActive)
        {
            var changed = _node.Changed.Next;
            if (_standby.PromotionRequest is { } request)
            {
                _standby.PromotionRequest = null;
                var (promotion, message) = await new Candidacy(Shard).ForceAsync(canReplaceRunning: true);
                request.SetResult(new(promotion is not null, message));
                return promotion;
            }

            if (await Shard.PollAsync(Shard.MustYield ? Shard.Rules.DemotionCommands : []) is { IsMaster: false })
            {
                await Shard.Copy.DiscardAsync();
                break;
            }

            await _node.Changed.WaitAsync(changed, Node.IdleInterval);
        }

        return null;
    }
}
