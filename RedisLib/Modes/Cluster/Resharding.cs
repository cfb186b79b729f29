using RedisLib.Administration;
using RedisLib.Connections;

namespace RedisLib.Modes.Cluster;

/// <summary>Carries out the steps of a <see cref="ReshardPlan"/> until none remain, or rolls them back.</summary>
internal sealed class Resharding
{
    /// <summary>The delay before the nodes are queried again. Gossip and failed steps are retried at this rate.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(20);

    /// <summary>The delay after a step has failed. It gives a node time to finish its cleanup or to be marked as failed.</summary>
    private static readonly TimeSpan FailureDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>The time for a node to free buffers and keys before it can evict again. Redis frees an idle buffer after 2 s.</summary>
    private static readonly TimeSpan FreeingTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The time without progress after which a rollback can be canceled. It allows for a failover.</summary>
    private static readonly TimeSpan StuckTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The time without progress after which resharding fails. The slowest step is the synchronization of a replica.</summary>
    private static readonly TimeSpan ProgressTimeout = TimeSpan.FromSeconds(60);

    private readonly IReshardNodes _nodes;
    private readonly TemporarySettings _settings;
    private readonly TopologySpecification _specification;
    private readonly IReadOnlyCollection<RedisEndpoint> _leaving;
    private readonly FunctionLibraries _libraries;
    private readonly MovePlanner _planner;
    private readonly SlotMover _mover;
    private readonly ReshardHistory _history = new();
    private List<ClusterNodeReport> _up = [];
    private string _step = string.Empty;
    private bool _isVerified;
    private bool _isRollingBack;
    private int _moved;
    private int _total;

    /// <summary>Initializes a new instance.</summary>
    /// <param name="nodes">The connections to the nodes.</param>
    /// <param name="settings">Changes and restores the settings of the nodes.</param>
    /// <param name="specification">All data nodes, and the desired number of masters.</param>
    /// <param name="leaving">The data nodes that must end up without slots.</param>
    /// <exception cref="RedisAdministrationException">Too few nodes would remain.</exception>
    public Resharding(
        IReshardNodes nodes, TemporarySettings settings, TopologySpecification specification, IReadOnlyCollection<RedisEndpoint> leaving)
    {
        var staying = specification.DataNodes.Count(node => !leaving.Contains(node.Endpoint));
        if (specification.Masters < 1 || specification.Masters > staying)
        {
            throw new RedisAdministrationException($"The {staying} remaining nodes can't form {specification.Masters} shards.");
        }

        (_nodes, _settings, _specification, _leaving) = (nodes, settings, specification, leaving);
        _libraries = new(nodes);
        _planner = new(nodes, settings, _libraries);
        _mover = new(nodes, settings, _libraries, specification)
        {
            Moved = slots =>
            {
                Interlocked.Add(ref _moved, slots);
                Report(_step);
            },
        };
    }

    public IProgress<ReshardProgress>? Progress { get; init; }

    private bool HasOpenSlots => _up.Exists(node => node.Myself is { MasterId: null, OpenSlots.Count: > 0 });

    /// <summary>Throws if the slots can't move. It changes nothing.</summary>
    public async Task ValidateAsync(CancellationToken cancellationToken) =>
        await ValidateAsync(await ReadAsync(waitForSlowNodes: true, cancellationToken).ConfigureAwait(false)).ConfigureAwait(false);

    /// <summary>Moves slots until the masters have equal shares, and the leaving nodes have none.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => RunAsync(onlyClosesSlots: false, cancellationToken);

    /// <summary>Finishes the moves of the slots that are open, and starts no others.</summary>
    public Task CloseOpenSlotsAsync(CancellationToken cancellationToken) => RunAsync(onlyClosesSlots: true, cancellationToken);

    private async Task RunAsync(bool onlyClosesSlots, CancellationToken cancellationToken)
    {
        var isComplete = false;
        RedisEndpoint[] heldBefore = [.. _settings.GetChanged(TemporarySettings.EvictionPolicy)];
        try
        {
            if (onlyClosesSlots)
            {
                await RunStepsAsync(plan => plan.NextBack([]), cancellationToken).ConfigureAwait(false);
                return;
            }

            await PrepareAsync(cancellationToken).ConfigureAwait(false);
            await RunStepsAsync(plan => plan.Next() ?? VerifyOnce(plan), cancellationToken).ConfigureAwait(false);
            isComplete = true;
            foreach (var node in _leaving)
            {
                _settings.Keep(node, TemporarySettings.ReplicaMigration);
            }
        }
        catch (RedisAdministrationException failure) when (failure.IsPermanent)
        {
            var outcome = await RollBackAsync(cancellationToken).ConfigureAwait(false);
            throw ReshardCommands.Stop($"{failure.Message.TrimEnd('.')}. {outcome}", failure);
        }
        catch (OperationCanceledException) when (_history.HasStartedMoving)
        {
            await ReadAsync(waitForSlowNodes: false, CancellationToken.None).ConfigureAwait(false);
            if (await FindOverfilledAsync().ConfigureAwait(false) is { } full)
            {
                _history.Warn($"{full.Endpoint} ran out of memory. {await RollBackAsync(cancellationToken).ConfigureAwait(false)}");
            }

            throw;
        }
        finally
        {
            await FinishAsync(isComplete, heldBefore).ConfigureAwait(false);
        }
    }

    private void Report(string step) =>
        Progress?.Report(new(_step = step, Math.Min(_moved, _total), _total) { Warnings = _history.Warnings });

    private Deadline NewDeadline() => new(_nodes.Time, ProgressTimeout);

    private ReshardStep.Verify? VerifyOnce(ReshardPlan plan) => _isVerified ? null : new(plan.Masters);

    private async Task<ReshardPlan> ReadAsync(bool waitForSlowNodes, CancellationToken cancellationToken)
    {
        var reports = await _nodes.ReadAsync(waitForSlowNodes, cancellationToken).ConfigureAwait(false);
        _up = [.. reports.Where(report => report.Error is null)];
        _history.Observe(_up);
        return new(_specification, reports, _leaving);
    }

    private Task ValidateAsync(ReshardPlan plan) =>
        HasOpenSlots ? Task.CompletedTask
        : plan.Masters.Count < _specification.Masters ? _libraries.ThrowIfConflictingAsync(plan.Masters)
        : _planner.PlanAsync(plan.Moves, _up, NodeUsage.PlannedPercent);

    /// <summary>Cancels the atomic migrations of an interrupted run, and keeps leaving nodes from copying another shard's data.</summary>
    private async Task PrepareAsync(CancellationToken cancellationToken)
    {
        var plan = await ReadAsync(waitForSlowNodes: true, cancellationToken).ConfigureAwait(false);
        _history.Observe(await NodeUsage.TryReadAsync(_nodes, _up.Select(node => node.Endpoint)).ConfigureAwait(false));
        foreach (var node in _up)
        {
            await AtomicMigration.CancelAllAsync(_nodes, node).ConfigureAwait(false);
        }

        // Every move is checked before it starts. Check now as well if other changes come first.
        await TryAsync(() => plan.Next() is ReshardStep.Run or ReshardStep.Detach ? ValidateAsync(plan) : Task.CompletedTask)
            .ConfigureAwait(false);

        // By default, a master that loses its last slot becomes a replica. A node that doesn't accept this setting only wastes a copy.
        foreach (var node in _up.Where(node => _leaving.Contains(node.Endpoint)))
        {
            await TryAsync(() => _settings.SetAsync(node.Endpoint, TemporarySettings.ReplicaMigration, "no")).ConfigureAwait(false);
        }
    }

    /// <summary>Runs steps until there is none. Slots that a target has no room for return first.</summary>
    private async Task RunStepsAsync(Func<ReshardPlan, ReshardStep?> next, CancellationToken cancellationToken)
    {
        var (deadline, movedBefore, lastError) = (NewDeadline(), _moved, (string?)null);

        // A target that is too full would evict keys, so moving slots back can be canceled only if it's stuck.
        CancellationToken GetToken() =>
            (_isRollingBack || _history.HasSlotsToReturn) && ProgressTimeout - deadline.Remaining < StuckTimeout
                ? CancellationToken.None
                : cancellationToken;
        while (true)
        {
            var plan = await ReadAsync(waitForSlowNodes: false, GetToken()).ConfigureAwait(false);
            var step = _history.HasSlotsToReturn ? plan.NextBack(_history.GetMovesBack(_up, includesAll: false)) : null;
            if (step is null && _history.HasSlotsToReturn)
            {
                _history.ClearSlotsToReturn();
                await _settings.RestoreAsync(setting => setting.Name == TemporarySettings.MaxMemory).ConfigureAwait(false);
            }

            step ??= next(plan);
            if (step is null)
            {
                return;
            }

            Report(step.Description);
            var error = await TryAsync(() => RunAsync(step, GetToken())).ConfigureAwait(false);
            lastError = error ?? lastError;
            if (_moved > movedBefore || (step is ReshardStep.FailOver && error is null))
            {
                (deadline, movedBefore, lastError) = (NewDeadline(), _moved, null);
            }
            else if (deadline.HasPassed)
            {
                throw new RedisAdministrationException(
                    $"Resharding made no progress for {ProgressTimeout.TotalSeconds:F0} s: "
                    + (step is ReshardStep.Wait ? step.Description : lastError ?? step.Description));
            }

            await _nodes.DelayAsync(error is null ? RetryDelay : FailureDelay, GetToken()).ConfigureAwait(false);
        }
    }

    /// <summary>Moves the slots back to where they were, and returns a sentence that describes the result.</summary>
    private async Task<string> RollBackAsync(CancellationToken cancellationToken)
    {
        if (!_history.HasStartedMoving)
        {
            return HasOpenSlots ? "A slot stays open, and its keys remain available." : "No slots were moved.";
        }

        string? error = null;
        (_moved, _total, _isRollingBack) = (0, 0, true);

        // If moving back fails too, a second pass closes the slots that it left open.
        foreach (var movesBack in (bool[])[true, false])
        {
            try
            {
                await RunStepsAsync(
                    plan => plan.NextBack(movesBack ? _history.GetMovesBack(_up, includesAll: true) : []), cancellationToken)
                    .ConfigureAwait(false);
                break;
            }
            catch (RedisAdministrationException failure)
            {
                error = failure.Message;
            }
        }

        var displaced = _history.CountDisplaced(_up);
        return displaced == 0 && !HasOpenSlots && error is null
            ? "The resize was rolled back."
            : $"The rollback is incomplete, with {displaced} slots on their new shards{(HasOpenSlots ? " and a slot open" : null)}: "
                + (error ?? "their old primary has become a replica.");
    }

    /// <summary>Restores the settings, and reports the failovers and evictions that happened.</summary>
    /// <param name="isComplete">Whether the resize succeeded.</param>
    /// <param name="heldBefore">The nodes on which an earlier resize had to leave eviction turned off.</param>
    private async Task FinishAsync(bool isComplete, RedisEndpoint[] heldBefore)
    {
        await _settings.RestoreAsync(setting => setting.Name != TemporarySettings.EvictionPolicy).ConfigureAwait(false);
        var deadline = new Deadline(_nodes.Time, FreeingTimeout);
        List<RedisEndpoint> full;
        do
        {
            var usages = await NodeUsage.TryReadAsync(_nodes, _settings.GetChanged(TemporarySettings.EvictionPolicy)).ConfigureAwait(false);
            full = [.. usages.Where(node => node.Used > node.Limit).Select(node => node.Endpoint)];
            await _nodes.DelayAsync(full.Count > 0 ? FailureDelay : TimeSpan.Zero, CancellationToken.None).ConfigureAwait(false);
        }
        while (full.Count > 0 && !deadline.HasPassed);

        // If an unfinished resize has left a node with more keys than it has room for, the node must not evict them.
        await ReadAsync(waitForSlowNodes: false, CancellationToken.None).ConfigureAwait(false);
        var isHalfDone = !isComplete && (HasOpenSlots || _history.CountDisplaced(_up) > 0);
        await _settings.RestoreAsync(setting => setting.Name == TemporarySettings.EvictionPolicy
            && !((isHalfDone || heldBefore.Contains(setting.Node)) && full.Contains(setting.Node))).ConfigureAwait(false);
        _history.Observe(await NodeUsage.TryReadAsync(_nodes, _up.Select(node => node.Endpoint)).ConfigureAwait(false));
        foreach (var warning in _settings.DescribeChanged())
        {
            _history.Warn(warning);
        }

        Report(_step);
    }

    /// <summary>Runs an action and returns its error, or null on success. A permanent error is thrown instead.</summary>
    private async Task<string?> TryAsync(Func<Task> action)
    {
        try
        {
            await action().ConfigureAwait(false);
            return null;
        }
        catch (RedisException failure) when (failure is not RedisAdministrationException { IsPermanent: true })
        {
            Report(failure.Message);
            return failure.Message;
        }
    }

    private Task RunAsync(ReshardStep step, CancellationToken cancellationToken)
    {
        _history.PlannedMaster = (step as ReshardStep.FailOver)?.Replica ?? _history.PlannedMaster;
        return step switch
        {
            ReshardStep.Run run => Task.WhenAll(run.Commands.Select(command => _nodes.RunAsync(command, cancellationToken))),

            // The reset deletes a replica's keys. It fails if the node has been promoted meanwhile.
            ReshardStep.Detach detach => _nodes.RunAsync(ClusterStep.Create(detach.Replica, "RESET", "SOFT"), cancellationToken),
            ReshardStep.CloseSlots open => CloseSlotsAsync(open.Slots, cancellationToken),
            ReshardStep.Move move => MoveAsync(move.Moves, cancellationToken),
            ReshardStep.MoveBack back => MoveAsync(back.Moves, NodeUsage.RollbackPercent, cancellationToken),
            ReshardStep.Verify verify => VerifyAsync(verify.Masters),
            ReshardStep.FailOver failover => _nodes.FailOverAsync(failover.Replica, cancellationToken),
            _ => Task.CompletedTask,
        };
    }

    private async Task MoveAsync(IReadOnlyList<SlotMove> moves, CancellationToken cancellationToken)
    {
        var isFirst = !_history.HasStartedMoving;
        await _planner.ThrowIfReadOnlyAsync(moves, _up, isFirst).ConfigureAwait(false);
        moves = await _planner.PlanAsync(moves, _up, isFirst ? NodeUsage.PlannedPercent : NodeUsage.MovingPercent).ConfigureAwait(false);
        _history.AddMoves(moves);
        if (isFirst && moves.Any(move => move.IsRepacked && !_leaving.Contains(move.Source.Endpoint)))
        {
            _history.Warn("An even share of the data didn't fit, so the smallest slots were chosen. Some shards may keep all their keys.");
        }

        await MoveAsync(moves, NodeUsage.MovingPercent, cancellationToken).ConfigureAwait(false);
    }

    private Task MoveAsync(IReadOnlyList<SlotMove> moves, int percent, CancellationToken cancellationToken)
    {
        _total = _moved + moves.Sum(move => move.Slots.Count);
        return _mover.MoveAsync(moves, _up, percent, cancellationToken);
    }

    /// <summary>Returns a node that is above its memory limit and whose shard has received slots, or null if there is none.</summary>
    private async Task<NodeUsage?> FindOverfilledAsync()
    {
        var targets = _history.GetReceivers(_up).Select(master => master.Myself!.Id).ToList();
        var shards = _up.Where(node => targets.Contains(node.Myself!.MasterId ?? node.Myself.Id)).Select(node => node.Endpoint);
        return (await NodeUsage.TryReadAsync(_nodes, shards).ConfigureAwait(false)).Find(node => node.IsOverfilled);
    }

    private async Task VerifyAsync(IReadOnlyList<ClusterNodeReport> masters)
    {
        // An atomic migration ignores the memory limit, and the data may have grown since the last check.
        if (await FindOverfilledAsync().ConfigureAwait(false) is { } full)
        {
            throw ReshardCommands.Stop(full.DescribeShortage(0, 0, NodeUsage.RollbackPercent));
        }

        // Copy the libraries that were loaded while slots moved, and those of leaving masters that had no slots to move.
        foreach (var source in _up.Where(node => node.Myself!.MasterId is null))
        {
            var isLeaving = _leaving.Contains(source.Endpoint);
            foreach (var target in masters.Where(target => isLeaving || _history.Pairs.Contains((source.Endpoint, target.Endpoint))))
            {
                await _libraries.ThrowIfConflictingAsync(isLeaving ? [source, target] : []).ConfigureAwait(false);
                await _libraries.CopyAsync(source, target).ConfigureAwait(false);
            }
        }

        _isVerified = true;
    }

    private async Task CloseSlotsAsync(IReadOnlyList<int> slots, CancellationToken cancellationToken)
    {
        HashSet<(RedisEndpoint Node, int Slot)> withKeys = [];
        foreach (var master in _up.Where(node => node.Myself!.MasterId is null))
        {
            var counts = await SlotContents.CountAsync(_nodes, master, slots).ConfigureAwait(false);
            withKeys.UnionWith(slots.Where((_, index) => counts[index] > 0).Select(slot => (master.Endpoint, slot)));
        }

        var steps = slots.Select(slot => OpenSlotPlan.Next(slot, _up, node => withKeys.Contains((node.Endpoint, slot)))).ToList();
        foreach (var moves in steps.OfType<ReshardStep.Move>().Select(step => step.Moves[0])
            .GroupBy(move => (move.Source.Endpoint, move.Target.Endpoint)))
        {
            var move = moves.First() with { Slots = [.. moves.SelectMany(one => one.Slots)] };
            await _mover.CloseAsync(move, _up, slot => _history.AddSlotToReturn(slot, move.Source)).ConfigureAwait(false);
        }

        await Task.WhenAll(steps.OfType<ReshardStep.Run>().Select(step => RunAsync(step, cancellationToken))).ConfigureAwait(false);
        if (steps.Find(step => step is ReshardStep.Wait) is { } wait)
        {
            throw new RedisAdministrationException(wait.Description);
        }
    }
}
