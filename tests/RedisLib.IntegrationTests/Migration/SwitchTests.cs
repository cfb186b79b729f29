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

    private RedisOptions Following => _source.Options() with { MigrationTarget = _target.Options() };

    public async Task InitializeAsync()
    {
        (_source, _target) = (await StartAsync(), await StartAsync());
        _migration = new RedisMigration(_source.Options().To(_target.Options()));
        await _source.AskAsync("SET", "key", "old");
    }

    public async Task DisposeAsync()
    {
        await _migration.DisposeAsync();
        await _source.DisposeAsync();
        await _target.DisposeAsync();
    }

    [Fact]
    public async Task The_old_side_keeps_its_data_and_takes_no_write_after_a_restart_or_a_repair()
    {
        Assert.True((await _migration.RunAsync()).IsSaved);
        Assert.Equal("old", await _source.AskAsync("GET", "key"));
        await _source.RestartAsync();
        await using var administrator =
            TopologyAdministrator.Create(new() { Mode = RedisMode.MasterReplica, DataNodes = [new(_source.Endpoint)] });

        await AssertRefusedAsync("retired", administrator.FormAsync(CancellationToken.None));
        await AssertRefusedAsync("Migrate back", _migration.CancelAsync());
        await AssertOnlyWritableAsync(_target);
    }

    [Fact]
    public async Task An_application_that_starts_after_the_switch_never_reads_the_old_side()
    {
        await _migration.RunAsync();
        await _target.AskAsync("SET", "key", "new");
        await using var application = RedisConnection.Create(Following);

        Assert.Equal("new", (await application.QueryAsync(RedisCommand.Create("GET", "key"))).AsString());
    }

    [Fact]
    public async Task An_application_does_not_take_a_source_that_has_lost_its_master_for_retired()
    {
        await _source.AskAsync("REPLICAOF", "127.0.0.1", FreePorts.Next());
        await using var application = RedisConnection.Create(Following with { OperationTimeout = TimeSpan.FromMilliseconds(300) });

        await Assert.ThrowsAsync<RedisUnavailableException>(async () => await application.WriteAsync("key", "new"u8.ToArray()));
    }

    [Fact]
    public async Task A_switch_whose_pause_runs_out_leaves_the_writes_with_the_source_and_can_be_repeated()
    {
        await CatchUpAsync();
        await _target.AskAsync("CLIENT", "PAUSE", 600_000, "WRITE");
        await _source.AskAsync("SET", "key", "late");
        await using var hasty = Hasty();

        await AssertRefusedAsync("MaxPause", hasty.SwitchAsync());

        await _target.AskAsync("CLIENT", "UNPAUSE");
        await AssertOnlyWritableAsync(_source);
        await _migration.RunAsync();
        Assert.Equal("late", await _target.AskAsync("GET", "key"));
    }

    [Fact]
    public async Task A_switch_that_fails_at_its_last_step_gives_the_writes_back_and_no_waiting_call_fails()
    {
        await using var application = RedisConnection.Create(Following);
        await using var writer = new NumberedWriter(application, perSecond: 500);
        await CatchUpAsync();
        await _target.AskAsync("ACL", "SETUSER", "default", "-replicaof");
        await _source.AskAsync("CLIENT", "PAUSE", 600_000, "WRITE");
        await Eventually.Is(async () => (await _source.AskAsync("INFO", "clients")).Contains("blocked_clients:1"));

        await AssertRefusedAsync("continues to accept writes", _migration.SwitchAsync());

        await writer.WaitForAsync(20);
        Assert.Equal(new WriteCounts(), await writer.CountAsync());

        // The client retries rejected writes, usually with success, so check the server's error statistics for rejections.
        Assert.DoesNotContain("READONLY", await _source.AskAsync("INFO", "errorstats"), StringComparison.Ordinal);
        await AssertOnlyWritableAsync(_source);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_switch_that_was_broken_off_is_finished_or_cancelled(bool finishes)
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
        await _source.AskAsync("ACL", "SETUSER", "default", "-psync", "-sync");
        await _source.AskAsync("CLIENT", "KILL", "TYPE", "replica");
        await _source.AskAsync("SET", "key", "late");
        await RedisMigration.RetireAsync(_source.Options());
        await using var hasty = Hasty();

        await AssertRefusedAsync("interrupted", hasty.SwitchAsync());

        await hasty.CancelAsync();
        await AssertOnlyWritableAsync(_source);
        Assert.Equal("late", await _source.AskAsync("GET", "key"));
    }

    [Theory]
    [InlineData("EVAL", "redis.call('SELECT', 3) return redis.call('SET', 'own', 1)", "0")]
    [InlineData("FUNCTION", "LOAD", "#!lua name=own\nredis.register_function('own', function() return 1 end)")]
    public async Task A_target_with_data_is_overwritten_only_on_request(string command, string first, string second)
    {
        await _target.AskAsync(command, first, second);

        await AssertRefusedAsync("contains data", _migration.RunAsync());

        Assert.Equal("OK", await _target.AskAsync("SET", "key", "own"));
        await _migration.RunAsync(overwrite: true);
        Assert.Equal("old", await _target.AskAsync("GET", "key"));
    }

    [Fact]
    public async Task A_target_that_does_not_reach_the_source_is_reported_and_is_not_switched_to()
    {
        var closed = new RedisEndpoint("127.0.0.1", FreePorts.Next());
        await using var migration = new RedisMigration(
            _source.Options().To(_target.Options()) with { AddressForTarget = _ => closed, LinkTimeout = TimeSpan.FromMilliseconds(100) });

        await AssertRefusedAsync($"could not connect to {closed}", migration.RunAsync());
        await AssertRefusedAsync("catch up first", migration.SwitchAsync());
        await AssertOnlyWritableAsync(_source);
    }

    [Theory]
    [InlineData("rename-command PSYNC \"\"", "does not allow PSYNC")]
    [InlineData("user default on nopass ~* &* +@all -psync", "does not allow PSYNC")]
    [InlineData("rename-command REPLICAOF \"\"", "does not allow REPLICAOF")]
    [InlineData("replica-read-only no", "replica-read-only yes")]
    [InlineData("cluster-enabled yes\ncluster-port {port}", "each shard")]
    public async Task An_unfit_source_is_refused_before_the_target_changes(string line, string words)
    {
        await using var source = await StartAsync(line.Replace("{port}", $"{FreePorts.Next()}", StringComparison.Ordinal));
        await using var migration = new RedisMigration(source.Options().To(_target.Options()));

        await AssertRefusedAsync(words, migration.RunAsync());
        Assert.Equal("OK", await _target.AskAsync("SET", "key", "own"));
    }

    [Fact]
    public async Task A_sentinel_its_master_and_the_target_itself_are_refused_as_sources()
    {
        await using var sentinel = await RedisProcess.StartAsync(
            new RedisProcessOptions { IsSentinel = true, ConfigLines = [$"sentinel monitor main 127.0.0.1 {_source.Endpoint.Port} 1"] });
        await Eventually.Is(async () => (await _source.AskAsync("CLIENT", "LIST", "TYPE", "pubsub")).Length > 0);
        await using var fromSentinel = new RedisMigration(sentinel.Options().To(_target.Options()));
        await using var circle = new RedisMigration(_target.Options().To(_target.Options()));

        await AssertRefusedAsync("SENTINEL REMOVE", _migration.RunAsync());
        await AssertRefusedAsync("SENTINEL REMOVE", fromSentinel.RunAsync());
        await AssertRefusedAsync("same server as the source", circle.RunAsync(overwrite: true));
    }

    [Fact]
    public async Task An_empty_target_beside_a_retired_source_is_not_reported_as_switched()
    {
        await RedisMigration.RetireAsync(_source.Options());

        await AssertRefusedAsync("it is empty", _migration.RunAsync());

        await _source.AskAsync("REPLICAOF", "NO", "ONE");
        await _migration.RunAsync();
        Assert.Equal(TimeSpan.Zero, (await _migration.RunAsync()).Pause);
    }

    [Fact]
    public async Task A_target_whose_copy_exceeds_its_maxmemory_is_not_switched_to()
    {
        await _target.AskAsync("CONFIG", "SET", "maxmemory", "4mb");
        await _source.AskAsync("SET", "long", new string('x', 5_000_000));

        await AssertRefusedAsync("Increase maxmemory", _migration.RunAsync());
        await AssertOnlyWritableAsync(_source);
    }

    private RedisMigration Hasty() => new(_source.Options().To(_target.Options()) with { MaxPause = TimeSpan.FromMilliseconds(20) });

    private async Task CatchUpAsync()
    {
        await _migration.PointAsync();
        await _migration.WaitUntilCaughtUpAsync();
    }

    private async Task AssertOnlyWritableAsync(RedisProcess side)
    {
        Assert.Equal("OK", await side.AskAsync("SET", "probe", 1));
        Assert.Equal("READONLY", await (side == _source ? _target : _source).AskAsync("SET", "probe", 1));
    }
}
