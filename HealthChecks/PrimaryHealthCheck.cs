using Microsoft.Extensions.Diagnostics.HealthChecks;
using StackExchange.Redis;

namespace RedisTopologies.HealthChecks;

/// <summary>Checks that the app's own connection can reach the primary, or the primary of every shard in a cluster.</summary>
/// <param name="connect">Returns the connection. The first call might block while it connects, or throw.</param>
internal sealed class PrimaryHealthCheck(Func<IConnectionMultiplexer> connect) : IHealthCheck
{
    /// <summary>The time limit for a check. It's shorter than the client's default command timeout of 5 seconds.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var failure = context.Registration.FailureStatus;
        try
        {
            return await Task.Run(() => CheckAsync(failure), cancellationToken).WaitAsync(Timeout, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return new HealthCheckResult(failure, $"A Redis primary didn't respond within {Timeout.Seconds} seconds.");
        }
    }

    private async Task<HealthCheckResult> CheckAsync(HealthStatus failure)
    {
        try
        {
            return await FindErrorAsync(connect()).ConfigureAwait(false) is { } error
                ? new HealthCheckResult(failure, error)
                : HealthCheckResult.Healthy();
        }
        catch (Exception exception)
        {
            return new HealthCheckResult(failure, "A Redis primary is unavailable.", exception);
        }
    }

    private static async Task<string?> FindErrorAsync(IConnectionMultiplexer connection)
    {
        var primaries = Array.FindAll(connection.GetServers(), server => server is { IsConnected: true, IsReplica: false });
        if (primaries.Length == 0)
        {
            return "The client isn't connected to a Redis primary.";
        }

        if (GetClusterLayout(connection) is { } layout)
        {
            return await FindClusterErrorAsync(layout, primaries).ConfigureAwait(false);
        }

        // Let the client choose the server, as it does for a write. A former primary can still be connected.
        await connection.GetDatabase().PingAsync(CommandFlags.DemandMaster).ConfigureAwait(false);
        return null;
    }

    /// <summary>Returns the client's latest copy of the cluster layout, or null if the servers aren't a cluster.</summary>
    /// <remarks>
    /// Reading the layout from a node would require allowAdmin. The client refreshes the copy of its first connected endpoint whenever a
    /// connection is lost or restored. A node that hasn't joined the cluster knows of no slots, so the first copy with slots is preferred.
    /// </remarks>
    private static ClusterConfiguration? GetClusterLayout(IConnectionMultiplexer connection)
    {
        var configured = connection.GetEndPoints(configuredOnly: true);
        return connection.GetServers()
            .Where(server => server is { IsConnected: true, ServerType: ServerType.Cluster })
            .OrderBy(server => Array.IndexOf(configured, server.EndPoint) is >= 0 and var index ? index : int.MaxValue)
            .Select(server => server.ClusterConfiguration)
            .OfType<ClusterConfiguration>()
            .MaxBy(layout => layout.Nodes.Any(node => node.Slots.Count > 0));
    }

    private static async Task<string?> FindClusterErrorAsync(ClusterConfiguration layout, IServer[] primaries)
    {
        // The layout can predate a failover, so accept any member of a shard that the client now treats as a primary.
        var owners = layout.Nodes.Where(node => node is { IsReplica: false, Slots.Count: > 0 }).ToArray();
        var results = await Task.WhenAll(owners.Select(owner => IsAnyServingAsync(
            primaries.Where(server => owner.Children.Append(owner).Any(member => server.EndPoint.Equals(member.EndPoint))))))
            .ConfigureAwait(false);
        return owners.Length == 0 ? "The Redis cluster has no assigned slots."
            : Array.IndexOf(results, false) is >= 0 and var failed ? $"No Redis primary is serving slots {owners[failed].Slots[0]}."
            : null;
    }

    /// <summary>Returns as soon as one node is serving, so that an unresponsive former primary doesn't delay the check.</summary>
    private static async Task<bool> IsAnyServingAsync(IEnumerable<IServer> nodes)
    {
        var pending = nodes.Select(IsServingAsync).ToList();
        while (pending.Count > 0)
        {
            var completed = await Task.WhenAny(pending).ConfigureAwait(false);
            if (await completed.ConfigureAwait(false))
            {
                return true;
            }

            pending.Remove(completed);
        }

        return false;
    }

    private static async Task<bool> IsServingAsync(IServer node)
    {
        try
        {
            try
            {
                var info = await node.ExecuteAsync("CLUSTER", "INFO").ConfigureAwait(false);
                return info.ToString().Contains("cluster_state:ok", StringComparison.Ordinal);
            }
            catch (Exception exception) when (exception is RedisCommandException or RedisServerException)
            {
                // An ACL can deny CLUSTER INFO, and the client sends it only with allowAdmin.
                await node.PingAsync().ConfigureAwait(false);
                return true;
            }
        }
        catch (Exception exception) when (exception is RedisException or RedisTimeoutException)
        {
            return false;
        }
    }
}
