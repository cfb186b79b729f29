namespace RedisLib.Connections;

/// <summary>One connection a node, made when it is first asked for.</summary>
/// <param name="connect">Makes a connection.</param>
internal sealed class NodePool(Func<RedisEndpoint, NodeConnection> connect) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<RedisEndpoint, NodeConnection> _nodes = [];

    /// <summary>The retired connections that still wait for replies.</summary>
    private readonly HashSet<NodeConnection> _retiring = [];
    private bool _isDisposed;

    public IReadOnlyList<NodeConnection> Nodes
    {
        get
        {
            lock (_lock)
            {
                return [.. _nodes.Values];
            }
        }
    }

    /// <summary>The connection to a node.</summary>
    /// <exception cref="ObjectDisposedException">The pool is closed.</exception>
    public NodeConnection Get(RedisEndpoint endpoint)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (!_nodes.TryGetValue(endpoint, out var node))
            {
                _nodes[endpoint] = node = connect(endpoint);
            }

            return node;
        }
    }

    /// <summary>Begins to connect to nodes, so that the first call need not wait for it.</summary>
    public void Connect(IEnumerable<RedisEndpoint> endpoints)
    {
        foreach (var endpoint in endpoints)
        {
            _ = Get(endpoint);
        }
    }

    /// <summary>Closes the connections to all other nodes.</summary>
    public void Keep(IReadOnlySet<RedisEndpoint> endpoints)
    {
        foreach (var node in Nodes)
        {
            if (!endpoints.Contains(node.Endpoint))
            {
                Close(node, "the node is no longer part of the topology");
            }
        }
    }

    /// <summary>Closes a connection for good, at once: commands in flight fail, and nothing more goes out on it.</summary>
    /// <param name="node">The connection; the next <see cref="Get"/> of its node makes a new one.</param>
    /// <param name="reason">The reason for the errors of waiting callers.</param>
    public void Close(NodeConnection node, string reason)
    {
        lock (_lock)
        {
            Remove(node);
        }

        _ = node.CloseAsync(reason).AsTask();
    }

    /// <summary>
    /// Retires a server that another one has replaced. In a failover by command it holds writes up and then refuses them, so that one that
    /// lives may answer the commands in flight. A write that it acknowledges all the same may be lost
    /// (<see cref="NodeConnection.WhyReplaced"/>). One that is silent loses its connection.
    /// </summary>
    /// <param name="node">The connection; the next <see cref="Get"/> of its node makes a new one.</param>
    /// <param name="reason">The reason for the errors of callers that get no reply.</param>
    /// <param name="patience">The time in which the server has to show that it lives.</param>
    public async Task RetireAsync(NodeConnection node, string reason, TimeSpan patience)
    {
        node.WhyReplaced = reason;
        lock (_lock)
        {
            Remove(node);
            _retiring.Add(node);
        }

        using var limit = new CancellationTokenSource(patience);
        try
        {
            if (node.PendingCommands > 0)
            {
                // The check needs a new connection: on the old one it would wait behind paused writes.
                await Get(node.Endpoint).WaitUntilConnectedAsync(limit.Token).ConfigureAwait(false);

                // Replies come in the order of the commands, and this is the last.
                _ = await node.SendAsync(Handshake.Ping, CancellationToken.None).ConfigureAwait(false);
            }
        }
        catch (Exception exception) when (exception is RedisException or OperationCanceledException or ObjectDisposedException)
        {
            // It is silent or gone, or the pool is closed.
        }

        await node.CloseAsync(reason).ConfigureAwait(false);
        lock (_lock)
        {
            _retiring.Remove(node);
        }
    }

    public async ValueTask DisposeAsync()
    {
        NodeConnection[] nodes;
        lock (_lock)
        {
            _isDisposed = true;
            nodes = [.. _nodes.Values, .. _retiring];
            _nodes.Clear();
        }

        await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask())).ConfigureAwait(false);
    }

    private void Remove(NodeConnection node)
    {
        if (_nodes.TryGetValue(node.Endpoint, out var current) && ReferenceEquals(current, node))
        {
            _nodes.Remove(node.Endpoint);
        }
    }
}
