using RedisLib.Connections;
using RedisLib.Modes.Sentinel;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Sentinel;

/// <summary>Verifies that clients wait if the leading sentinel is late to announce the replica that it promoted.</summary>
/// <remarks>The tests delay a sentinel by renaming one of the commands that it sends to <c>PING</c>.</remarks>
public sealed class LateAnnouncementTests
{
    // Without INFO, the leading sentinel doesn't see the promotion. Without PUBLISH, it announces the new master only to clients.
    [Theory]
    [InlineData("INFO")]
    [InlineData("PUBLISH")]
    [Trait("Duration", "Long")]
    public async Task Neither_master_gets_writes_until_the_announcement(string blockedCommand)
    {
        await using var topology = await CreateTopologyAsync();
        await using var client = RedisConnection.Create(FormedTopology.OptionsFor(topology.Servers).WithShortTimeout());
        await Eventually.Is(() => client.MasterEndpoint is not null);
        var failover = RedisCommand.Create("SENTINEL", "FAILOVER", SentinelServers.ServiceName);
        var first = topology.Servers.Sentinels[0];
        await Eventually.Is(async () =>
            (await ReadAsync(first)).IsFailingOver || !(await topology.RunAsync(first.Endpoint, failover)).IsError);
        var (leader, promoted) = await PromoteAsync(topology, blockedCommand);
        await Eventually.Is(async () =>
            client.MasterEndpoint is null && (blockedCommand == "INFO" || (await ReadAsync(leader)).CurrentMaster == promoted));

        var error = await Assert.ThrowsAsync<RedisUnavailableException>(async () => await client.WriteAsync("key", "value"u8.ToArray()));

        Assert.Contains($"{promoted} was promoted, but the sentinels have not announced it yet", error.Message, StringComparison.Ordinal);
        Assert.False(error.MayHaveBeenApplied);
        await ConfigureAsync(topology, [leader], "rename-command", blockedCommand, blockedCommand);
        await Eventually.Is(async () => (await client.WriteAsync("key", "value"u8.ToArray())).ServedBy == promoted);
    }

    /// <summary>Creates a topology in which a failover stops after a sentinel has selected the replica to promote.</summary>
    private static async Task<FormedTopology> CreateTopologyAsync()
    {
        var topology = await FormedTopology.CreateAsync(RedisMode.Sentinel);
        var timeout = (long)Eventually.DefaultDeadline.TotalMilliseconds;
        await ConfigureAsync(topology, topology.Servers.Sentinels, "failover-timeout", timeout, "rename-command", "SLAVEOF", "PING");
        return topology;
    }

    /// <summary>Blocks a command of the leading sentinel, and then promotes the replica that it selected.</summary>
    private static async Task<(RedisProcess Leader, RedisEndpoint Promoted)> PromoteAsync(FormedTopology topology, string blockedCommand)
    {
        static bool IsLeader(RedisProcess sentinel) => sentinel.Log.Contains("+failover-state-wait-promotion", StringComparison.Ordinal);

        await Eventually.Is(() => topology.Servers.Sentinels.Any(IsLeader));
        var leader = topology.Servers.Sentinels.First(IsLeader);
        await ConfigureAsync(topology, topology.Servers.Sentinels.Except([leader]), "rename-command", "SLAVEOF", "SLAVEOF");
        await ConfigureAsync(topology, [leader], "rename-command", blockedCommand, "PING");
        var promoted = (await ReadAsync(leader)).Promoting!.Value;
        await topology.RunAsync(promoted, RedisCommand.Create("REPLICAOF", "NO", "ONE"));
        return (leader, promoted);
    }

    private static async Task ConfigureAsync(
        FormedTopology topology, IEnumerable<RedisProcess> sentinels, params RedisArgument[] settings) =>
        await Task.WhenAll(sentinels.Select(sentinel =>
            topology.RunAsync(sentinel.Endpoint, RedisCommand.Create("SENTINEL", ["SET", SentinelServers.ServiceName, .. settings]))));

    private static async Task<SentinelReport> ReadAsync(RedisProcess sentinel)
    {
        await using var connection = new NodeConnection(new() { Endpoint = sentinel.Endpoint });
        await connection.WaitUntilConnectedAsync();
        return (await SentinelReport.ReadAsync(
            [connection], SentinelServers.ServiceName, Eventually.DefaultDeadline, CancellationToken.None))[0];
    }
}
