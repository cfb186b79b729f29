using RedisLib.Connections;

namespace RedisLib.Routing;

/// <summary>
/// Finds out the outcome of a SET whose master died before it replied. The data of a replica stands still from the loss of its master to
/// its promotion, so it shows whether the write has survived. After the promotion it does not: other clients write the key again.
/// </summary>
internal abstract partial class TopologyConnection
{
    /// <summary>The time in which a replica must report that it has lost the master too. It does so at once when a process ends.</summary>
    private static readonly TimeSpan WitnessTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Waits for the next master. Later writes of the key wait behind the SET meanwhile.</summary>
    /// <returns>That master if it has the write, or null when the SET is to be sent again.</returns>
    /// <exception cref="RedisUnavailableException">The outcome stays unknown.</exception>
    private async Task<NodeConnection?> SettleAsync(Call call, WriteOrder.Place place, CancellationToken cancellationToken)
    {
        // The value of a key does not show which of several writes were applied.
        var found = place.WasAlone
            ? await FindSuccessorAsync(call.Command, call.Slot, call.Deadline, cancellationToken).ConfigureAwait(false)
            : null;
        var (successor, hasWrite) = found ?? throw Unavailable(call, mayHaveBeenApplied: true, call.LastFailure!.Message);
        call.IsOutcomeUnknown = false;
        return hasWrite ? successor : null;
    }

    /// <summary>Returns the next master and whether it had the write as a replica; null when it could not be asked in that time.</summary>
    private async Task<(NodeConnection Master, bool HasWrite)?> FindSuccessorAsync(
        RedisCommand set, int slot, Deadline deadline, CancellationToken cancellationToken)
    {
        var witnesses = new Dictionary<RedisEndpoint, bool>();
        var firstWitness = new Deadline(Options.TimeProvider, WitnessTimeout);
        while (!deadline.HasPassed && !_isDisposed)
        {
            var change = Changed.Next;
            var serving = ServingNodesOf(slot);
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

    /// <summary>Whether the key is as the SET leaves it; null when the replica does not tell, or its data has not stood still.</summary>
    private async Task<bool?> HasWriteAsync(
        NodeConnection replica, RedisCommand set, Deadline deadline, CancellationToken cancellationToken)
    {
        const int NoExpiry = -1;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(deadline.Remaining);
        var key = set.Argument(0).ToArray();
        RedisCommand[] questions = [RedisCommand.Create("GET", key), RedisCommand.Create("PTTL", key)];
        var answer = await NodeQuery.AskAsync(replica, questions, AnswerTimeout, limit.Token).ConfigureAwait(false);
        var afterwards = await Roles.AskAsync(replica, AnswerTimeout, limit.Token).ConfigureAwait(false);
        return answer is { Problem: null, Replies: [var value, var expiry] } && afterwards.Role is { IsCutOff: true, IsCopying: false }
            ? !value.IsNull && expiry.AsInt64() == NoExpiry && set.Argument(1).SequenceEqual(value.AsBytes())
            : null;
    }
}
