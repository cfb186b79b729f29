using RedisLib.Administration.Migration;
using TestServers;
using static RedisLib.IntegrationTests.Migration.Sides;

namespace RedisLib.IntegrationTests.Migration;

/// <summary>Tests how apps behave when the migrator exits in the middle of a switchover, after the source has been retired.</summary>
public sealed class InterruptedSwitchTests
{
    private static readonly RedisCommand Get = RedisCommand.Create("GET", "key");
    private static readonly RedisCommand Increment = RedisCommand.Create("INCR", "key");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Reads_continue_and_waiting_writes_go_to_the_side_that_becomes_writable(bool intoGroup)
    {
        await using var source = await Side.StartAsync(isGroup: !intoGroup);
        await using var target = await Side.StartAsync(isGroup: intoGroup);
        await using var migration = await CatchUpAsync(source, target);
        await target.SendAsync("ACL SETUSER app on >secret ~* +@all -@admin");
        await RedisMigration.RetireAsync(source.Options);
        await using var application = Connect(source, target.Options with { User = "app", Password = "secret" });

        var writing = application.ExecuteAsync(Increment).AsTask();

        Assert.Equal("1", (await application.QueryAsync(Get)).AsString());
        Assert.Equal("1", (await application.ReadAsync("key")).Text);
        Assert.False(writing.IsCompleted);
        await (intoGroup ? migration.CancelAsync() : migration.RunAsync());
        Assert.Equal(2, (await writing).AsInt64());
        Assert.Equal("2", await (intoGroup ? source : target).SendAsync("GET key"));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [Trait("Duration", "Long")]
    public async Task Applications_complete_the_switch_or_roll_it_back_if_the_target_lacks_a_write(bool intoGroup, bool hasAll)
    {
        await using var source = await Side.StartAsync(isGroup: !intoGroup);
        await using var target = await Side.StartAsync(isGroup: intoGroup);
        await using var migration = await CatchUpAsync(source, target);
        if (!hasAll)
        {
            await source.SendAsync("ACL SETUSER default -psync -sync");
            await source.SendAsync("CLIENT KILL TYPE replica");
            await source.SendAsync("SET late 1");
        }

        await RedisMigration.RetireAsync(source.Options);
        await using var first = Connect(source, target.Options);
        await using var second = Connect(source, target.Options);

        await Task.WhenAll(first.ExecuteAsync(Increment).AsTask(), second.ExecuteAsync(Increment).AsTask());

        var (master, other) = hasAll ? (target, source) : (source, target);
        Assert.Equal(("4", "READONLY"), (await master.SendAsync("INCR key"), await other.SendAsync("INCR key")));
    }

    [Fact]
    public async Task A_rollback_prevents_a_promotion_that_was_decided_before_it()
    {
        await using var source = await Side.StartAsync(isGroup: false);
        await using var target = await Side.StartAsync(isGroup: false);
        await using var migration = await CatchUpAsync(source, target);
        await RedisMigration.RetireAsync(source.Options);
        await using var toSource = new TcpProxy(source.Endpoint);
        await using var from = new MigrationSide(source.Options with { Endpoints = [toSource.Endpoint] });
        await using var to = new MigrationSide(target.Options);
        var recovery = new SwitchRecovery(from, to);
        toSource.Arm("REWRITE", afterReply: false, () => migration.CancelAsync());

        await Assert.ThrowsAsync<RedisAdministrationException>(() => recovery.RecoverAsync(recovery.IsInterrupted, default));

        Assert.Equal(("2", "READONLY"), (await source.SendAsync("INCR key"), await target.SendAsync("INCR key")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_rollback_fails_if_the_target_was_promoted_first(bool intoGroup)
    {
        await using var source = await Side.StartAsync(isGroup: !intoGroup);
        await using var target = await Side.StartAsync(isGroup: intoGroup);
        await using var migration = await CatchUpAsync(source, target);
        await RedisMigration.RetireAsync(source.Options);
        await using var toTarget = new TcpProxy(target.Endpoint);
        await using var late = new RedisMigration(source.Options.To(target.Options with { Endpoints = [toTarget.Endpoint] }));
        toTarget.Arm("REPLICAOF", afterReply: false, () => migration.RunAsync());

        await AssertRejectedAsync("promoted in the meantime", late.CancelAsync());

        Assert.Equal(("2", "READONLY"), (await target.SendAsync("INCR key"), await source.SendAsync("INCR key")));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task A_delayed_rollback_fails_if_a_later_switchover_promoted_the_target(bool fromGroup, bool intoGroup)
    {
        await using var source = await Side.StartAsync(fromGroup);
        await using var target = await Side.StartAsync(intoGroup);
        await using var migration = await CatchUpAsync(source, target);
        await RedisMigration.RetireAsync(source.Options);
        await using var from = new MigrationSide(source.Options);
        await using var to = new MigrationSide(target.Options);
        var (staleSource, staleTarget) = (await from.WaitForMasterAsync(default), await to.WaitForMasterAsync(default));
        await migration.CancelAsync();
        await migration.RunAsync(overwrite: true);
        await target.SendAsync("INCR key");

        await AssertRejectedAsync("promoted in the meantime", new SwitchRecovery(from, to).RollBackAsync(staleSource, staleTarget));

        Assert.Equal(("3", "READONLY"), (await target.SendAsync("INCR key"), await source.SendAsync("INCR key")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Apps_do_not_switch_to_a_target_that_restarted_from_an_older_snapshot(bool fromGroup)
    {
        await using var source = await Side.StartAsync(fromGroup);
        await using var target = await Side.StartAsync(isGroup: false);
        await using var migration = await CatchUpAsync(source, target);
        await source.SendAsync("INCR key");
        await migration.RunAsync();

        await target.CrashAsync();

        await AssertNotFollowedAsync(source, target, "its copy ends");
        await migration.CancelAsync();
        Assert.Equal(("3", "READONLY"), (await source.SendAsync("INCR key"), await target.SendAsync("INCR key")));
    }

    [Theory]
    [InlineData(true, "PING")]
    [InlineData(true, "SET stray 1")]
    [InlineData(false, "PING")]
    [InlineData(false, "SET stray 1")]
    public async Task Apps_do_not_switch_to_a_target_that_started_empty(bool isGroup, string command)
    {
        await using var source = await Side.StartAsync(isGroup: false);
        await using var target = await Side.StartAsync(isGroup);
        await source.SendAsync("MSET key 1 other 1");
        await RedisMigration.RetireAsync(source.Options);
        await target.SendAsync(command);

        await AssertNotFollowedAsync(source, target, "is missing its data");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Apps_switch_to_a_target_that_was_flushed_after_the_switchover(bool intoGroup)
    {
        await using var source = await Side.StartAsync(isGroup: !intoGroup);
        await using var target = await Side.StartAsync(isGroup: intoGroup);
        await using var migration = await CatchUpAsync(source, target);
        await migration.RunAsync();
        await source.SendAsync("PUBLISH channel message");
        await target.SendAsync("FLUSHALL");
        await using var application = Connect(source, target.Options);

        Assert.Equal(1, (await application.ExecuteAsync(Increment)).AsInt64());
    }

    private static IRedisConnection Connect(Side source, RedisOptions target) =>
        RedisConnection.Create(source.Options with { MigrationTarget = target });

    private static async Task AssertNotFollowedAsync(Side source, Side target, string reason)
    {
        await using var migration = new RedisMigration(source.Options.To(target.Options));
        Assert.Equal(MigrationPhase.TargetLostData, await migration.ReadPhaseAsync());
        await using var application = RedisConnection.Create(
            source.Options with { MigrationTarget = target.Options, OperationTimeout = TimeSpan.FromMilliseconds(100) });

        await Eventually.Is(async () => await Record.ExceptionAsync(async () => await application.QueryAsync(Get))
            is RedisUnavailableException failure && failure.Message.Contains(reason, StringComparison.Ordinal));
    }

    private static async Task<RedisMigration> CatchUpAsync(Side source, Side target)
    {
        var migration = new RedisMigration(source.Options.To(target.Options));
        await source.SendAsync("SET key 1");
        await migration.PointAsync();
        await migration.WaitUntilCaughtUpAsync();
        return migration;
    }
}
