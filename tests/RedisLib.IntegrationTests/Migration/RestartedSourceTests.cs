using RaftNode.Tests;
using RedisLib.Administration.Migration;
using RedisLib.IntegrationTests.Modes;
using TestServers;
using static RedisLib.IntegrationTests.Migration.Sides;

namespace RedisLib.IntegrationTests.Migration;

/// <summary>Tests migrations whose source is restarted or replaced while the target is replicating from it.</summary>
public sealed class RestartedSourceTests
{
    [Fact]
    public async Task A_redis_target_is_detached_while_its_source_is_down_and_keeps_its_copy()
    {
        await using var source = await StartAsync();
        await using var target = await StartAsync();
        await using var migration = new RedisMigration(source.Options().To(target.Options()));
        await CopyAsync(migration, () => source.SendAsync("SET", "key", 1));

        await source.KillAsync();
        var running = migration.RunAsync(overwrite: true);
        await Eventually.Is(async () =>
            (await target.SendAsync("INFO", "replication")).Contains("master_port:0", StringComparison.Ordinal));
        await source.RestartAsync();

        await AssertRejectedAsync("has restarted", running);
        Assert.Equal(MigrationPhase.SourceRestarted, await migration.ReadPhaseAsync());
        await migration.KeepTargetAsync();
        Assert.Equal(("2", "READONLY"), (await target.SendAsync("INCR", "key"), await source.SendAsync("INCR", "key")));
    }

    /// <summary>Uses a proxy that reports Redis version 7 to simulate an older RaftNode without <c>replica-protect-data</c>.</summary>
    [Theory]
    [InlineData(RedisMode.MasterReplica)]
    [InlineData(RedisMode.Raft)]
    public async Task An_old_RaftNode_target_is_detached_while_its_source_is_down_and_keeps_its_copy(RedisMode mode)
    {
        await using var source = await StartAsync();
        await using var group = mode == RedisMode.Raft ? await InProcess.FormGroupAsync(1) : null;
        await using var server = group is null ? await InProcess.StartAsync() : null;
        var target = server ?? group!.Servers[0];
        await using var proxy = new TcpProxy(target.Endpoint) { EditReply = reply => reply.Replace("redis_version:8", "redis_version:7") };
        var options = new RedisOptions { Mode = mode, Endpoints = [proxy.Endpoint] }.WithLongTimeouts();
        await using var migration = new RedisMigration(source.Options().To(options));
        await CopyAsync(migration, () => source.SendAsync("SET", "key", 1));

        await source.KillAsync();
        var running = migration.RunAsync(overwrite: true);
        await Eventually.Is(async () => (await RaftGroupServers.SendAsync(target, "INFO")).AsString().Contains("master_port:0"));
        await source.RestartAsync();

        await AssertRejectedAsync("has restarted", running);
        Assert.Equal(MigrationPhase.SourceRestarted, await migration.ReadPhaseAsync());
        await migration.KeepTargetAsync();
        Assert.Equal(
            ("2", "READONLY"), (await RaftGroupServers.SendForTextAsync(target, "INCR", "key"), await source.SendAsync("INCR", "key")));
    }

    [Fact]
    public async Task A_group_copies_a_restarted_source_only_after_a_cancellation_and_with_overwrite()
    {
        await using var source = await Side.StartAsync(isGroup: false);
        await using var target = await Side.StartAsync(isGroup: true);
        await using var migration = new RedisMigration(source.Options.To(target.Options));
        await CopyAsync(migration, () => source.SendAsync("SET key old"));

        await source.CrashAsync();
        await source.SendAsync("SET key new");

        await AssertRejectedAsync(nameof(MigrationPhase.SourceRestarted), migration.RunAsync(overwrite: true));
        await migration.CancelAsync();
        await AssertRejectedAsync("can be kept only", migration.KeepTargetAsync());
        await AssertRejectedAsync("contains data", migration.RunAsync());
        Assert.Equal("old", await target.SendAsync("GET key"));
        await migration.RunAsync(overwrite: true);
        Assert.Equal("new", await target.SendAsync("GET key"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_target_replicates_from_a_new_master_only_if_that_master_was_a_replica_of_the_source(bool wasReplica)
    {
        await using var first = await StartAsync();
        await using var second = await StartAsync($"replicaof 127.0.0.1 {first.Endpoint.Port}");
        await using var target = await Side.StartAsync(isGroup: true);
        await using var migration = new RedisMigration(
            (first.Options() with { Endpoints = [first.Endpoint, second.Endpoint] }).To(target.Options));
        await CopyAsync(migration, () => first.SendAsync("SET", "key", 1));
        await Eventually.Is(async () => await second.SendAsync("EXISTS", "key") == "1");

        await first.KillAsync();
        await (wasReplica ? Task.CompletedTask : second.RestartAsync());
        await second.SendAsync("REPLICAOF", "NO", "ONE");

        await (wasReplica ? migration.RunAsync() : AssertRejectedAsync("was replaced", migration.RunAsync()));
        Assert.Equal(wasReplica ? "2" : "READONLY", await target.SendAsync("INCR key"));
        Assert.Equal("1", await target.SendAsync("EXISTS key"));
    }

    /// <summary>
    /// Starts replication and then writes to the source, so that the RDB files left by the full resynchronization are out of date.
    /// </summary>
    private static async Task CopyAsync(RedisMigration migration, Func<Task> write)
    {
        await migration.PointAsync();
        await migration.WaitUntilCaughtUpAsync();
        await write();
        await migration.WaitUntilCaughtUpAsync();
    }
}
