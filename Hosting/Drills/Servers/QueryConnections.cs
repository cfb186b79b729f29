using RedisLib;
using RedisLib.Connections;
using RedisLib.Resp;
using RedisTopologies.Hosting.Control.Lifecycle;

namespace RedisTopologies.Hosting.Drills.Servers;

/// <summary>Keeps one direct connection to each primary, for the reads that a drill repeats. This class isn't thread-safe.</summary>
internal sealed class QueryConnections(TopologyController controller, DrillServers servers) : IAsyncDisposable
{
    /// <summary>The timeout for a read. It's short, because the read is repeated anyway and its server may have been killed.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private readonly Dictionary<string, NodeConnection> _connections = [];

    /// <summary>Sends a read to each primary until one has its key. Returns null if none of them runs it.</summary>
    public async Task<RespValue?> TryQueryAsync(RedisCommand command, CancellationToken cancellationToken)
    {
        foreach (var server in servers.Primaries)
        {
            var connection = _connections.GetValueOrDefault(server) ?? (_connections[server] =
                new(await controller.GetConnectionOptionsAsync(server, Timeout, cancellationToken).ConfigureAwait(false)));
            try
            {
                await connection.WaitUntilConnectedAsync(cancellationToken).ConfigureAwait(false);
                return await connection.ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
            }
            catch (RedisException)
            {
                // The server is failing, or another shard has the key.
            }
        }

        return null;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var connection in _connections.Values)
        {
            await connection.DisposeAsync().ConfigureAwait(false);
        }
    }
}
