using RedisLib.Resp;

namespace RedisLib.Modes.Cluster;

/// <summary>Moves batches of slots with multi-key <c>MIGRATE</c> commands, for servers that have no atomic slot migration.</summary>
internal sealed class KeyMigration(IReshardNodes nodes, TemporarySettings settings, LargeKeys largeKeys, string? password)
{
    /// <summary>The number of slots that are open at once. More would save round trips, but redirect more clients.</summary>
    private const int SlotsPerBatch = 32;

    /// <summary>The maximum number of keys per <c>MIGRATE</c>. With up to three million keys, most slots need one command.</summary>
    private const int KeysPerCommand = 250;

    /// <summary>The I/O timeout of <c>MIGRATE</c> for small keys. The source can't serve clients while it waits for the target.</summary>
    private static readonly TimeSpan TransferTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Throws if the nodes don't allow the commands of a move, or if the move would leave keys behind.</summary>
    public static async Task ThrowIfUnsupportedAsync(IReshardNodes nodes, SlotMove move)
    {
        // The arguments are empty or invalid, so these commands have no effect.
        var setSlot = RedisCommand.Create("CLUSTER", "SETSLOT", -1, "STABLE");
        var migrate = CreateMigrate(move.Target.Endpoint, [], default, []);
        (ClusterNodeReport Node, RedisCommand[] Commands)[] probes =
        [
            (move.Source, [setSlot, RedisCommand.Create("CLUSTER", "GETKEYSINSLOT", 0, 0), migrate]),
            (move.Target, [setSlot, RedisCommand.Create("SELECT", 0), RedisCommand.Create("RESTORE-ASKING", "", -1, "")]),
        ];
        foreach (var (node, commands) in probes)
        {
            var replies = await nodes.SendAsync(node.Endpoint, commands).ConfigureAwait(false);
            if (replies.Zip(commands).FirstOrDefault(pair => pair.First.IsUnavailable()) is (var error, { } command))
            {
                throw ReshardCommands.Reject(node.Endpoint, command, error);
            }
        }

        if ((await NodeUsage.ReadAsync(nodes, move.Source).ConfigureAwait(false)).UsesOtherDatabases)
        {
            throw ReshardCommands.Stop(
                $"{move.Source.Endpoint} has keys outside database 0, which only an atomic slot migration can move. "
                + "Check the node's log for the reason that it failed or isn't available.");
        }
    }

    /// <summary>Moves the slots that have no large key, and returns the others. Cancellation takes effect between batches.</summary>
    /// <param name="move">The slots to move.</param>
    /// <param name="memory">The memory of the target.</param>
    /// <param name="moved">Receives the number of slots in each completed batch.</param>
    /// <param name="cancellationToken">A token to stop before the next batch.</param>
    public async Task<List<int>> MoveSmallAsync(SlotMove move, TargetMemory memory, Action<int> moved, CancellationToken cancellationToken)
    {
        List<int> skipped = [];
        foreach (var batch in GetBatches(move))
        {
            cancellationToken.ThrowIfCancellationRequested();
            var large = await MoveBatchAsync(move with { Slots = batch }, memory, includesLarge: false).ConfigureAwait(false);
            skipped.AddRange(large);
            moved(batch.Length - large.Count);
        }

        return skipped;
    }

    /// <summary>
    /// Moves slots with keys of any size. No other move can run meanwhile, because it would time out while the nodes are blocked. The
    /// caller must call <see cref="LargeKeys.RestoreAsync"/> afterward.
    /// </summary>
    /// <inheritdoc cref="MoveSmallAsync" path="/param"/>
    public async Task MoveAnyAsync(SlotMove move, TargetMemory memory, Action<int> moved, CancellationToken cancellationToken)
    {
        foreach (var slot in move.Slots)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await MoveBatchAsync(move with { Slots = [slot] }, memory, includesLarge: true).ConfigureAwait(false);
            moved(1);
        }
    }

    /// <summary>Closes the open slots in which the target has no keys, so that they stay with the source. Returns the others.</summary>
    public async Task<List<int>> CloseUnusedAsync(SlotMove move)
    {
        // The target ignores gossip about these slots, so it may still assign them to a source that has since been replaced.
        await nodes.RunAsync(move.Target, SetSlots(move.Slots, "NODE", move.Source)).ConfigureAwait(false);
        var unused = await FindEmptyAsync(move.Target, move.Slots).ConfigureAwait(false);
        await nodes.RunAsync(move.Target, unused.Select(Close)).ConfigureAwait(false);

        // Count again, because a client may have created a key on the target just before the slot was closed.
        var closed = await FindEmptyAsync(move.Target, unused).ConfigureAwait(false);
        await nodes.RunAsync(move.Target, SetSlots(unused.Except(closed), "IMPORTING", move.Source)).ConfigureAwait(false);
        await nodes.RunAsync(move.Source, closed.Select(Close)).ConfigureAwait(false);
        return [.. move.Slots.Except(closed)];

        static RedisCommand Close(int slot) => RedisCommand.Create("CLUSTER", "SETSLOT", slot, "STABLE");
    }

    /// <summary>A master can fail over only if it owns a slot, so an empty target gets one slot before it receives many keys.</summary>
    private static IEnumerable<int[]> GetBatches(SlotMove move) => move.Target.SlotCount == 0
        ? move.Slots.Skip(1).Chunk(SlotsPerBatch).Prepend([move.Slots[0]])
        : move.Slots.Chunk(SlotsPerBatch);

    private static RedisCommand[] SetSlots(IEnumerable<int> slots, string state, ClusterNodeReport node) =>
        [.. slots.Select(slot => RedisCommand.Create("CLUSTER", "SETSLOT", slot, state, node.Myself!.Id))];

    /// <summary>
    /// Creates a <c>MIGRATE</c> command. If an interrupted move left a key on both nodes, the source's copy replaces the target's, because
    /// that is the copy that clients use.
    /// </summary>
    private static RedisCommand CreateMigrate(
        RedisEndpoint target, IEnumerable<SizedKey> keys, TimeSpan timeout, RedisArgument[] authentication) =>
        RedisCommand.Create("MIGRATE", [
            target.Host, target.Port, "", 0, (long)timeout.TotalMilliseconds, "REPLACE", .. authentication,
            "KEYS", .. keys.Select(key => (RedisArgument)key.Name),
        ]);

    private RedisArgument[] GetAuthentication() =>
        password is null ? [] : nodes.TransferUser is { } user ? ["AUTH2", user, password] : ["AUTH", password];

    private async Task<List<int>> FindEmptyAsync(ClusterNodeReport node, IReadOnlyList<int> slots) =>
        [.. slots.Zip(await SlotContents.CountAsync(nodes, node, slots).ConfigureAwait(false))
            .Where(slot => slot.Second == 0).Select(slot => slot.First)];

    /// <summary>Moves slots, and returns those that were skipped because of a large key. A slot is opened only if all of it fits.</summary>
    private async Task<List<int>> MoveBatchAsync(SlotMove move, TargetMemory memory, bool includesLarge)
    {
        var (source, target, remaining) = move;
        List<int> skipped = [];
        for (var isOpen = false; remaining.Count > 0; isOpen = true)
        {
            var slots = await SlotContents.ReadAsync(nodes, source, remaining).ConfigureAwait(false);
            skipped.AddRange(slots.Where(slot => !includesLarge && LargeKeys.AreIn(slot)).Select(slot => slot.Slot));
            slots.RemoveAll(slot => skipped.Contains(slot.Slot));
            remaining = [.. slots.Select(slot => slot.Slot)];
            await memory.ThrowIfTooLargeAsync(slots).ConfigureAwait(false);
            var timeout = slots.Exists(LargeKeys.AreIn)
                ? await largeKeys.PrepareAsync(target, slots).ConfigureAwait(false)
                : TransferTimeout;
            if (!isOpen)
            {
                await nodes.RunAsync(target, SetSlots(remaining, "IMPORTING", source)).ConfigureAwait(false);
                await nodes.RunAsync(source, SetSlots(remaining, "MIGRATING", target)).ConfigureAwait(false);
            }

            remaining = [.. remaining.Except(await MoveKeysAsync(move, slots, timeout).ConfigureAwait(false))];
        }

        return skipped;
    }

    /// <summary>Moves the listed keys. Assigns the slots that have no keys left to the target, and returns them.</summary>
    private async Task<List<int>> MoveKeysAsync(SlotMove move, List<SlotContents> slots, TimeSpan timeout)
    {
        var (source, target, _) = move;
        var emptied = await FindEmptyAsync(source, [.. slots.Where(slot => slot.Keys.Count == 0).Select(slot => slot.Slot)])
            .ConfigureAwait(false);
        try
        {
            // Send one MIGRATE at a time. If the target stalls, each queued command would block the source for the full timeout.
            foreach (var slot in slots)
            {
                foreach (var keys in slot.Keys.ChunkBySize(key => key.Bytes, LargeKeys.MinBytes, KeysPerCommand))
                {
                    if (await MigrateAsync(move, slot.Slot, keys, timeout).ConfigureAwait(false) == 0)
                    {
                        emptied.Add(slot.Slot);
                        break;
                    }
                }
            }
        }
        finally
        {
            // This is also needed after a failure. If the source's replica were promoted, it would serve these slots without their keys.
            await nodes.RunAsync(target, SetSlots(emptied, "NODE", target)).ConfigureAwait(false);
        }

        // Ignore errors. A source that has lost its last slot may have become a replica already.
        _ = await nodes.SendAsync(source.Endpoint, SetSlots(emptied, "NODE", target)).ConfigureAwait(false);
        return emptied;
    }

    /// <summary>Moves keys, and returns the number of keys that remain in their slot.</summary>
    private async Task<long> MigrateAsync(SlotMove move, int slot, List<SizedKey> keys, TimeSpan timeout)
    {
        // The listing is part of the pipeline, so that it runs before the commands of clients that waited for a stalled MIGRATE.
        RedisCommand[] commands =
        [
            CreateMigrate(nodes.GetTransferEndpoint(move.Target.Endpoint), keys, timeout, GetAuthentication()),
            RedisCommand.Create("CLUSTER", "COUNTKEYSINSLOT", slot),
            RedisCommand.Create("CLUSTER", "GETKEYSINSLOT", slot, SlotContents.MaxListedKeys + KeysPerCommand),
        ];
        var replies = await nodes.SendAsync(move.Source.Endpoint, commands, isSlow: timeout > TransferTimeout).ConfigureAwait(false);
        if (replies.Zip(commands).FirstOrDefault(pair => pair.First.IsError) is not (var error, { } command))
        {
            return replies[1].AsInt64();
        }

        if (error.ErrorCode == "IOERR" && !replies[2].IsError)
        {
            var remaining = replies[2].AsArray().Select(key => Convert.ToBase64String(key.AsBytes())).ToHashSet(StringComparer.Ordinal);
            await DiscardCopiesAsync(move.Target, keys.Where(key => remaining.Contains(Convert.ToBase64String(key.Name))))
                .ConfigureAwait(false);
        }

        throw keys[0].Bytes >= LargeKeys.MinBytes && IsRequestRejected(error)
            && !await settings.CanChangeAsync(move.Target.Endpoint).ConfigureAwait(false)
            ? ReshardCommands.Stop(
                $"{move.Target.Endpoint} didn't accept the key {keys[0]}. Raise its proto-max-bulk-len and client-query-buffer-limit, "
                + "or allow CONFIG.")
            : ReshardCommands.Reject(move.Source.Endpoint, command, error);
    }

    /// <summary>Deletes the target's copies of the keys that a failed <c>MIGRATE</c> left on the source.</summary>
    /// <remarks>
    /// A stalled target still receives those keys when it resumes. If a client has deleted one from the source by then, the copy would
    /// bring it back. The pipeline waits in the target's socket, and first disconnects the source so that no copy arrives afterward. That
    /// also drops the writes of redirected clients before they're acknowledged. The second round covers a connection from the source that
    /// the target hadn't accepted yet.
    /// </remarks>
    /// <exception cref="RedisConnectionException">The target didn't respond.</exception>
    private async Task DiscardCopiesAsync(ClusterNodeReport target, IEnumerable<SizedKey> keys)
    {
        RedisCommand[] commands =
        [
            RedisCommand.Create("CLIENT", "KILL", "TYPE", "normal"),
            .. keys.SelectMany(key => new[] { RedisCommand.Create("ASKING"), RedisCommand.Create("DEL", key.Name) }),
        ];
        for (var round = 0; round < 2; round++)
        {
            _ = await nodes.SendAsync(target.Endpoint, commands).ConfigureAwait(false);
        }
    }

    /// <summary>Returns whether an error can mean that the target closed the connection because of an oversized request.</summary>
    private static bool IsRequestRejected(RespValue error) =>
        error.ErrorCode == "IOERR" || error.AsString().Contains("Protocol error", StringComparison.Ordinal);
}
