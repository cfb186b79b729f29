using RedisLib;
using RedisLib.Administration;
using RedisLib.Connections;
using TestServers;

namespace Failover;

/// <summary>The redis-server processes for a master-replica, Sentinel or Cluster failover benchmark.</summary>
internal sealed class RedisServers(ServerGroup group) : IServers
{
    public TopologySpecification Specification => group.Specification;

    public IReadOnlyList<RedisEndpoint> Seeds =>
        [.. (group.Sentinels is [] ? group.DataNodes : group.Sentinels).Select(server => server.Endpoint)];

    public Task InjectFaultAsync(RedisEndpoint victim, Fault fault)
    {
        if (fault == Fault.Kill)
        {
            return Find(victim).KillAsync();
        }

        Find(victim).Pause();
        return Task.CompletedTask;
    }

    public void Resume(RedisEndpoint victim) => Find(victim).Resume();

    public async Task WaitForReplicasAsync(RedisEndpoint master, string key)
    {
        await using var node = new NodeConnection(new() { Endpoint = master });
        await node.WaitUntilConnectedAsync();
        var replicas = (group.DataNodes.Count / (group is ClusterServers cluster ? cluster.Masters : 1)) - 1;

        // WAIT only covers writes made on the same connection, so write a key first.
        await node.ExecuteAsync(RedisCommand.Create("SET", key, 1));
        await node.ExecuteAsync(RedisCommand.Create("WAIT", replicas, 0));
    }

    public TimeSpan? TimeUntilPromotion(DateTime since) => PromotionLog.TimeUntilPromotion(group.DataNodes, since);

    public ValueTask DisposeAsync() => group.DisposeAsync();

    private RedisProcess Find(RedisEndpoint endpoint) => group.DataNodes.Single(server => server.Endpoint == endpoint);
}
