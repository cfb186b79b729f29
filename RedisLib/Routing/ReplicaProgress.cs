using System.Runtime.CompilerServices;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;

namespace RedisLib.Routing;

/// <summary>
/// Tracks which write epochs (see <see cref="WriteTracker"/>) each replica has replicated. A replica has replicated an epoch once it
/// reaches the replication offset that its master reported after the epoch ended.
/// </summary>
internal sealed class ReplicaProgress(WriteTracker writes, RoleReader roles, RedisOptions options)
{
    /// <summary>
    /// The length of a write epoch, which is roughly how long a key is read from the master after it is written. Each epoch that contains
    /// writes costs one ROLE command per node.
    /// </summary>
    private static readonly TimeSpan EpochDuration = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// The replication lag to assume when nodes don't report their offsets. It allows for a new replica, which can wait up to one second
    /// for its first writes.
    /// </summary>
    private static readonly TimeSpan AssumedLag = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The oldest checkpoint that each replica hasn't reached yet. It is retained because, under constant writes, a lagging replica never
    /// reaches the newest checkpoint.
    /// </summary>
    private readonly ConditionalWeakTable<NodeConnection, Checkpoint> _awaited = [];

    /// <summary>
    /// Ends the current epoch and advances <see cref="NodeConnection.ConfirmedEpoch"/> for the replicas that have caught up.
    /// </summary>
    /// <returns>The delay before the next epoch ends.</returns>
    public async Task<TimeSpan> ConfirmAsync(IReadOnlyList<ServingNodes> shards, CancellationToken cancellationToken)
    {
        var epoch = writes.EndEpoch();
        await Task.WhenAll(shards.Select(shard => ConfirmAsync(shard, epoch, cancellationToken))).ConfigureAwait(false);
        return EpochDuration;
    }

    private async Task ConfirmAsync(ServingNodes shard, long epoch, CancellationToken cancellationToken)
    {
        var timeout = RefreshIntervals.GetQueryTimeout(options);
        var behind = shard.Replicas.Where(replica => replica.ConfirmedEpoch < writes.LastWritten).ToList();
        if (behind.Count == 0
            || shard.Master is not { IsConnected: true } master
            || await roles.ReadAsync([master], timeout, cancellationToken)
                .ConfigureAwait(false) is not [{ Role: { Role: NodeRole.Master } role }])
        {
            return;
        }

        var newest = new Checkpoint(epoch, master, role, new Deadline(options.TimeProvider, AssumedLag));
        var reports = await roles.ReadAsync(behind, timeout, cancellationToken).ConfigureAwait(false);
        foreach (var (replica, report) in behind.Zip(reports).Where(pair => pair.Second.IsInSync))
        {
            var oldest = _awaited.TryGetValue(replica, out var awaited) && awaited.Master == master ? awaited : newest;
            if (Array.Find([newest, oldest], checkpoint => checkpoint.IsReachedBy(report.Role!)) is { } reached)
            {
                replica.ConfirmedEpoch = reached.Epoch;
                oldest = newest;
            }

            _awaited.AddOrUpdate(replica, oldest);
        }
    }

    /// <summary>Records a master's replication offset after the end of a write epoch.</summary>
    private sealed record Checkpoint(long Epoch, NodeConnection Master, RoleReply Position, Deadline AssumedArrival)
    {
        public bool IsReachedBy(RoleReply replica) => replica.IsLinkKnown && !ReferenceEquals(Position, RoleReply.StandaloneMaster)
            ? replica.Offset >= Position.Offset
            : AssumedArrival.HasPassed;
    }
}
