using RedisLib;
using RedisLib.Connections;

namespace RedisTopologies.Hosting.Figures;

/// <summary>Polls the data nodes of a topology for statistics every two seconds, using one connection per node.</summary>
/// <param name="topology">The topology.</param>
/// <param name="connect">Creates a connection to the node with the given name.</param>
/// <param name="time">The time provider.</param>
internal sealed class FigureReader(
    RedisTopologyResource topology, Func<string, CancellationToken, Task<NodeConnection>> connect, TimeProvider time) : IAsyncDisposable
{
    /// <summary>
    /// The polling interval. It is short enough to show changes in load, and each poll costs a server about 50 microseconds.
    /// </summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, NodeConnection> _connections = new(StringComparer.Ordinal);
    private TopologyFigures _latest = TopologyFigures.None;

    /// <summary>Gets the statistics from the most recent poll.</summary>
    public TopologyFigures Latest => Volatile.Read(ref _latest);

    /// <summary>Polls the nodes until canceled. If a poll fails, the statistics are cleared until the next successful poll.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        do
        {
            try
            {
                Volatile.Write(ref _latest, await LookAsync(cancellationToken).ConfigureAwait(false));
            }
            catch (Exception) when (!cancellationToken.IsCancellationRequested)
            {
                Volatile.Write(ref _latest, TopologyFigures.None);
            }
        }
        while (await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var connection in _connections.Values)
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task<TopologyFigures> LookAsync(CancellationToken cancellationToken)
    {
        var nodes = topology.Members.Where(node => !node.IsSentinel).Select(node => node.Name).ToArray();
        foreach (var former in _connections.Keys.Except(nodes).ToArray())
        {
            _connections.Remove(former, out var connection);
            await connection!.DisposeAsync().ConfigureAwait(false);
        }

        var servers = new List<NodeConnection>();
        foreach (var node in nodes)
        {
            servers.Add(await ConnectionToAsync(node, cancellationToken).ConfigureAwait(false));
        }

        var answers = await Task.WhenAll(servers.Select(server => AskAsync(server, cancellationToken))).ConfigureAwait(false);
        return new TopologyFigures(answers.OfType<KeyValuePair<RedisEndpoint, NodeFigures>>().ToDictionary());
    }

    private async Task<NodeConnection> ConnectionToAsync(string node, CancellationToken cancellationToken)
    {
        if (!_connections.TryGetValue(node, out var connection))
        {
            connection = await connect(node, cancellationToken).ConfigureAwait(false);
            _connections.Add(node, connection);
        }

        return connection;
    }

    /// <summary>Queries a server for its statistics. Returns null if the request fails.</summary>
    private static async Task<KeyValuePair<RedisEndpoint, NodeFigures>?> AskAsync(
        NodeConnection connection, CancellationToken cancellationToken)
    {
        try
        {
            var reply = await connection.ExecuteAsync(NodeFigures.Question, cancellationToken).ConfigureAwait(false);
            return new(connection.Endpoint, NodeFigures.Read(ReplyFields.OfInfo(reply)));
        }
        catch (RedisException)
        {
            return null;
        }
    }
}
