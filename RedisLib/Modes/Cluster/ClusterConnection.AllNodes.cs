using RedisLib.Resp;
using RedisLib.Routing;
using RedisLib.Slots;

namespace RedisLib.Modes.Cluster;

/// <summary>Implements cluster-wide commands, which run on all masters or all nodes and have their replies combined.</summary>
internal sealed partial class ClusterConnection
{
    private async ValueTask<RespValue> ExecuteOnAllAsync(
        RedisCommand command, CommandPolicy policy, Access access, CancellationToken cancellationToken)
    {
        if (policy.Combination == ReplyCombination.None)
        {
            throw new ArgumentException(
                $"{command.Name} is not supported on a cluster connection because its reply is specific to each node. "
                + "To send this command, use a dedicated NodeConnection.",
                nameof(command));
        }

        var deadline = NewDeadline();
        var replies = new OrderedDictionary<RedisEndpoint, RespValue>();

        // Run the command on one master first, so that a rejected command doesn't run anywhere else. This also waits for the slot map.
        var (first, firstReply) = await SendToMasterAsync(Random.Shared.Next(HashSlot.Count)).ConfigureAwait(false);
        replies[first] = firstReply;
        try
        {
            // Loop until every master has replied, to include masters that were added or promoted in the meantime.
            while (GetPendingMasterSlots(replies) is { Count: > 0 } slots)
            {
                await CollectAsync(slots.Select(SendToMasterAsync)).ConfigureAwait(false);
            }

            if (policy.IncludesReplicas)
            {
                await CollectAsync(_routing.Map.Nodes.Where(node => !replies.ContainsKey(node)).ToList().Select(SendToReplicaAsync))
                    .ConfigureAwait(false);
            }
        }
        catch (RedisException failure)
        {
            // Wrap server errors too, because an unwrapped error would wrongly imply that no node applied the command.
            throw Unavailable(
                command, mayHaveBeenApplied: true, $"it ran on {replies.Count} nodes but not on all: {failure.Message}", failure);
        }

        var reply = policy.Combine([.. replies.Values]);
        return reply.IsError ? throw new RedisServerException(reply.ErrorCode, reply.AsString(), first) : reply;

        async Task CollectAsync(IEnumerable<Task<(RedisEndpoint Node, RespValue Reply)>> tasks)
        {
            foreach (var (node, response) in await Task.WhenAll(tasks).ConfigureAwait(false))
            {
                replies[node] = response;
            }
        }

        async Task<(RedisEndpoint Node, RespValue Reply)> SendToMasterAsync(int slot)
        {
            try
            {
                var (response, node) = await CallAsync(command, slot, access, deadline, cancellationToken).ConfigureAwait(false);
                return (node.Endpoint, response);
            }
            catch (RedisServerException error) when (policy.Combination == ReplyCombination.OneSucceeded)
            {
                return (error.Endpoint, RespValue.Error(error.ServerMessage));
            }
        }

        async Task<(RedisEndpoint Node, RespValue Reply)> SendToReplicaAsync(RedisEndpoint replica)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            limit.CancelAfter(deadline.Remaining);
            try
            {
                var node = Nodes.Get(replica);
                await node.WaitUntilConnectedAsync(limit.Token).ConfigureAwait(false);
                return (replica, await node.ExecuteAsync(command, limit.Token).ConfigureAwait(false));
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                throw new RedisConnectionException(
                    $"{replica}: no reply before the call's deadline (OperationTimeout)", replica, mayHaveBeenApplied: true);
            }
        }
    }

    /// <summary>Returns one hash slot for each master that hasn't replied yet.</summary>
    private List<int> GetPendingMasterSlots(OrderedDictionary<RedisEndpoint, RespValue> replies)
    {
        var map = _routing.Map;
        return [.. map.Shards.Where(shard => !replies.ContainsKey(shard.Master)).Select(shard => map.GetSlots(shard)[0].First)];
    }
}
