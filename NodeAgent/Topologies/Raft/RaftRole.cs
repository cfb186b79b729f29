using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using RedisLib;
using RedisLib.Modes.Raft;

namespace NodeAgent.Topologies.Raft;

/// <summary>Runs a member of a Raft group. The servers elect their leader themselves, so the agents manage only the membership.</summary>
internal sealed class RaftRole : Role
{
    /// <summary>The number of polls that follow each other quickly while the node isn't ready. It covers a start or an election.</summary>
    private const int MaxQuickPolls = 100;

    private static readonly TimeSpan QuickInterval = TimeSpan.FromMilliseconds(200);

    private readonly Node _node;
    private readonly RaftGroup _group;
    private readonly RaftJoining _joining;
    private readonly RaftResizing _resizing;
    private RaftInfoReply? _info;
    private string? _problem = "the server is starting";
    private string? _primary;

    public RaftRole(Node node)
    {
        _node = node;
        _group = new(node);
        _joining = new(node, _group);
        _resizing = new(node, _group);
    }

    public override string? Problem => _problem;

    /// <summary>Gets a value indicating whether this node is the leader of a local Raft group.</summary>
    /// <remarks>The leader also applies resizes, because the first node might be stopped during a local resize.</remarks>
    public override bool AlsoResizes => _node.Settings.Local is not null && _info is { IsLeader: true };

    public override async Task RunAsync()
    {
        var step = Task.CompletedTask;
        var polls = 0;
        while (_node.IsActive)
        {
            await PollAsync();
            if (step.IsCompleted)
            {
                // Polling continues during a step, because joining can take minutes.
                await step;
                step = _problem is not null && _node.IsMember && _info is { State: "up" or "uninitialized" }
                    ? _joining.StepAsync(_info)
                    : step;
            }

            polls = _problem is null ? 0 : polls + 1;
            if (_node.IsActive)
            {
                await _node.Changed.WaitAsync(polls is > 0 and <= MaxQuickPolls ? QuickInterval : Node.IdleInterval);
            }
        }

        ReportPrimary(null);
        if (_node is { IsServerRunning: true, IsRemoved: false } && await LeaveAsync() is { IsSuccess: false } result)
        {
            _node.Host.Log($"stopping without transferring leadership: {result.Message}");
        }
    }

    public override async Task<NodeStatus> HandleAsync(Request request, NodeStatus status) =>
        await _group.HandleAsync(request) is { } result
            ? status with { Result = result }
            : status with { RaftInfo = await _group.ReadInfoAsync() };

    public override async Task<CommandResult> LeaveAsync() =>
        await _group.ReadInfoAsync() is { } text && RaftInfoReply.Parse(text) is not { IsLeader: true, Peers.Count: > 0 }
            ? new(true, "")
            : await _group.RunAsync(RedisCommand.Create("RAFT.TRANSFER_LEADER"), RaftGroup.ChangeTimeout);

    public override async Task<CommandResult> HandOverAsync(string? successor) =>
        successor is not null && await _group.ReadInfoAsync() is { } text && RaftInfoReply.Parse(text) is { IsLeader: true } info
            && _group.FindMember(info, successor) is { } member
            ? await _group.ChangeAsync(_node.Name, RequestKind.TransferLeadership, member.Id)
            : await LeaveAsync();

    public override Task<string?> ResizeAsync() => _resizing.ResizeAsync(_info);

    public override Task<string?> WithdrawAsync() => _resizing.WithdrawAsync();

    /// <summary>Returns a node that hasn't applied every entry that was committed before this check.</summary>
    public override async Task<string?> FindLaggingPeerAsync()
    {
        var committed = (await _group.SurveyAsync(_node.Servers)).Select(view => view.Info.CommitIndex).DefaultIfEmpty().Max();
        var current = (await _group.SurveyAsync(_node.Servers)).Where(view => !view.IsRepairing && view.Info.AppliedIndex >= committed);
        return _node.Servers.Except(current.Select(view => view.Name)).FirstOrDefault(name => name != _node.Name);
    }

    private static string? FindProblem(RaftInfoReply info) => info switch
    {
        { Error: { } error } => error,
        { State: "loading" } => "the server is loading its data",
        { IsVoting: false } => $"the node isn't a voter yet (state: {info.State})",
        { LeaderId: <= 0 } => "the node knows no leader; a majority of the group may be unreachable",
        _ => null,
    };

    private async Task PollAsync()
    {
        if (await _node.SendAsync(RaftInfoReply.Command) is not [var reply])
        {
            _info = null;
            return;
        }

        var info = _info = reply.IsError ? null : RaftInfoReply.Parse(reply.AsString());
        _node.HasLoaded |= info is { State: not "loading" };
        ReportPrimary(info is { IsLeader: true }
            ? _node.Name
            : _group.GetName(info?.Peers.FirstOrDefault(member => member.Id == info.LeaderId && member.IsConnected)));
        var problem = info is null ? reply.AsString() : FindProblem(info);
        if (problem != _problem)
        {
            _problem = problem;
            _node.Changed.Raise();
        }
    }

    private void ReportPrimary(string? primary)
    {
        if (primary != _primary)
        {
            _primary = primary;
            _node.Host.ReportPrimary(primary);
        }
    }
}
