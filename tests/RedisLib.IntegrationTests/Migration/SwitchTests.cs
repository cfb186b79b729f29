using RedisLib.Administration;
using RedisLib.Administration.Migration;
using TestServers;
using TestServers.Migration;
using static RedisLib.IntegrationTests.Migration.Sides;

namespace RedisLib.IntegrationTests.Migration;

public sealed class SwitchTests : IAsyncLifetime
{
    private RedisProcess _source = null!;
    private RedisProcess _target = null!;
    private RedisMigration _migration = null!;

    private RedisOptions AppOptions => _source.Options() with { MigrationTarget = _target.Options() };

    public async Task InitializeAsync()
    {
        (_source, _target) = (await StartAsync(), await StartAsync());
        _migration = new RedisMigration(_source.Options().To(_target.Options()));
        await _source.SendAsync("SET", "key", "old");
    }

    public async Task DisposeAsync()
    {
        await _migration.DisposeAsync();
        await _source.DisposeAsync();
        await _target.DisposeAsync();
    }

    [Fact]
    public async Task The_retired_source_keeps_its_data_and_stays_read_only_after_a_restart_or_repair()
    {
        Assert.True((await _migration.RunAsync()).IsSaved);
        Assert.Equal("old", await _source.SendAsync("GET", "key"));
        await _source.RestartAsync();
        await using var administrator =
            TopologyAdministrator.Create(new() { Mode = RedisMode.MasterReplica, DataNodes = [new(_source.Endpoint)] });

        await AssertRejectedAsync("retired", administrator.FormAsync(CancellationToken.None));
        await AssertRejectedAsync("Migrate back", _migration.CancelAsync());
        await AssertOnlyWritableAsync(_target);
    }

    [Fact]
    public async Task An_app_that_starts_after_the_switchover_never_reads_from_the_source()
    {
        await _migration.RunAsync();
        await _target.SendAsync("SET", "key", "new");
        await using var application = RedisConnection.Create(AppOptions);

        Assert.Equal("new", (await application.QueryAsync(RedisCommand.Create("GET", "key"))).AsString());
    }

    [Fact]
    public async Task An_app_does_not_mistake_a_disconnected_replica_for_a_retired_source()
    {
        await _source.SendAsync("REPLICAOF", "127.0.0.1", FreePorts.Next());
        await using var application = RedisConnection.Create(AppOptions with { OperationTimeout = TimeSpan.FromMilliseconds(300) });

        await Assert.ThrowsAsync<RedisUnavailableException>(async () => await application.WriteAsync("key", "new"u8.ToArray()));
    }

    [Fact]
    public async Task A_switchover_that_exceeds_MaxPause_leaves_the_source_writable_and_can_be_retried()
    {
        await CatchUpAsync();
        await _target.SendAsync("CLIENT", "PAUSE", 600_000, "WRITE");
        await _source.SendAsync("SET", "key", "late");
        await using var shortPause = CreateWithShortPause();

        await AssertRejectedAsync("MaxPause", shortPause.SwitchAsync());

        await _target.SendAsync("CLIENT", "UNPAUSE");
        await AssertOnlyWritableAsync(_source);
        await _migration.RunAsync();
        Assert.Equal("late", await _target.SendAsync("GET", "key"));
    }

    [Fact]
    public async Task A_switchover_that_fails_at_its_last_step_rolls_back_without_failing_waiting_writes()
    {
        await using var application = RedisConnection.Create(AppOptions);
        await using var writer = new NumberedWriter(application, perSecond: 500);
        await CatchUpAsync();
        await _target.SendAsync("ACL", "SETUSER", "default", "-replicaof");
        await _source.SendAsync("CLIENT", "PAUSE", 600_000, "WRITE");
        await Eventually.Is(async () => (await _source.SendAsync("INFO", "clients")).Contains("blocked_clients:1"));

        await AssertRejectedAsync("continues to accept writes", _migration.SwitchAsync());

        await writer.WaitForAsync(20);
        Assert.Equal(new WriteCounts(), await writer.CountAsync());

        // The client retries rejected writes, usually with success, so check the server's error statistics for rejections.
        Assert.DoesNotContain("READONLY", await _source.SendAsync("INFO", "errorstats"), StringComparison.Ordinal);
        await AssertOnlyWritableAsync(_source);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_interrupted_switchover_can_be_completed_or_canceled(bool finishes)
    {
        await CatchUpAsync();
        await RedisMigration.RetireAsync(_source.Options());
        Assert.Equal(MigrationPhase.Interrupted, await _migration.ReadPhaseAsync());

        await (finishes ? _migration.RunAsync() : _migration.CancelAsync());

        await AssertOnlyWritableAsync(finishes ? _target : _source);
    }

    [Fact]
    public async Task A_target_that_lacks_a_write_of_the_retired_source_is_not_promoted()
    {
        await CatchUpAsync();
        await _source.SendAsync("ACL", "SETUSER", "default", "-psync", "-sync");
        await _source.SendAsync("CLIENT", "KILL", "TYPE", "replica");
        await _source.SendAsync("SET", "key", "late");
        await RedisMigration.RetireAsync(_source.Options());
        await using var shortPause = CreateWithShortPause();

        await AssertRejectedAsync("interrupted", shortPause.SwitchAsync());

        await shortPause.CancelAsync();
        await AssertOnlyWritableAsync(_source);
        Assert.Equal("late", await _source.SendAsync("GET", "key"));
    }

    [Theory]
    [InlineData("EVAL", "redis.call('SELECT', 3) return redis.call('SET', 'own', 1)", "0")]
    [InlineData("FUNCTION", "LOAD", "#!lua name=own\nredis.register_function('own', function() return 1 end)")]
    public async Task A_target_with_data_is_overwritten_only_on_request(string command, string first, string second)
    {
        await _target.SendAsync(command, first, second);

        await AssertRejectedAsync("contains data", _migration.RunAsync());

        Assert.Equal("OK", await _target.SendAsync("SET", "key", "own"));
        await _migration.RunAsync(overwrite: true);
        Assert.Equal("old", await _target.SendAsync("GET", "key"));
    }

    [Fact]
    public async Task A_target_that_cannot_reach_the_source_is_reported_and_not_promoted()
    {
        var closed = new RedisEndpoint("127.0.0.1", FreePorts.Next());
        await using var migration = new RedisMigration(
            _source.Options().To(_target.Options()) with { AddressForTarget = _ => closed, LinkTimeout = TimeSpan.FromMilliseconds(100) });

        await AssertRejectedAsync($"could not connect to {closed}", migration.RunAsync());
        await AssertRejectedAsync("catch up first", migration.SwitchAsync());
        await AssertOnlyWritableAsync(_source);
    }

    [Theory]
    [InlineData("rename-command PSYNC \"\"", "does not allow PSYNC")]
    [InlineData("user default on nopass ~* &* +@all -psync", "does not allow PSYNC")]
    [InlineData("rename-command REPLICAOF \"\"", "does not allow REPLICAOF")]
    [InlineData("replica-read-only no", "replica-read-only yes")]
    [InlineData("cluster-enabled yes\ncluster-port {port}", "each shard")]
    public async Task An_unsupported_source_is_rejected_before_the_target_is_modified(string line, string expected)
    {
        await using var source = await StartAsync(line.Replace("{port}", $"{FreePorts.Next()}", StringComparison.Ordinal));
        await using var migration = new RedisMigration(source.Options().To(_target.Options()));

        await AssertRejectedAsync(expected, migration.RunAsync());
        Assert.Equal("OK", await _target.SendAsync("SET", "key", "own"));
    }

    [Fact]
    public async Task A_sentinel_a_monitored_master_and_the_target_itself_are_rejected_as_sources()
    {
        await using var sentinel = await RedisProcess.StartAsync(
            new RedisProcessOptions { IsSentinel = true, ConfigLines = [$"sentinel monitor main 127.0.0.1 {_source.Endpoint.Port} 1"] });
        await Eventually.Is(async () => (await _source.SendAsync("CLIENT", "LIST", "TYPE", "pubsub")).Length > 0);
        await using var fromSentinel = new RedisMigration(sentinel.Options().To(_target.Options()));
        await using var toItself = new RedisMigration(_target.Options().To(_target.Options()));

        await AssertRejectedAsync("SENTINEL REMOVE", _migration.RunAsync());
        await AssertRejectedAsync("SENTINEL REMOVE", fromSentinel.RunAsync());
        await AssertRejectedAsync("same server as the source", toItself.RunAsync(overwrite: true));
    }

    [Fact]
    public async Task An_empty_target_with_a_retired_source_is_not_reported_as_switched()
    {
        await RedisMigration.RetireAsync(_source.Options());

        await AssertRejectedAsync("it is empty", _migration.RunAsync());

        await _source.SendAsync("REPLICAOF", "NO", "ONE");
        await _migration.RunAsync();
        Assert.Equal(TimeSpan.Zero, (await _migration.RunAsync()).Pause);
    }

    [Fact]
    public async Task A_target_whose_data_exceeds_its_maxmemory_is_not_promoted()
    {
        await _target.SendAsync("CONFIG", "SET", "maxmemory", "4mb");
        await _source.SendAsync("SET", "long", new string('x', 5_000_000));

        await AssertRejectedAsync("Increase maxmemory", _migration.RunAsync());
        await AssertOnlyWritableAsync(_source);
    }

    private RedisMigration CreateWithShortPause() =>
        new(_source.Options().To(_target.Options()) with { MaxPause = TimeSpan.FromMilliseconds(20) });

    private async Task CatchUpAsync()
    {
        await _migration.PointAsync();
        await _migration.WaitUntilCaughtUpAsync();
    }

    private async Task AssertOnlyWritableAsync(RedisProcess side)
    {
        Assert.Equal("OK", await side.SendAsync("SET", "probe", 1));
        Assert.Equal("READONLY", await (side == _source ? _target : _source).SendAsync("SET", "probe", 1));
    }
}
