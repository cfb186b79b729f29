using RedisLib;
using RedisLib.Administration;
using TestServers;

namespace Failover;

/// <summary>RaftNode servers, which are to be a Raft group.</summary>
internal sealed class RaftServers(RaftGroupServers group) : IServers
{
    public TopologySpecification Specification => group.Specification;

    public IReadOnlyList<RedisEndpoint> Seeds => [.. group.Servers.Select(server => server.Endpoint)];

    public Task HitAsync(RedisEndpoint victim, Fault fault)
    {
        if (fault == Fault.Kill)
        {
            return Find(victim).KillAsync();
        }

        Find(victim).Pause();
        return Task.CompletedTask;
    }

    public void Resume(RedisEndpoint victim) => Find(victim).Resume();

    public Task WaitForReplicasAsync(RedisEndpoint master, string key) => Task.CompletedTask;

    public TimeSpan? TimeUntilPromotion(DateTime moment) => null;

    public ValueTask DisposeAsync() => group.DisposeAsync();

    private RaftNodeProcess Find(RedisEndpoint endpoint) => group.Servers.Single(server => server.Endpoint == endpoint);
}
