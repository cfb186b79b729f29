using Microsoft.Extensions.DependencyInjection;
using RedisLib;
using RedisTopologies;
using RedisTopologies.Hosting.Experiments;

namespace Testing.Tests.Checks;

/// <summary>Tests apps and conditions that could lead a check to a wrong verdict.</summary>
[Collection(nameof(FaultyReplication))]
public sealed class MisleadingAppTests(FaultyReplication shared) : IAsyncLifetime
{
    public Task InitializeAsync() => shared.Cache.RecoverAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_near_cache_passes_but_does_not_excuse_another_cache()
    {
        await using var app = new CheckedApp(shared.Cache, isCounter: true, options => options with { NearCache = new() });
        var memory = string.Empty;
        app.Write = async id =>
        {
            await app.StoreAsync(id);
            memory = await app.LoadAsync();
        };

        (await app.CheckAsync(CheckedApp.HarmlessFault, CheckedApp.Options)).AssertNoneLostOrDuplicated();

        app.Read = () => Task.FromResult(memory);
        Assert.Equal(FaultCheckFailure.CachedReads, await app.GetFailureAsync(CheckedApp.HarmlessFault, CheckedApp.Options));
        (await app.CheckAsync(CheckedApp.HarmlessFault, CheckedApp.Options with { AllowCachedReads = true })).AssertNoneLostOrDuplicated();
    }

    [Theory]
    [InlineData("EXPIRE")]
    [InlineData("INCRBY")]
    [InlineData("SET")]
    public async Task Reading_a_session_or_a_rate_limit_does_not_hide_a_cache(string update)
    {
        await using var app = new CheckedApp(shared.Cache, isCounter: false);
        var (memory, user) = (string.Empty, $"{app.Key}:user");
        app.Read = async () =>
        {
            await app.Client.ExecuteAsync(RedisCommand.Create("GET", user));
            await app.Client.ExecuteAsync(RedisCommand.Create(update, user, 60));
            return memory;
        };
        app.Write = async id =>
        {
            await app.StoreAsync(id);
            memory = app.Add(await app.Read(), id);
        };

        if (update == "SET")
        {
            // A session that every request overwrites could hold the data.
            Assert.NotEmpty((await app.CheckAsync(CheckedApp.HarmlessFault, CheckedApp.Options)).Warnings);
        }
        else
        {
            Assert.Equal(FaultCheckFailure.CachedReads, await app.GetFailureAsync(CheckedApp.HarmlessFault, CheckedApp.Options));
        }
    }

    [Theory]
    [InlineData("monitor", false)]
    [InlineData("command", false)]
    [InlineData("client|kill", true)]
    [Trait("Duration", "Long")]
    public async Task A_denied_command_causes_a_warning_but_does_not_fail_a_correct_app(string command, bool usesNearCache)
    {
        await using var app = new CheckedApp(
            shared.Cache, isCounter: false, options => options with { NearCache = usesNearCache ? new() : null });
        if (!usesNearCache)
        {
            // KEYS looks up no key, so only its name or its flags identify it as a read.
            var master = await shared.Cache.PrimaryAsync();
            app.Write = id => master.AskAsync("SET", $"{app.Key}:{id}", 1);
            app.Read = async () => string.Join(
                ' ', (await master.AskAsync("KEYS", $"{app.Key}:*")).AsArray().Select(key => key.AsString().Split(':')[^1]));
        }

        Task SetRuleAsync(string rule) => Task.WhenAll(shared.Cache.Nodes.Select(node => node.AskAsync("ACL", "SETUSER", "default", rule)));
        await SetRuleAsync($"-{command}");
        try
        {
            // A new runner hasn't classified any commands yet.
            var topology = shared.Application.Application.Services.GetRequiredService<DistributedApplicationModel>()
                .Resources.OfType<RedisTopologyResource>().Single();
            var report = await new FaultRunner(shared.Application.Application.Services, topology).CheckWritesAsync(
                CheckedApp.HarmlessFault, app.Write, async () => CheckedApp.ParseIds(await app.Read()), CheckedApp.Options);

            report.AssertNoneLostOrDuplicated();
            Assert.NotEmpty(report.Warnings);
        }
        finally
        {
            await SetRuleAsync("+@all");
        }
    }

    [Fact]
    public async Task A_check_fails_if_the_app_falls_back_to_a_cache_after_an_error()
    {
        await using var app = new CheckedApp(shared.Cache, isCounter: false);
        var (memory, hasFailed) = (string.Empty, false);
        app.Write = async id =>
        {
            hasFailed |= await Record.ExceptionAsync(() => app.StoreAsync(id)) is not null;
            memory = app.Add(memory, id);
        };
        app.Read = () => hasFailed ? Task.FromResult(memory) : app.LoadAsync();

        Assert.Equal(FaultCheckFailure.CachedReads, await app.GetFailureAsync(Fault.DropReply(app.WriteCommand), CheckedApp.Options));
        Assert.True(hasFailed);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_race_that_only_the_fault_exposes_fails_the_control()
    {
        // The fault delays every request beyond the write timeout, so that the requests read and overwrite the same value.
        await using var app = new CheckedApp(shared.Cache, isCounter: true);
        app.Write = async id => await app.OverwriteAsync(app.Add(await app.LoadAsync(), id));

        var failure = await app.GetFailureAsync(
            Fault.CutOffClients(TimeSpan.FromSeconds(2)),
            CheckedApp.Options with { WriteTimeout = TimeSpan.FromMilliseconds(400), DrainTimeout = TimeSpan.FromSeconds(1) });

        Assert.Equal(FaultCheckFailure.ControlFailed, failure);
    }

    [Fact]
    public async Task Snapshots_and_reads_without_a_key_lookup_do_not_mislead_a_check()
    {
        // Each ID is a key, and each write is followed by a snapshot, so that no change is ever unsaved.
        var (master, prefix) = (await shared.Cache.PrimaryAsync(), $"{Guid.NewGuid():N}:");
        async Task WriteAsync(int id)
        {
            await master.AskAsync("SET", $"{prefix}{id}", 1);
            await master.AskAsync("SAVE");
        }

        async Task<int[]?> ReadAsync() =>
            [.. (await master.AskAsync("KEYS", $"{prefix}*")).AsArray().Select(key => int.Parse(key.AsString()[prefix.Length..]))];

        var report = await shared.Cache.CheckWritesAsync(
            CheckedApp.HarmlessFault, WriteAsync, ReadAsync, CheckedApp.Options with { SkipControl = true });

        report.AssertNoneLostOrDuplicated();
    }

    [Fact]
    public async Task No_write_is_stored_between_the_recorded_start_and_end_of_a_cut()
    {
        // Each open connection makes the injection take longer.
        await using var list = IdList.WithLongTimeouts(shared.Cache);
        IdList[] idle = [.. Enumerable.Range(0, 50).Select(_ => IdList.WithLongTimeouts(shared.Cache))];
        await Task.WhenAll(idle.Select(client => client.ReadAsync()));

        var report = await shared.Cache.CheckWritesAsync(
            Fault.CutOffClients(TimeSpan.FromMilliseconds(300)),
            list.AddAsync,
            list.ReadAsync,
            CheckedApp.Options with { Interval = TimeSpan.FromMilliseconds(1) });

        await Task.WhenAll(idle.Select(client => client.DisposeAsync().AsTask()));
        var times = report.Events.Where(one => one.Description.StartsWith("Fault", StringComparison.Ordinal)).ToArray();
        Assert.DoesNotContain(report.Writes, write => write.Start > times[0].Time && write.End < times[1].Time);
    }
}
