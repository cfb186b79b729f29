using TestServers;

namespace RedisLib.IntegrationTests.Modes;

/// <summary>
/// Tests writes to a master that hangs and is replaced. When the old master resumes, it still acts as a master, and any writes that it
/// acknowledges are lost once it is demoted.
/// </summary>
public sealed class PausedMasterTests
{
    private static readonly TimeSpan LongTimeout = TimeSpan.FromHours(1);

    public static TheoryData<RedisMode> Modes => [RedisMode.MasterReplica, RedisMode.Sentinel, RedisMode.Cluster];

    [Theory]
    [MemberData(nameof(Modes))]
    [Trait("Duration", "Long")]
    public Task A_pending_write_to_a_paused_master_fails_after_a_failover(RedisMode mode) => CheckAsync(mode, resumes: false);

    /// <summary>
    /// Verifies that a late acknowledgment from a replaced master isn't reported as success. Cluster mode is excluded because a test can't
    /// observe when the client learns of a shard's new master.
    /// </summary>
    [Theory]
    [InlineData(RedisMode.MasterReplica)]
    [InlineData(RedisMode.Sentinel)]
    [Trait("Duration", "Long")]
    public Task A_write_acknowledged_by_a_replaced_master_is_not_reported_as_successful(RedisMode mode) => CheckAsync(mode, resumes: true);

    /// <summary>Writes to a master that is paused while another server replaces it.</summary>
    /// <param name="mode">The topology mode.</param>
    /// <param name="resumes">Whether to resume the old master after the client has discovered the new master.</param>
    private static async Task CheckAsync(RedisMode mode, bool resumes)
    {
        await using var topology = await FormedTopology.CreateAsync(mode);
        await using var client = RedisConnection.Create(
            FormedTopology.OptionsFor(topology.Servers) with { CommandTimeout = LongTimeout, OperationTimeout = LongTimeout });
        var old = (await client.WriteAsync("after", "1"u8.ToArray())).ServedBy;

        topology.Server(old).Pause();
        var write = client.WriteAsync("after", "3"u8.ToArray()).AsTask();
        if (mode == RedisMode.MasterReplica)
        {
            await PromoteManuallyAsync(topology);
        }

        if (resumes)
        {
            await Eventually.Is(() => Task.FromResult(client.MasterEndpoint is { } master && master != old));
            topology.Server(old).Resume();
        }
        else
        {
            await topology.WriteToAnotherMasterAsync(old);
        }

        var exception = await Assert.ThrowsAsync<RedisUnavailableException>(() => write.WaitAsync(Eventually.DefaultDeadline));

        Assert.True(exception.MayHaveBeenApplied);
    }

    private static async Task PromoteManuallyAsync(FormedTopology topology)
    {
        var (now, other) = (topology.Servers.DataNodes[1].Endpoint, topology.Servers.DataNodes[2].Endpoint);
        await topology.RunAsync(now, RedisCommand.Create("REPLICAOF", "NO", "ONE"));
        await topology.RunAsync(other, RedisCommand.Create("REPLICAOF", now.Host, now.Port));
    }
}
