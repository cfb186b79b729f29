using RedisLib.Resp;

namespace RedisLib.Connections;

/// <summary>Represents one node's response to a <see cref="NodeQuery"/>.</summary>
/// <param name="Replies">One reply for each command, or an empty list if the node didn't respond.</param>
/// <param name="Error">The connection error or the first error reply, or null if all commands succeeded.</param>
internal readonly record struct NodeResponse(IReadOnlyList<RespValue> Replies, string? Error)
{
    /// <summary>Gets a value indicating whether the node rejected the credentials.</summary>
    public bool IsAuthFailure { get; init; }
}

/// <summary>Queries multiple nodes in parallel, so that an unresponsive node doesn't delay the queries to the other nodes.</summary>
internal static class NodeQuery
{
    /// <summary>Runs the same commands on every node in parallel.</summary>
    /// <param name="nodes">The nodes to query.</param>
    /// <param name="commands">The commands to run on each node, in order.</param>
    /// <param name="toReport">Converts a node's response to a result. It is also called for nodes that didn't respond.</param>
    /// <param name="timeout">The time that each node has to respond.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>One result for each node, in the same order as the nodes.</returns>
    public static Task<T[]> RunAsync<T>(
        IEnumerable<NodeConnection> nodes,
        RedisCommand[] commands,
        Func<RedisEndpoint, NodeResponse, T> toReport,
        TimeSpan timeout,
        CancellationToken cancellationToken) =>
        RunAsync(
            nodes,
            async (node, limit) => toReport(node.Endpoint, await QueryAsync(node, commands, timeout, limit).ConfigureAwait(false)),
            timeout,
            cancellationToken);

    /// <summary>Runs a custom query on every node in parallel. Use this overload when later commands depend on earlier replies.</summary>
    /// <param name="nodes">The nodes to query.</param>
    /// <param name="query">Queries one node with <see cref="QueryAsync"/>. Its token is canceled when the timeout elapses.</param>
    /// <param name="timeout">The time that each node has to respond.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>One result for each node, in the same order as the nodes.</returns>
    public static async Task<T[]> RunAsync<T>(
        IEnumerable<NodeConnection> nodes,
        Func<NodeConnection, CancellationToken, Task<T>> query,
        TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        var reports = await Task.WhenAll(nodes.ToArray().Select(node => query(node, limit.Token))).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return reports;
    }

    /// <summary>
    /// Runs commands on one node. Connection failures, timeouts, and error replies are reported in the result instead of being thrown.
    /// </summary>
    /// <param name="node">The node to query.</param>
    /// <param name="commands">The commands to run.</param>
    /// <param name="timeout">The timeout to show in the error message.</param>
    /// <param name="limit">A token that is canceled when the timeout elapses.</param>
    public static async Task<NodeResponse> QueryAsync(
        NodeConnection node, RedisCommand[] commands, TimeSpan timeout, CancellationToken limit)
    {
        try
        {
            var replies = await node.SendBatchAsync(commands, limit).ConfigureAwait(false);
            var error = replies.FirstOrDefault(reply => reply.IsError);
            return new NodeResponse(replies, error.IsError ? $"{node.Endpoint}: {error.AsString()}" : null);
        }
        catch (RedisException exception)
        {
            return new NodeResponse(
                [], exception.Message) { IsAuthFailure = ConnectFailureMessage.IsAuthFailure(exception.InnerException) };
        }
        catch (OperationCanceledException)
        {
            return new NodeResponse([], $"{node.Endpoint}: no reply within {timeout.TotalMilliseconds:F0} ms");
        }
    }
}
