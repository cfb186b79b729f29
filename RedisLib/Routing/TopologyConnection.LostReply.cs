using RedisLib.Connections;

namespace RedisLib.Routing;

/// <summary>Determines the outcome of a SET when the master fails before replying.</summary>
/// <remarks>
/// A replica's data doesn't change between losing its master and being promoted, so reading the key during that window shows whether the
/// write survived. After promotion, other clients may overwrite the key.
/// </remarks>
internal abstract partial class TopologyConnection
{
    /// <summary>
    /// The time to wait for a replica to report that it has also lost the master. Replicas detect this immediately when the master process
    /// exits.
    /// </summary>
    private static readonly TimeSpan WitnessTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Waits for a new master and determines whether it has the result of the SET. Later writes to the same key are blocked until then.
    /// </summary>
    /// <returns>The new master if it has the write, or null if the SET must be resent.</returns>
    /// <exception cref="RedisUnavailableException">The outcome couldn't be determined.</exception>
    private async Task<NodeConnection?> ResolveOutcomeAsync(Call call, WriteOrder.Ticket ticket, CancellationToken cancellationToken)
    {
        // If several writes to the key were in flight, its value doesn't show which of them were applied.
        var found = ticket.WasAlone
            ? await FindSuccessorAsync(call.Command, call.Slot, call.Deadline, cancellationToken).ConfigureAwait(false)
            : null;
        var (successor, hasWrite) = found ?? throw Unavailable(call, mayHaveBeenApplied: true, call.LastFailure!.Message);
        call.IsOutcomeUnknown = false;
        return hasWrite ? successor : null;
    }

    /// <summary>
    /// Waits for a new master and returns it, along with whether it had the write before it was promoted. Returns null if that can't be
    /// determined before the deadline.
    /// </summary>
    private async Task<(NodeConnection Master, bool HasWrite)?> FindSuccessorAsync(
        RedisCommand set, int slot, Deadline deadline, CancellationToken cancellationToken)
    {
        var witnesses = new Dictionary<RedisEndpoint, bool>();
        var firstWitness = new Deadline(Options.TimeProvider, WitnessTimeout);
        while (!deadline.HasPassed && !_isDisposed)
        {
            var change = Changed.Next;
            var serving = GetServingNodes(slot);
            if (serving.Master is { IsConnected: true } master)
            {
                return witnesses.TryGetValue(master.Endpoint, out var hasWrite) ? (master, hasWrite) : null;
            }

            foreach (var following in serving.Replicas)
            {
                witnesses.Remove(following.Endpoint);
            }

            foreach (var replica in serving.StaleReplicas.Where(replica => !witnesses.ContainsKey(replica.Endpoint)))
            {
                if (await HasWriteAsync(replica, set, deadline, cancellationToken).ConfigureAwait(false) is { } hasWrite)
                {
                    witnesses[replica.Endpoint] = hasWrite;
                }
            }

            if (witnesses.Count == 0 && (firstWitness.HasPassed || serving.AnyReplica is null))
            {
                break;
            }

            await change.WaitAsync(deadline.Remaining, Options.TimeProvider, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }

        return null;
    }

    /// <summary>
    /// Returns whether the replica has the value that the SET wrote, with no TTL. Returns null if the query fails or the replica's data may
    /// have changed since it lost its master.
    /// </summary>
    private async Task<bool?> HasWriteAsync(
        NodeConnection replica, RedisCommand set, Deadline deadline, CancellationToken cancellationToken)
    {
        const int NoExpiry = -1;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(deadline.Remaining);
        var key = set.Argument(0).ToArray();
        RedisCommand[] queries = [RedisCommand.Create("GET", key), RedisCommand.Create("PTTL", key)];
        var response = await NodeQuery.QueryAsync(replica, queries, QueryTimeout, limit.Token).ConfigureAwait(false);
        var afterwards = await Roles.QueryAsync(replica, QueryTimeout, limit.Token).ConfigureAwait(false);
        return response is { Error: null, Replies: [var value, var expiry] }
            && afterwards.Role is { IsDisconnected: true, IsCopying: false }
            ? !value.IsNull && expiry.AsInt64() == NoExpiry && set.Argument(1).SequenceEqual(value.AsBytes())
            : null;
    }
}
