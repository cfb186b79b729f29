using RedisLib.Administration;
using RedisLib.Administration.Migration;
using static RedisLib.IntegrationTests.Migration.Sides;

namespace RedisLib.IntegrationTests.Migration;

public sealed class ProgressTests
{
    [Fact]
    public async Task The_progress_shows_the_keys_of_both_sides_and_the_lag()
    {
        await using var source = await Side.StartAsync(isGroup: false);
        await using var target = await Side.StartAsync(isGroup: true);
        var progress = new LastProgress();
        await using var migration = new RedisMigration(source.Options.To(target.Options) with { Progress = progress });
        await source.SendAsync("DEBUG POPULATE 1200");

        await migration.RunAsync();

        Assert.Equal("Following: 0 bytes behind, 1,200 of 1,200 keys", progress.Value?.ToString());
    }

    [Theory]
    [InlineData(null, null, "Copying: 2,048 bytes received, 0 of 7 keys (full sync 2)")]
    [InlineData(4096L, null, "Copying: 2,048 of 4,096 bytes received, 0 of 7 keys (full sync 2)")]
    [InlineData(2048L, 40, "Copying: 40% loaded, 0 of 7 keys (full sync 2)")]
    public void A_copy_is_described_by_its_current_step(long? total, int? percent, string text) => Assert.Equal(
        text,
        new MigrationProgress(MigrationPhase.Copying)
        {
            ReceivedBytes = 2048, SnapshotBytes = total, LoadedPercent = percent, SourceKeys = 7, FullSyncs = 2,
        }.ToString());

    [Fact]
    [Trait("Duration", "Long")]
    public async Task The_migration_fails_if_the_target_cannot_load_the_snapshot()
    {
        await using var source = await Side.StartAsync(isGroup: true);
        await using var target = await Side.StartAsync(isGroup: false);
        await using var migration = new RedisMigration(source.Options.To(target.Options) with { MaxFullSyncs = 2 });
        await source.SendAsync("HSET hash field 1");

        // The redis-server on the PATH may support every data type, so force the load to fail by creating a directory at the snapshot's
        // path.
        var file = InfoReply.Parse((await target.SendAsync("INFO server"))!)["config_file"];
        Directory.CreateDirectory(Path.Combine(Path.GetDirectoryName(file)!, "dump.rdb"));

        await AssertRejectedAsync("failed to load or keep the snapshot", migration.RunAsync());

        Assert.Equal(MigrationPhase.TargetRetired, await migration.ReadPhaseAsync());
        Assert.Equal("OK", await source.SendAsync("SET probe 1"));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task The_migration_fails_with_the_sources_error_if_the_target_is_too_old_for_a_key()
    {
        await using var source = await Side.StartAsync(isGroup: true);
        await using var target = await Side.StartAsync(isGroup: false);
        await using var migration = new RedisMigration(source.Options.To(target.Options) with { LinkTimeout = TimeSpan.FromSeconds(10) });
        await source.SendAsync("XADD orders IDMPAUTO shop * item 1");

        await AssertRejectedAsync("key 'orders' in database 0 has idempotent IDs", migration.RunAsync());

        Assert.Equal("OK", await source.SendAsync("SET probe 1"));
    }

    [Fact]
    public void Full_syncs_of_other_replicas_are_not_counted_and_a_buffer_overflow_is_reported()
    {
        var (counter, options) = (new FullSyncCounter(), new RedisOptions { Mode = default, Endpoints = [] });
        int Observe(int syncs, int received, int overflows = 0)
        {
            counter.Observe(new MigrationState(
                options.To(options),
                new ServerState(default, $"sync_full:{syncs}\nclient_output_buffer_limit_disconnections:{overflows}"),
                new ServerState(default, $"master_sync_in_progress:1\nmaster_sync_read_bytes:{received}")));
            return counter.Count;
        }

        Assert.Equal([0, 1, 1, 1, 2], [Observe(0, 0), Observe(1, 10), Observe(2, 10), Observe(3, 20), Observe(4, 5, overflows: 1)]);
        Assert.Contains("the source disconnects the target", counter.Cause, StringComparison.Ordinal);
    }

    private sealed class LastProgress : IProgress<MigrationProgress>
    {
        public MigrationProgress? Value { get; private set; }

        public void Report(MigrationProgress value) => Value = value;
    }
}
