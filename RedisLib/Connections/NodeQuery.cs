using RedisLib.Resp;

namespace RedisLib.Connections;

/// <summary>The answer of one node to a <see cref="NodeQuery"/>.</summary>
/// <param name="Replies">A reply a command; none when the node did not answer.</param>
/// <param name="Problem">The reason why it did not answer, or the first error reply; null when all is well.</param>
internal readonly record struct NodeAnswer(IReadOnlyList<RespValue> Replies, string? Problem)
{
    /// <summary>Whether the node refused the password.</summary>
    public bool IsRefusal { get; init; }
}

/// <summary>Asks several nodes the same at the same time. One that is silent does not hold up the others.</summary>
internal static class NodeQuery
{
    /// <summary>Runs the commands on every node.</summary>
    /// <param name="nodes">The nodes.</param>
    /// <param name="commands">The commands; each node runs them one after the other.</param>
    /// <param name="toReport">Reads an answer; it is called for nodes that did not answer too.</param>
    /// <param name="timeout">The time that each node has.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>A report a node, in the order of the nodes.</returns>
    public static Task<T[]> RunAsync<T>(
        IEnumerable<NodeConnection> nodes,
        RedisCommand[] commands,
        Func<RedisEndpoint, NodeAnswer, T> toReport,
        TimeSpan timeout,
        CancellationToken cancellationToken) =>
        RunAsync(
            nodes,
            async (node, limit) => toReport(node.Endpoint, await AskAsync(node, commands, timeout, limit).ConfigureAwait(false)),
            timeout,
            cancellationToken);

    /// <summary>Asks every node in a way that depends on its answers.</summary>
    /// <param name="nodes">The nodes.</param>
    /// <param name="ask">Asks one, by <see cref="AskAsync"/>, until the token ends it.</param>
    /// <param name="timeout">The time that each node has.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>A report a node, in the order of the nodes.</returns>
    public static async Task<T[]> RunAsync<T>(
        IEnumerable<NodeConnection> nodes,
        Func<NodeConnection, CancellationToken, Task<T>> ask,
        TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        var reports = await Task.WhenAll(nodes.ToArray().Select(node => ask(node, limit.Token))).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return reports;
    }

    /// <summary>Runs commands on one node. It throws for nothing that the node does or fails to do.</summary>
    /// <param name="node">The node.</param>
    /// <param name="commands">The commands.</param>
    /// <param name="timeout">The time that it has, for the text of the problem.</param>
    /// <param name="limit">Ends with that time.</param>
    public static async Task<NodeAnswer> AskAsync(NodeConnection node, RedisCommand[] commands, TimeSpan timeout, CancellationToken limit)
    {
        try
        {
            var replies = await node.SendBatchAsync(commands, limit).ConfigureAwait(false);
            var refusal = replies.FirstOrDefault(reply => reply.IsError);
            return new NodeAnswer(replies, refusal.IsError ? $"{node.Endpoint}: {refusal.AsString()}" : null);
        }
        catch (RedisException exception)
        {
            return new NodeAnswer([], exception.Message) { IsRefusal = FailureText.IsRefusal(exception.InnerException) };
        }
        catch (OperationCanceledException)
        {
            return new NodeAnswer([], $"{node.Endpoint}: no answer within {timeout.TotalMilliseconds:F0} ms");
        }
    }
}
