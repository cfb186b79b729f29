using RedisLib.Administration;

namespace RedisLib.Modes.Cluster;

/// <summary>Carries out slot moves with the best method that the servers support.</summary>
internal sealed class SlotMover
{
    /// <summary>
    /// The number of consecutive failed atomic migrations after which keys are moved with <c>MIGRATE</c> instead. An atomic migration can
    /// fail repeatedly if its slots are written faster than the target catches up.
    /// </summary>
    private const int MaxAtomicFailures = 3;

    /// <summary>The commands that discard the contents of an append-only file, in order of preference.</summary>
    private static readonly string[] ClearCommands = ["FLUSHALL", "FLUSHDB", "BGREWRITEAOF"];

    private readonly IReshardNodes _nodes;
    private readonly TemporarySettings _settings;
    private readonly FunctionLibraries _libraries;
    private readonly LargeKeys _largeKeys;
    private readonly KeyMigration _keys;
    private int _atomicFailures;

    public SlotMover(IReshardNodes nodes, TemporarySettings settings, FunctionLibraries libraries, TopologySpecification cluster)
    {
        (_nodes, _settings, _libraries) = (nodes, settings, libraries);
        _largeKeys = new(nodes, settings, [.. cluster.DataNodes.Select(node => node.Endpoint)]);
        _keys = new(nodes, settings, _largeKeys, cluster.Password);
    }

    /// <summary>Receives the number of slots each time that some have moved.</summary>
    public required Action<int> Moved { get; init; }

    /// <summary>Runs the moves that can run in parallel and skips the others. The caller must repeat until none remain.</summary>
    /// <param name="moves">The moves.</param>
    /// <param name="up">The nodes that are up.</param>
    /// <param name="percent">The share of each target's memory limit that its data can fill.</param>
    /// <param name="cancellationToken">A token to stop moving slots.</param>
    public async Task MoveAsync(
        IReadOnlyList<SlotMove> moves, IReadOnlyList<ClusterNodeReport> up, int percent, CancellationToken cancellationToken)
    {
        TargetMemory GetMemory(SlotMove move) => new(_nodes, move.Target, up, percent);
        foreach (var move in moves.DistinctBy(move => move.Target.Endpoint))
        {
            await (move.Target.SlotCount == 0 ? ClearLogAsync(move.Target) : Task.CompletedTask).ConfigureAwait(false);
            await GetMemory(move).PreventEvictionAsync(_settings).ConfigureAwait(false);
        }

        foreach (var move in moves)
        {
            await _libraries.CopyAsync(move.Source, move.Target).ConfigureAwait(false);
        }

        var atomic = await Task.WhenAll(moves.Select(move => AtomicMigration.TryCreateAsync(_nodes, move))).ConfigureAwait(false);
        if (_atomicFailures >= MaxAtomicFailures || Array.Exists(atomic, migration => migration is null))
        {
            // A target that is short of memory has one source at a time, so that two batches can't count on the same free memory.
            await MoveKeysAsync(
                [.. moves.DistinctBy(move => (move.Target.Endpoint, move.IsTight ? default : move.Source.Endpoint))],
                GetMemory,
                cancellationToken).ConfigureAwait(false);
            return;
        }

        // A node takes part in only one atomic migration at a time.
        HashSet<RedisEndpoint> busy = [];
        List<Task> running = [];
        foreach (var (move, migration) in moves.Zip(atomic))
        {
            if (!busy.Contains(move.Source.Endpoint) && busy.Add(move.Target.Endpoint))
            {
                busy.Add(move.Source.Endpoint);
                running.Add(RunAsync(migration!, move, GetMemory(move), cancellationToken));
            }
        }

        await Task.WhenAll(running).ConfigureAwait(false);
    }

    /// <summary>Closes the slots that an interrupted move left open.</summary>
    /// <remarks>
    /// Redis can't reverse an open slot while clients use it. If the target has no room for the rest of a slot, its memory limit is
    /// therefore lifted, the move is finished, and the slot has to move back before the limit is restored.
    /// </remarks>
    /// <param name="move">The open slots.</param>
    /// <param name="up">The nodes that are up.</param>
    /// <param name="mustReturn">Receives each slot that has to move back to the source.</param>
    public async Task CloseAsync(SlotMove move, IReadOnlyList<ClusterNodeReport> up, Action<int> mustReturn)
    {
        await KeyMigration.ThrowIfUnsupportedAsync(_nodes, move).ConfigureAwait(false);
        var started = await _keys.CloseUnusedAsync(move).ConfigureAwait(false);
        if (started.Count == 0)
        {
            return;
        }

        var target = new TargetMemory(_nodes, move.Target, up, NodeUsage.MovingPercent);
        await target.PreventEvictionAsync(_settings).ConfigureAwait(false);
        await _libraries.CopyAsync(move.Source, move.Target).ConfigureAwait(false);
        try
        {
            foreach (var slot in started)
            {
                await FinishAsync(move with { Slots = [slot] }, target, up, mustReturn).ConfigureAwait(false);
            }
        }
        finally
        {
            await _largeKeys.RestoreAsync([move.Source.Endpoint, move.Target.Endpoint]).ConfigureAwait(false);
        }
    }

    private async Task FinishAsync(SlotMove move, TargetMemory target, IReadOnlyList<ClusterNodeReport> up, Action<int> mustReturn)
    {
        try
        {
            // While the limit is lifted for another slot, it's unknown whether this one fits.
            if (!_settings.GetChanged(TemporarySettings.MaxMemory).Contains(move.Target.Endpoint))
            {
                await _keys.MoveAnyAsync(move, target, Moved, CancellationToken.None).ConfigureAwait(false);
                return;
            }
        }
        catch (RedisAdministrationException failure) when (failure.IsPermanent)
        {
            if (!await _settings.CanChangeAsync(move.Target.Endpoint).ConfigureAwait(false))
            {
                throw;
            }
        }

        var source = new TargetMemory(_nodes, move.Source, up, NodeUsage.RollbackPercent);
        await source.ThrowIfTooLargeAsync(await SlotContents.ReadAsync(_nodes, move.Target, move.Slots, keptKeys: 0).ConfigureAwait(false))
            .ConfigureAwait(false);
        mustReturn(move.Slots[0]);
        await _settings.SetAsync(move.Source.Endpoint, TemporarySettings.ReplicaMigration, "no").ConfigureAwait(false);
        await source.LiftLimitAsync(_settings).ConfigureAwait(false);
        await target.LiftLimitAsync(_settings).ConfigureAwait(false);
        await _keys.MoveAnyAsync(move, target, Moved, CancellationToken.None).ConfigureAwait(false);
    }

    private async Task MoveKeysAsync(List<SlotMove> moves, Func<SlotMove, TargetMemory> getMemory, CancellationToken cancellationToken)
    {
        await Task.WhenAll(moves.Select(move => KeyMigration.ThrowIfUnsupportedAsync(_nodes, move))).ConfigureAwait(false);
        var large = await Task.WhenAll(moves.Select(move => _keys.MoveSmallAsync(move, getMemory(move), Moved, cancellationToken)))
            .ConfigureAwait(false);
        foreach (var (move, slots) in moves.Zip(large).Where(pair => pair.Second.Count > 0))
        {
            try
            {
                await _keys.MoveAnyAsync(move with { Slots = slots }, getMemory(move), Moved, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                await _largeKeys.RestoreAsync([move.Source.Endpoint, move.Target.Endpoint]).ConfigureAwait(false);
            }
        }
    }

    private async Task RunAsync(AtomicMigration migration, SlotMove move, TargetMemory memory, CancellationToken cancellationToken)
    {
        try
        {
            await migration.RunAsync(memory.ThrowIfFullAsync, cancellationToken).ConfigureAwait(false);
        }
        catch (RedisException failure) when (failure is not RedisAdministrationException { IsPermanent: true })
        {
            Interlocked.Increment(ref _atomicFailures);
            throw;
        }

        Volatile.Write(ref _atomicFailures, 0);
        Moved(move.Slots.Count);
    }

    /// <summary>
    /// Records in the append-only file of a new shard that it's empty. If the node was a replica before, the file still has the keys of its
    /// old shard, and a restart would bring them back.
    /// </summary>
    private async Task ClearLogAsync(ClusterNodeReport target)
    {
        foreach (var name in (await NodeUsage.ReadAsync(_nodes, target).ConfigureAwait(false)).Keys == 0 ? ClearCommands : [])
        {
            var command = RedisCommand.Create(name);
            var reply = (await _nodes.SendAsync(target.Endpoint, [command]).ConfigureAwait(false))[0];
            if (!reply.IsError)
            {
                return;
            }

            if (!reply.IsUnavailable())
            {
                throw ReshardCommands.Reject(target.Endpoint, command, reply);
            }
        }
    }
}
