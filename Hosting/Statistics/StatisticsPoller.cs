using RedisLib;
using RedisLib.Connections;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Statistics;

/// <summary>Polls the data nodes of a topology for statistics every two seconds, using one connection per node.</summary>
/// <param name="plan">The plan of the topology.</param>
/// <param name="connect">Creates a connection to the node with the given name.</param>
/// <param name="time">The time provider.</param>
internal sealed class StatisticsPoller(
    TopologyPlan plan, Func<string, CancellationToken, Task<NodeConnection>> connect, TimeProvider time) : IAsyncDisposable
{
    /// <summary>
    /// The polling interval. It is short enough to show changes in load, and each poll costs a server about 50 microseconds.
    /// </summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, NodeConnection> _connections = new(StringComparer.Ordinal);
    private TopologyStatistics _latest = TopologyStatistics.None;

    /// <summary>Gets the statistics from the most recent poll.</summary>
    public TopologyStatistics Latest => Volatile.Read(ref _latest);

    /// <summary>Polls the nodes until canceled. If a poll fails, the statistics are cleared until the next successful poll.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        do
        {
            try
            {
                Volatile.Write(ref _latest, await PollAsync(cancellationToken).ConfigureAwait(false));
            }
            catch (Exception) when (!cancellationToken.IsCancellationRequested)
            {
                Volatile.Write(ref _latest, TopologyStatistics.None);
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

    private async Task<TopologyStatistics> PollAsync(CancellationToken cancellationToken)
    {
        var nodes = plan.DataMembers.ToArray();
        foreach (var former in _connections.Keys.Except(nodes).ToArray())
        {
            _connections.Remove(former, out var connection);
            await connection!.DisposeAsync().ConfigureAwait(false);
        }

        var servers = new List<NodeConnection>();
        foreach (var node in nodes)
        {
            servers.Add(await GetConnectionAsync(node, cancellationToken).ConfigureAwait(false));
        }

        var results = await Task.WhenAll(servers.Select(server => QueryAsync(server, cancellationToken))).ConfigureAwait(false);
        return new TopologyStatistics(results.OfType<KeyValuePair<RedisEndpoint, NodeStatistics>>().ToDictionary());
    }

    private async Task<NodeConnection> GetConnectionAsync(string node, CancellationToken cancellationToken)
    {
        if (!_connections.TryGetValue(node, out var connection))
        {
            connection = await connect(node, cancellationToken).ConfigureAwait(false);
            _connections.Add(node, connection);
        }

        return connection;
    }

    /// <summary>Queries a server for its statistics. Returns null if the request fails.</summary>
    private static async Task<KeyValuePair<RedisEndpoint, NodeStatistics>?> QueryAsync(
        NodeConnection connection, CancellationToken cancellationToken)
    {
        try
        {
            var reply = await connection.ExecuteAsync(NodeStatistics.InfoCommand, cancellationToken).ConfigureAwait(false);
            return new(connection.Endpoint, NodeStatistics.Read(ReplyFields.ParseInfo(reply)));
        }
        catch (RedisException)
        {
            return null;
        }
    }
}
