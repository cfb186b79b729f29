using RedisLib.Connections;

namespace RedisLib.Modes.Cluster;

/// <summary>
/// Prepares the cluster for keys that take long to transfer or exceed a request limit. <c>MIGRATE</c> blocks the source and the target, and
/// then their replicas, so the other nodes would consider them failed.
/// </summary>
internal sealed class LargeKeys(IReshardNodes nodes, TemporarySettings settings, IReadOnlyList<RedisEndpoint> cluster)
{
    /// <summary>The size from which a key can exceed the lowest request limits that Redis accepts, which are 1 MiB.</summary>
    public const long MinBytes = 768 * 1024;

    public static readonly TimeSpan MaxTimeout = TimeSpan.FromMinutes(30);

    /// <summary>The size from which the node timeout is raised. A smaller key takes a few hundred milliseconds at most.</summary>
    private const long SlowBytes = 4 * 1024 * 1024;

    /// <summary>The size of the largest key that is moved if the node timeout can't be raised. It can take about a second.</summary>
    private const long MaxUnprotectedBytes = 32 * 1024 * 1024;

    /// <summary>The transfer rate that timeouts allow for. A hash with small fields is about ten times as fast on a busy machine.</summary>
    private const long MinBytesPerSecond = 2 * 1024 * 1024;

    /// <summary>The value that request limits are raised to. A key's serialized size is unknown, so it's effectively unlimited.</summary>
    private const long RequestLimitBytes = 1L << 40;

    private const string NodeTimeout = "cluster-node-timeout";

    private static readonly string[] RequestLimits = ["proto-max-bulk-len", "client-query-buffer-limit"];
    private static readonly TimeSpan MinTimeout = TimeSpan.FromSeconds(60);

    /// <summary>The polling interval, and the time for nodes to answer the pings that arrived while they were blocked.</summary>
    private static readonly TimeSpan SettleDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns whether a slot has, or might have, a large key.</summary>
    public static bool AreIn(SlotContents slot) => slot.LargestKeyBytes >= MinBytes || slot.IsEstimate;

    /// <summary>Throws if the slots have a key that can't be moved without raising the node timeout.</summary>
    public static void ThrowIfUnprotected(IEnumerable<SlotContents> slots)
    {
        if (slots.FirstOrDefault(slot => slot.LargestKeyBytes > MaxUnprotectedBytes) is { } slot)
        {
            throw ReshardCommands.Stop(
                $"Moving the key {slot.Keys[0]} could cause a failover, and {NodeTimeout} can't be raised because a node doesn't allow "
                + "CONFIG. Allow CONFIG GET and CONFIG SET, or split the key.");
        }
    }

    /// <summary>Raises the limits that the slots' keys need, and returns the timeout for transferring one of them.</summary>
    public async Task<TimeSpan> PrepareAsync(ClusterNodeReport target, IReadOnlyList<SlotContents> slots)
    {
        var largest = slots.Max(slot => slot.IsEstimate ? Math.Max(SlowBytes, slot.Bytes) : slot.LargestKeyBytes);
        var timeout = TimeSpan.FromSeconds(Math.Min(MinTimeout.TotalSeconds + (largest / MinBytesPerSecond), MaxTimeout.TotalSeconds));
        if (largest >= SlowBytes && (await Task.WhenAll(cluster.Select(node => RaiseTimeoutAsync(node, timeout))).ConfigureAwait(false))
            .Contains(value: false))
        {
            ThrowIfUnprotected(slots);
        }

        foreach (var limit in RequestLimits)
        {
            await settings.RaiseAsync(target.Endpoint, limit, RequestLimitBytes).ConfigureAwait(false);
        }

        return timeout;
    }

    /// <summary>Waits until the replicas have applied the transfers, and then restores the limits.</summary>
    public async Task RestoreAsync(IEnumerable<RedisEndpoint> masters)
    {
        if (settings.GetChanged(NodeTimeout).Any())
        {
            var deadline = new Deadline(nodes.Time, MaxTimeout);
            var goals = (await NodeUsage.TryReadAsync(nodes, masters).ConfigureAwait(false))
                .ToDictionary(master => master.Endpoint, master => master.Offset);
            bool isBehind;
            do
            {
                // A master drops a replica that stays unresponsive, which ends the wait for it.
                isBehind = (await NodeUsage.TryReadAsync(nodes, goals.Keys).ConfigureAwait(false))
                    .Exists(master => master.ReplicaOffsets.Any(offset => offset < Math.Min(master.Offset, goals[master.Endpoint])));
                await nodes.DelayAsync(SettleDelay, CancellationToken.None).ConfigureAwait(false);
            }
            while (isBehind && !deadline.HasPassed);
        }

        await settings.RestoreAsync(setting => setting.Name == NodeTimeout || RequestLimits.Contains(setting.Name)).ConfigureAwait(false);
    }

    private async Task<bool> RaiseTimeoutAsync(RedisEndpoint node, TimeSpan timeout)
    {
        try
        {
            return await settings.RaiseAsync(node, NodeTimeout, (long)timeout.TotalMilliseconds).ConfigureAwait(false);
        }
        catch (RedisConnectionException)
        {
            // A node that is down doesn't vote.
            return true;
        }
    }
}
