using NodeAgent.Core;
using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Shards;
using NodeAgent.Topologies.Cluster.Observation;
using NodeAgent.Topologies.Cluster.Repair;
using NodeAgent.Topologies.Cluster.Resizing;
using RedisLib.Administration;
using RedisLib.Modes.Cluster;

namespace NodeAgent.Topologies.Cluster;

/// <summary>Runs a node of a Redis Cluster. It adds forming, repairs and resizing to the failover of the node's shard.</summary>
internal sealed class ClusterRole : ShardRole
{
    /// <summary>The interval at which a node that isn't ready looks for a new view, and a primary checks for open slots.</summary>
    private static readonly TimeSpan BusyInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The time for the first node to reply to a request to pause. Every handover takes this long if that node is down.</summary>
    private static readonly TimeSpan PauseTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>The time for which a removed node keeps redirecting clients. RedisLib refreshes its slot map every second.</summary>
    private static readonly TimeSpan RedirectTime = TimeSpan.FromSeconds(2);

    /// <summary>The maximum number of quick attempts to learn the node names of a local cluster.</summary>
    /// <remarks>The limit is high enough for all nodes to start.</remarks>
    private const int MaxQuickAttempts = 100;

    private readonly Node _node;
    private readonly ClusterRules _rules;
    private readonly ClusterReadiness _readiness;
    private readonly DetachedFiles _files;
    private readonly PeerRepair _peers;
    private readonly SlotRecovery _recovery;
    private readonly CoordinatorLoop _coordinator;

    public ClusterRole(Node node)
        : base(node, new ClusterRules(node))
    {
        (_node, _rules) = (node, (ClusterRules)Shard.Rules);
        (_readiness, _files, _peers, _recovery) = (new(node), new(node, Shard), new(node), new(node, ReadSurveyAsync));
        _coordinator = new(node, () => _rules.View, ReadSurveyAsync, RequestHandoverAsync);
        _rules.HasOutdatedFiles = _files.AreOutdated;
    }

    public override string? Problem => _recovery.Problem ?? base.Problem ?? _readiness.Problem;

    public override async Task<IReadOnlyList<string>> PrepareAsync()
    {
        await _files.PrepareAsync();
        return await base.PrepareAsync();
    }

    public override async Task RunAsync()
    {
        List<Task> loops =
        [
            base.RunAsync(),
            _coordinator.RunAsync(),
            FollowViewAsync(CheckOwnStateAsync, () => Problem is null ? Node.IdleInterval : BusyInterval),
            FollowViewAsync(RepairAsync, () => Node.IdleInterval),
            LearnNamesAsync(),
        ];

        // An exception in any loop has to end the agent at once.
        while (loops.Count > 0)
        {
            var ended = await Task.WhenAny(loops);
            await ended;
            loops.Remove(ended);
        }
    }

    /// <summary>Sets a damaged cluster file aside after the data. The node then joins the cluster like one that lost its volume.</summary>
    public override async Task<bool> ExitedAsync(ServerExit exit)
    {
        var file = ClusterServer.GetFileName(_node.ServerSettings);
        return await base.ExitedAsync(exit)
            && (!exit.Output.Contains(Persistence.DamagedClusterFileMessage, StringComparison.Ordinal)
                || await _node.Host.Files.MoveAsync(file, $"{DamagedFiles.DirectoryName}/{file}"));
    }

    public override async Task<NodeStatus> HandleAsync(Request request, NodeStatus status) => request switch
    {
        { Kind: RequestKind.HandOver, Command: [var successor] } => status with { Result = await HandOverAsync(successor) },
        { Kind: RequestKind.PauseResharding } => status with { Result = new(_coordinator.PauseMoves(), "") },
        { Kind: RequestKind.MoveFile } => status with { Result = await MoveFiles.HandleAsync(_node, request.Command) },
        { Kind: RequestKind.NodeIds } => status with { NodeIds = NodeIds.GetNames(_rules.View) },
        { Shape: not null } => await base.HandleAsync(request, status with { SlotMove = _coordinator.SlotMove }),
        _ => await base.HandleAsync(request, status),
    };

    public override Task<CommandResult> PromoteAsync() => _recovery.Problem is null ? base.PromoteAsync() : _recovery.PromoteAsync();

    public override Task<string?> ResizeAsync() => _coordinator.GetProgressAsync();

    public override async Task<string?> WithdrawAsync()
    {
        if (await Removal.IsForgottenAsync(_node) && await _node.WaitWhileActiveAsync(_node.DelayAsync(RedirectTime))
            && await Removal.IsForgottenAsync(_node))
        {
            return null;
        }

        return $"waiting for {_node.Servers.ElementAtOrDefault(0)} to remove this node from the cluster; its log shows the progress";
    }

    /// <summary>Waits until no slot is moving. A replica doesn't know which slots its master is moving.</summary>
    protected override async Task PrepareHandoverAsync()
    {
        var deadline = _node.Now + ReshardRun.StopTimeout;
        while (_node.IsServerRunning && _node.Now < deadline && (!await PauseMovesAsync() || await HasOpenSlotsAsync()))
        {
            await _node.DelayAsync(BusyInterval);
        }

        // Redis completes an import without the keys that a former primary rejects.
        await _node.SendAsync(AtomicMigration.CancelCommands);
    }

    private async Task<bool> PauseMovesAsync() =>
        _node.Settings.Shape is not null || _node.Servers is not [var first, ..]
        || (first == _node.Name
            ? _coordinator.PauseMoves()
            : await _node.Peers.AskAsync(first, _node.CreateRequest(RequestKind.PauseResharding), PauseTimeout)
                is not { Result.IsSuccess: false });

    private async Task<bool> HasOpenSlotsAsync() =>
        await _rules.RefreshAsync() && _rules.Myself is { MasterId: null, OpenSlots.Count: > 0 };

    private async Task<CommandResult> RequestHandoverAsync(string master, string successor)
    {
        var request = _node.CreateRequest(RequestKind.HandOver) with { Command = [successor] };
        return master == _node.Name
            ? await HandOverAsync(successor)
            : (await _node.Peers.AskAsync(master, request, Node.HandoverTimeout))?.Result ?? new(false, $"{master} didn't respond");
    }

    private Task<ClusterSurvey> ReadSurveyAsync() => ClusterSurvey.ReadAsync(_node, new(_node.Name, _node.Host.Address)
    {
        IsStopping = _node.IsStopping,
        Machine = _node.Host.Placement.Machine,
        Zone = _node.Host.Placement.Zone,
        Copy = Shard.Describe(),
    }, _rules.Ids);

    private async Task LearnNamesAsync()
    {
        for (var attempts = 0; _node.IsActive && _node.Settings.Local is not null;)
        {
            attempts = _rules.Myself is not null && _rules.Ids.IsComplete(_rules.View) ? 0 : attempts + 1;
            if (attempts > 0 && _rules.Myself is not null)
            {
                await _node.WaitWhileActiveAsync(_rules.Ids.LearnAsync(_rules.View));
            }

            await _node.Changed.WaitAsync(attempts is > 0 and <= MaxQuickAttempts ? BusyInterval : Node.IdleInterval);
        }
    }

    /// <summary>Runs a check at an interval, whenever the view has been refreshed since the last one.</summary>
    private async Task FollowViewAsync(Func<IReadOnlyList<ClusterNode>, ClusterNode, Task> check, Func<TimeSpan> getInterval)
    {
        IReadOnlyList<ClusterNode>? last = null;
        while (_node.IsActive)
        {
            if (_node.HasLoaded && _rules.Myself is { } myself && !ReferenceEquals(last, _rules.View))
            {
                await _node.WaitWhileActiveAsync(check(last = _rules.View, myself));
            }

            await _node.WaitWhileActiveAsync(_node.DelayAsync(last is null ? BusyInterval : getInterval()));
        }
    }

    private async Task CheckOwnStateAsync(IReadOnlyList<ClusterNode> view, ClusterNode myself)
    {
        await _files.CheckAsync(myself);
        await _readiness.CheckAsync(view, myself);
    }

    private async Task RepairAsync(IReadOnlyList<ClusterNode> view, ClusterNode myself)
    {
        await _peers.ConfigureReplicationAsync();
        await _peers.FollowMasterAsync(view, myself);

        // A node that is being removed would rejoin the cluster after the others have forgotten it.
        if (_node.IsMember || myself.Slots.Count > 0)
        {
            await _peers.MeetAsync(view);
        }

        if (_node.IsMember)
        {
            await _recovery.CheckAsync(view, myself);
        }
    }
}
