using System.Globalization;

namespace RedisLib.Modes.Cluster;

/// <summary>Checks that slot moves can finish, and chooses other slots if the planned ones don't fit. It changes nothing.</summary>
internal sealed class MovePlanner(IReshardNodes nodes, TemporarySettings settings, FunctionLibraries libraries)
{
    /// <summary>Returns moves that shift the same number of slots and fit into the memory of their targets.</summary>
    /// <param name="moves">The planned moves.</param>
    /// <param name="up">The nodes that are up.</param>
    /// <param name="percent">The share of each target's memory limit that its data can fill.</param>
    /// <exception cref="RedisException">The moves can't finish, or a node didn't respond.</exception>
    public async Task<IReadOnlyList<SlotMove>> PlanAsync(IReadOnlyList<SlotMove> moves, IReadOnlyList<ClusterNodeReport> up, int percent)
    {
        Dictionary<RedisEndpoint, List<NodeUsage>> shards = [];
        var (isTight, usesMigrate, canConfigure) = (false, false, true);
        foreach (var incoming in moves.GroupBy(move => move.Target.Endpoint))
        {
            var (target, sources) = (incoming.First().Target, incoming.Select(move => move.Source).ToList());
            await libraries.ThrowIfConflictingAsync([target, .. sources]).ConfigureAwait(false);
            var shard = shards[incoming.Key] = await new TargetMemory(nodes, target, up, percent).ReadAsync().ConfigureAwait(false);
            var bytes = (await Task.WhenAll(sources.Select(source => NodeUsage.ReadAsync(nodes, source))).ConfigureAwait(false))
                .Sum(source => source.Used);
            isTight |= !shard.TrueForAll(node => node.Fits(bytes, bytes, percent));
            canConfigure &= await settings.CanChangeAsync(target.Endpoint).ConfigureAwait(false);
        }

        foreach (var move in moves)
        {
            if (await AtomicMigration.TryCreateAsync(nodes, move).ConfigureAwait(false) is null)
            {
                usesMigrate = true;
                await KeyMigration.ThrowIfUnsupportedAsync(nodes, move).ConfigureAwait(false);
            }
        }

        // Measuring reads every key, so skip it if the targets have room for everything that their sources hold.
        if (!isTight && (canConfigure || !usesMigrate))
        {
            return moves;
        }

        var sizes = await MeasureAsync(moves.Select(move => (move.Source, move.Slots.AsEnumerable()))).ConfigureAwait(false);
        if (isTight && !canConfigure && sizes.Values.Any(slot => slot.IsEstimate) && shards.Values.Any(shard => shard[0].CanEvict))
        {
            throw ReshardCommands.Stop("The move could evict keys, because the nodes allow neither MEMORY USAGE nor CONFIG. Allow either.");
        }

        var isRepacked = false;
        try
        {
            Check(moves);
        }
        catch (RedisAdministrationException)
        {
            sizes = await MeasureAsync(moves.DistinctBy(move => move.Source.Endpoint).Select(move => (move.Source, move.Source.Slots)))
                .ConfigureAwait(false);
            moves = SlotBalance.Repack(moves, slot => sizes[slot].Bytes, target => shards[target].Min(node => node.Limit - node.Used));
            Check(moves);
            isRepacked = true;
        }

        return [.. moves.Select(move => move with { IsTight = isTight, IsRepacked = isRepacked })];

        void Check(IReadOnlyList<SlotMove> planned)
        {
            foreach (var incoming in planned.GroupBy(move => move.Target.Endpoint))
            {
                SlotContents[] slots = [.. incoming.SelectMany(move => move.Slots).Select(slot => sizes[slot])];
                TargetMemory.ThrowIfTooLarge(shards[incoming.Key], slots, percent);
                LargeKeys.ThrowIfUnprotected(usesMigrate && !canConfigure ? slots : []);
            }
        }
    }

    /// <summary>Throws if a target has too few replicas to accept writes.</summary>
    /// <param name="moves">The planned moves.</param>
    /// <param name="up">The nodes that are up.</param>
    /// <param name="isFirst">Whether no slot has moved yet. Later, the resize waits for a missing replica instead of stopping.</param>
    public async Task ThrowIfReadOnlyAsync(IReadOnlyList<SlotMove> moves, IReadOnlyList<ClusterNodeReport> up, bool isFirst)
    {
        foreach (var target in moves.Select(move => move.Target).DistinctBy(target => target.Endpoint))
        {
            // A replica that was too busy to respond still counts.
            var replicas = up.Select(node => node.Myself!).Concat(target.Nodes.Where(node => !node.Flags.Contains("fail")))
                .Where(node => node.MasterId == target.Myself!.Id).DistinctBy(node => node.Id, StringComparer.Ordinal).Count();
            if (await settings.GetAsync(target.Endpoint, "min-replicas-to-write").ConfigureAwait(false) is { } setting
                && int.Parse(setting, CultureInfo.InvariantCulture) is var required && required > replicas)
            {
                // A master restarts with a very high value that disables writes until its role is confirmed. The resize retries.
                if (required > target.Nodes.Count)
                {
                    throw new RedisAdministrationException(
                        $"{target.Endpoint} rejects writes because its min-replicas-to-write is {required}. After a restart, a primary has "
                        + "this value until its role is confirmed.");
                }

                throw new RedisAdministrationException(
                    $"{target.Endpoint} would reject the keys, because its min-replicas-to-write is {required} and its number of running "
                    + $"replicas is {replicas}. Start or add replicas, or lower the setting.")
                {
                    IsPermanent = isFirst,
                };
            }
        }
    }

    private async Task<Dictionary<int, SlotContents>> MeasureAsync(IEnumerable<(ClusterNodeReport Source, IEnumerable<int> Slots)> parts) =>
        (await Task.WhenAll(parts.Select(part => SlotContents.ReadAsync(nodes, part.Source, [.. part.Slots], keptKeys: 1)))
            .ConfigureAwait(false)).SelectMany(slots => slots).ToDictionary(slot => slot.Slot);
}
