using System.Text.Json.Nodes;
using RedisLib;
using RedisLib.Administration;
using TestServers;

namespace Failover;

/// <summary>The RaftNode servers for a Raft group failover benchmark.</summary>
internal sealed class RaftServers(RaftGroupServers group) : IServers
{
    /// <summary>The name of the log file in each server's data directory.</summary>
    private const string LogFile = "server.log";

    public TopologySpecification Specification => group.Specification;

    public IReadOnlyList<RedisEndpoint> Seeds => [.. group.Servers.Select(server => server.Endpoint)];

    public static async Task<RaftServers> StartAsync() => new(await RaftGroupServers.StartAsync(3, "--logfile", LogFile));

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

    public Task WaitForReplicasAsync(RedisEndpoint master, string key) => Task.CompletedTask;

    public TimeSpan? TimeUntilPromotion(DateTime since) => group.Servers
        .SelectMany(server => File.ReadLines(Path.Combine(server.DataDirectory, LogFile)))
        .Where(line => line.Contains("role is Leader", StringComparison.Ordinal))
        .Select(line => (TimeSpan?)(((DateTimeOffset)JsonNode.Parse(line)!["time"]!).LocalDateTime - since))
        .Where(after => after >= TimeSpan.Zero)
        .Min();

    public ValueTask DisposeAsync() => group.DisposeAsync();

    private RaftNodeProcess Find(RedisEndpoint endpoint) => group.Servers.Single(server => server.Endpoint == endpoint);
}
