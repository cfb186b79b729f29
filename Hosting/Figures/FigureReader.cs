using RedisLib;
using RedisLib.Connections;

namespace RedisTopologies.Hosting.Figures;

/// <summary>Asks the servers of a topology for their figures, every other second and over one connection each.</summary>
/// <param name="topology">The topology.</param>
/// <param name="connect">Makes the connection to a node by its name.</param>
/// <param name="time">The clock.</param>
internal sealed class FigureReader(
    RedisTopologyResource topology, Func<string, CancellationToken, Task<NodeConnection>> connect, TimeProvider time) : IAsyncDisposable
{
    /// <summary>Often enough to watch a load come and go; a server spends some 50 microseconds on an answer.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, NodeConnection> _connections = new(StringComparer.Ordinal);
    private TopologyFigures _latest = TopologyFigures.None;

    /// <summary>The figures of the last look.</summary>
    public TopologyFigures Latest => Volatile.Read(ref _latest);

    /// <summary>Reads until it is cancelled. A look that fails shows no figures, and the next one may succeed.</summary>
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

    /// <summary>The figures of one server, or null while it does not answer.</summary>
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
