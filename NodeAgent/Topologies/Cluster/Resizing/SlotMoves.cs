using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using NodeAgent.Topologies.Cluster.Observation;
using RedisLib.Modes.Cluster;

namespace NodeAgent.Topologies.Cluster.Resizing;

/// <summary>Starts, pauses and resumes the slot moves of a resize. Only the first node uses it.</summary>
/// <param name="node">This node.</param>
/// <param name="handOver">Asks a master to hand its role to a replica.</param>
internal sealed class SlotMoves(Node node, Func<string, string, Task<CommandResult>> handOver)
{
    /// <summary>A file that version 0.7 kept during a move.</summary>
    private const string TimeoutFile = "resharding-timeout-v1";

    /// <summary>The time for which no move starts after a request to pause. The node that asked has begun its handover by then.</summary>
    private static readonly TimeSpan PauseTime = TimeSpan.FromSeconds(5);

    /// <summary>The interval between attempts of a blocked move. Each one can read the size of every key.</summary>
    private static readonly TimeSpan BlockedInterval = TimeSpan.FromSeconds(10);

    private readonly MoveFiles _files = new(node);
    private readonly UnownedSlots _unowned = new(node);
    private (TopologyShape Shape, TimeSpan Until, string Reason)? _block;
    private TimeSpan _pausedUntil;
    private bool _isLoaded;
    private ReshardRun? _run;
    private SlotMoveStatus? _status;
    private SlotMoveRequest? _completed;
    private bool _isHandingOver;

    public bool IsUnfinished { get; private set; }

    /// <inheritdoc cref="NodeStatus.SlotMove"/>
    public SlotMoveStatus? Status => _status is null || _run is null ? _status : _status with { Step = _run.Step };

    /// <summary>Gets a node that still has a temporary setting or whose copies of the files are needed, or null.</summary>
    public string? AwaitedNode =>
        !_isLoaded || !Settings.IsCopied ? _files.SecondNode : Settings.Settings is [var first, ..] ? first.Node : null;

    private bool HasMarker => node.Host.Files.Read(MoveFiles.Marker) is not null;

    private SettingsFile Settings => field ??= new(node, _files);

    private string? PauseReason => node.Now < _pausedUntil ? "pausing the slot move, because a primary is about to fail over" : null;

    /// <summary>Returns whether a move is unfinished, or a shape has a request that hasn't been completed.</summary>
    public bool IsPending(TopologyShape shape) => IsUnfinished || (shape.SlotMove is { } request && request != _completed);

    /// <summary>Stops the moves for a while, and returns whether none is running. A replica doesn't know its master's open slots.</summary>
    public bool Pause()
    {
        _pausedUntil = _isHandingOver ? _pausedUntil : node.Now + PauseTime;
        return _isHandingOver || _run is null;
    }

    /// <summary>Cleans up after an interrupted move. Returns what it did, or null if there was nothing that it could do.</summary>
    public async Task<string?> RecoverAsync(ClusterSurvey survey)
    {
        if (!_isLoaded)
        {
            _isLoaded = await _files.RestoreAsync();
            IsUnfinished = HasMarker;
            Settings.Load();
        }

        await Settings.RestoreAsync(survey, except: IsUnfinished ? TemporarySettings.EvictionPolicy : null);
        if (!IsUnfinished)
        {
            return null;
        }

        var assignment = await _unowned.AssignAsync(survey);
        return !survey.IsCovered || !HasOpenSlots(survey)
            ? assignment
            : await RunAsync(survey, shards: 1, (run, token) => run.CloseOpenSlotsAsync(token), () => null)
                ?? "finished an interrupted slot move";
    }

    /// <summary>Moves slots until a number of shards have equal shares. Returns why it didn't finish, or null if it did.</summary>
    /// <param name="survey">The nodes.</param>
    /// <param name="shape">The shape that the survey was made for. The move is canceled if it changes.</param>
    /// <param name="shards">The number of shards.</param>
    /// <param name="announce">Receives the description of a step that takes long.</param>
    public async Task<string?> MoveAsync(ClusterSurvey survey, TopologyShape shape, int shards, Action<string> announce)
    {
        string? GetInterruption() => node.Shape == shape ? PauseReason : "canceled a slot move, because the size has changed";
        if (!_isLoaded)
        {
            return $"waiting for {_files.SecondNode} to respond";
        }

        if (HasOpenSlots(survey) && shape.SlotMove is null)
        {
            return "a hash slot is open, but this resize didn't open it. Finish its move, or close it with CLUSTER SETSLOT.";
        }

        if ((GetInterruption() ?? await RunAsync(survey, shards, (run, token) => run.ValidateAsync(token), GetInterruption)
            ?? GetInterruption()) is { } obstacle)
        {
            return obstacle;
        }

        var isSaved = await _files.SaveAsync(MoveFiles.Marker, "");
        IsUnfinished = HasMarker;
        if (!isSaved)
        {
            return $"failed to create the file {MoveFiles.Marker}. {_files.Advice}";
        }

        announce($"distributing the hash slots over {shards} shards");
        if (await RunAsync(survey, shards, (run, token) => run.RunAsync(token), GetInterruption) is { } error)
        {
            return error;
        }

        _completed = shape.SlotMove;
        return await FinishAsync();
    }

    /// <summary>Records that no more slots have to move. Returns an error, or null on success.</summary>
    public async Task<string?> FinishAsync()
    {
        IsUnfinished = !await node.Host.Files.DeleteAsync(TimeoutFile) || !await _files.DeleteAsync(MoveFiles.Marker);
        return IsUnfinished ? $"failed to delete the file {MoveFiles.Marker}. {_files.Advice}" : null;
    }

    private static bool HasOpenSlots(ClusterSurvey survey) =>
        survey.Servers.Any(server => server.Myself is { MasterId: null, OpenSlots.Count: > 0 });

    private async Task<string?> RunAsync(
        ClusterSurvey survey, int shards, Func<Resharding, CancellationToken, Task> start, Func<string?> getInterruption)
    {
        if (_block is { } block && block.Shape == node.Shape && node.Now < block.Until)
        {
            return block.Reason;
        }

        var (run, shape) = (new ReshardRun(node, survey, Settings, replica => HandOverAsync(survey, replica)), node.Shape);
        (_run, _status) = (run, shape.SlotMove is { Id: var id } && id != _status?.Id ? new(id, []) : _status);
        var error = await run.RunAsync(shards, start, getInterruption);
        _run = null;
        _status = _status is null
            ? null
            : _status with { Warnings = [.. _status.Warnings.Union(run.Warnings)], Blocker = run.IsBlocked ? error : null };
        _block = run.IsBlocked ? (shape, node.Now + BlockedInterval, error!) : null;
        return error;
    }

    private async Task<string?> HandOverAsync(ClusterSurvey survey, ClusterNodeReport replica)
    {
        if (survey.FindById(replica.Myself!.MasterId)?.Name is not { } master || survey.FindById(replica.Myself.Id)?.Name is not { } name)
        {
            return $"{replica.Endpoint} is no longer a replica";
        }

        _isHandingOver = true;
        var result = await handOver(master, name);
        _isHandingOver = false;
        return result.IsSuccess ? null : result.Message;
    }
}
