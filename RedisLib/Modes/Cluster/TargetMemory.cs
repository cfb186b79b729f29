namespace RedisLib.Modes.Cluster;

/// <summary>Keeps a master that receives slots, and its replicas, from running out of memory or evicting keys.</summary>
/// <param name="nodes">The connections.</param>
/// <param name="master">The master.</param>
/// <param name="reports">The nodes that are up.</param>
/// <param name="percent">The share of each node's memory limit that its data can fill.</param>
internal sealed class TargetMemory(IReshardNodes nodes, ClusterNodeReport master, IReadOnlyList<ClusterNodeReport> reports, int percent)
{
    private readonly RedisEndpoint[] _replicas =
        [.. reports.Where(node => node.Myself!.MasterId == master.Myself!.Id).Select(node => node.Endpoint)];

    /// <summary>Returns the usage of the master, followed by that of the replicas that respond.</summary>
    public async Task<List<NodeUsage>> ReadAsync() =>
    [
        await NodeUsage.ReadAsync(nodes, master).ConfigureAwait(false),
        .. await NodeUsage.TryReadAsync(nodes, _replicas).ConfigureAwait(false),
    ];

    /// <summary>Throws if the slots don't fit into the memory that is free now.</summary>
    public async Task ThrowIfTooLargeAsync(IReadOnlyList<SlotContents> slots) =>
        ThrowIfTooLarge(await ReadAsync().ConfigureAwait(false), slots, percent);

    /// <summary>Throws if the data that has arrived so far fills the shard.</summary>
    public Task ThrowIfFullAsync() => ThrowIfTooLargeAsync([new SlotContents(Slot: 0, Bytes: 1, [])]);

    /// <summary>Throws if the slots don't fit on every node of a shard.</summary>
    public static void ThrowIfTooLarge(IReadOnlyList<NodeUsage> shard, IReadOnlyList<SlotContents> slots, int percent)
    {
        var (bytes, largest) = (slots.Sum(slot => slot.Bytes), slots.Max(slot => (long?)slot.LargestKeyBytes) ?? 0);
        if (shard.FirstOrDefault(node => !node.Fits(bytes, largest, percent)) is { } full)
        {
            throw new RedisAdministrationException(full.DescribeShortage(bytes, largest, percent)) { IsPermanent = !full.IsFreeingMemory };
        }
    }

    /// <summary>Turns eviction off where possible, so that a wrong estimate or a burst of writes causes errors instead of losses.</summary>
    public async Task PreventEvictionAsync(TemporarySettings settings)
    {
        foreach (var node in (await ReadAsync().ConfigureAwait(false)).Where(node => node.CanEvict))
        {
            await settings.SetAsync(node.Endpoint, TemporarySettings.EvictionPolicy, "noeviction").ConfigureAwait(false);
        }
    }

    /// <summary>Removes the shard's <c>maxmemory</c> limit.</summary>
    public async Task LiftLimitAsync(TemporarySettings settings)
    {
        await PreventEvictionAsync(settings).ConfigureAwait(false);
        var shard = await ReadAsync().ConfigureAwait(false);
        await Task.WhenAll(shard.Select(node => settings.SetAsync(node.Endpoint, TemporarySettings.MaxMemory, "0"))).ConfigureAwait(false);
    }
}
