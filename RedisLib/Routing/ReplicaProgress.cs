using System.Runtime.CompilerServices;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;

namespace RedisLib.Routing;

/// <summary>
/// Finds out which rounds of <see cref="OwnWrites"/> the replicas have. A replica has a round once it has reached the replication offset
/// that its master had after the round's end.
/// </summary>
internal sealed class ReplicaProgress(OwnWrites writes, RoleReader roles, RedisOptions options)
{
    /// <summary>
    /// The length of a round: about as long a written key is read from the master. A round with writes costs each node a ROLE.
    /// </summary>
    private static readonly TimeSpan RoundTime = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// The lag assumed where nodes withhold their offsets: twice the second for which a new replica waits for its first writes.
    /// </summary>
    private static readonly TimeSpan AssumedLag = TimeSpan.FromSeconds(2);

    /// <summary>The oldest mark that each replica has not reached. Under steady writes a distant replica never has the newest.</summary>
    private readonly ConditionalWeakTable<NodeConnection, Mark> _awaited = [];

    /// <summary>Ends a round, and raises <see cref="NodeConnection.ConfirmedRound"/> of the replicas that have caught up.</summary>
    /// <returns>The time until the end of the next round.</returns>
    public async Task<TimeSpan> ConfirmAsync(IReadOnlyList<ServingNodes> shards, CancellationToken cancellationToken)
    {
        var round = writes.EndRound();
        await Task.WhenAll(shards.Select(shard => ConfirmAsync(shard, round, cancellationToken))).ConfigureAwait(false);
        return RoundTime;
    }

    private async Task ConfirmAsync(ServingNodes shard, long round, CancellationToken cancellationToken)
    {
        var timeout = RefreshIntervals.AnswerTimeout(options);
        var behind = shard.Replicas.Where(replica => replica.ConfirmedRound < writes.LastWritten).ToList();
        if (behind.Count == 0
            || shard.Master is not { IsConnected: true } master
            || await roles.ReadAsync([master], timeout, cancellationToken)
                .ConfigureAwait(false) is not [{ Role: { Role: NodeRole.Master } role }])
        {
            return;
        }

        var newest = new Mark(round, master, role, new Deadline(options.TimeProvider, AssumedLag));
        var reports = await roles.ReadAsync(behind, timeout, cancellationToken).ConfigureAwait(false);
        foreach (var (replica, report) in behind.Zip(reports).Where(pair => pair.Second.IsInSync))
        {
            var oldest = _awaited.TryGetValue(replica, out var awaited) && awaited.Master == master ? awaited : newest;
            if (Array.Find([newest, oldest], mark => mark.IsReachedBy(report.Role!)) is { } reached)
            {
                replica.ConfirmedRound = reached.Round;
                oldest = newest;
            }

            _awaited.AddOrUpdate(replica, oldest);
        }
    }

    /// <summary>The place of a master in its replication stream after the end of a round.</summary>
    private sealed record Mark(long Round, NodeConnection Master, RoleReply Place, Deadline AssumedArrival)
    {
        public bool IsReachedBy(RoleReply replica) => replica.IsLinkKnown && !ReferenceEquals(Place, RoleReply.LoneMaster)
            ? replica.Offset >= Place.Offset
            : AssumedArrival.HasPassed;
    }
}
