using RedisLib.Connections;
using RedisLib.Modes.Sentinel;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Sentinel;

/// <summary>Verifies that a manual failover is safe if the leading sentinel is late to announce the replica that it promoted.</summary>
public sealed class LateAnnouncementTests
{
    /// <summary>How late the announcement is. In this time, the other sentinels see the replica's new role at least twice.</summary>
    private const int DelayMilliseconds = 2500;

    [Fact]
    public async Task The_other_sentinels_do_not_demote_the_promoted_replica()
    {
        await using var topology = await CreateTopologyAsync();
        await IgnoreAsync(topology, "SLAVEOF");
        var failover = topology.Administrator.FailOverAsync(null, CancellationToken.None);
        var candidate = await PromoteUnnoticedAsync(topology);

        await Eventually.Is(async () => (await ReadAsync(topology, sentinel: 1)).Replicas.Any(replica => replica.Endpoint == candidate
            && replica.Fields["role-reported"] == "master" && replica.Number("role-reported-time") > DelayMilliseconds));
        await RestoreCommandsAsync(topology);

        Assert.Equal(candidate, (await failover).NewMaster);
        Assert.All(
            topology.Servers.Sentinels,
            sentinel => Assert.DoesNotContain($"+convert-to-slave slave {candidate} ", sentinel.Log, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Neither_master_gets_writes_until_the_announcement()
    {
        await using var topology = await CreateTopologyAsync();
        await IgnoreAsync(topology, "SLAVEOF");
        var failover = RedisCommand.Create("SENTINEL", "FAILOVER", SentinelServers.ServiceName);
        await Eventually.Is(async () => !(await topology.RunAsync(Leader(topology), failover)).IsError);
        var candidate = await PromoteUnnoticedAsync(topology);

        await Eventually.Is(() => topology.Connection.MasterEndpoint is null);
        var write = topology.WriteAsync("key", "value").AsTask();
        await using var impatient = RedisConnection.Create(FormedTopology.OptionsFor(topology.Servers).WithShortTimeout());
        await Eventually.Is(async () =>
            (await Assert.ThrowsAsync<RedisUnavailableException>(async () => await impatient.WriteAsync("other", "value"u8.ToArray())))
            .Message.Contains($"{candidate} was promoted, but the sentinels have not announced it yet", StringComparison.Ordinal));
        Assert.False(write.IsCompleted);
        await RestoreCommandsAsync(topology);

        Assert.Equal(candidate, (await write).ServedBy);
    }

    /// <summary>Creates a topology whose first sentinel doesn't abort a failover while the test delays it.</summary>
    private static async Task<FormedTopology> CreateTopologyAsync()
    {
        var topology = await FormedTopology.CreateAsync(RedisMode.Sentinel);
        await ConfigureLeaderAsync(topology, "failover-timeout", (long)Eventually.DefaultDeadline.TotalMilliseconds);
        return topology;
    }

    /// <summary>Promotes the replica that the leading sentinel selected, without letting that sentinel see the new role.</summary>
    private static async Task<RedisEndpoint> PromoteUnnoticedAsync(FormedTopology topology)
    {
        await Eventually.Is(() => topology.Servers.Sentinels[0].Log.Contains("+failover-state-wait-promotion", StringComparison.Ordinal));
        await IgnoreAsync(topology, "INFO");
        var candidate = (await ReadAsync(topology, sentinel: 0)).Promoting!.Value;
        await topology.RunAsync(candidate, RedisCommand.Create("REPLICAOF", "NO", "ONE"));
        return candidate;
    }

    /// <summary>Makes the leading sentinel send <c>PING</c> instead of a command.</summary>
    private static Task IgnoreAsync(FormedTopology topology, string command) =>
        ConfigureLeaderAsync(topology, "rename-command", command, "PING");

    private static Task RestoreCommandsAsync(FormedTopology topology) =>
        ConfigureLeaderAsync(topology, "rename-command", "SLAVEOF", "SLAVEOF", "rename-command", "INFO", "INFO");

    private static async Task ConfigureLeaderAsync(FormedTopology topology, params RedisArgument[] settings) =>
        await topology.RunAsync(Leader(topology), RedisCommand.Create("SENTINEL", ["SET", SentinelServers.ServiceName, .. settings]));

    private static RedisEndpoint Leader(FormedTopology topology) => topology.Servers.Sentinels[0].Endpoint;

    private static async Task<SentinelReport> ReadAsync(FormedTopology topology, int sentinel)
    {
        await using var connection = new NodeConnection(new() { Endpoint = topology.Servers.Sentinels[sentinel].Endpoint });
        await connection.WaitUntilConnectedAsync();
        return (await SentinelReport.ReadAsync(
            [connection], SentinelServers.ServiceName, Eventually.DefaultDeadline, CancellationToken.None))[0];
    }
}
