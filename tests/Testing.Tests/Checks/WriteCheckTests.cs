using AppHost.Tests;
using RedisLib;
using RedisTopologies;
using static Microsoft.Playwright.Assertions;

namespace Testing.Tests.Checks;

/// <summary>Tests faults and checks on a master with one replica. Examples in <c>Testing/README.md</c> are copied from this file.</summary>
[Collection(nameof(FaultyReplication))]
public sealed class WriteCheckTests(FaultyReplication shared) : IAsyncLifetime
{
    private static readonly WriteCheckOptions Quick = new()
    {
        WarmUp = TimeSpan.FromMilliseconds(200),
        OperatorDelay = TimeSpan.FromMilliseconds(200),
        DrainTimeout = TimeSpan.FromSeconds(1),
    };

    private readonly IdList _list = IdList.WithLongTimeouts(shared.Cache);

    public Task InitializeAsync() => shared.Cache.RecoverAsync();

    public async Task DisposeAsync() => await _list.DisposeAsync();

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_partitioned_master_loses_writes_and_the_failure_names_them()
    {
        var master = await shared.Cache.PrimaryAsync();

        var report = await shared.Cache.CheckWritesAsync(
            Fault.PartitionPrimary(TimeSpan.FromSeconds(2)), _list.AddAsync, _list.ReadAsync, Quick);

        var failure = Assert.Throws<FaultCheckException>(report.AssertNoneLostOrDuplicated);
        Assert.StartsWith($"Acknowledged but lost ({report.Lost.Count}): {report.Lost[0]}", failure.Message, StringComparison.Ordinal);
        var path = failure.Message.Split("Timeline: ")[1];
        await using var browser = await Browser.StartAsync();
        var timeline = await browser.OpenAsync(new Uri(path));
        await Expect(timeline.Locator("#writes .outcome.lost")).ToBeVisibleAsync();
        await Expect(timeline.Locator("#writes title")).ToContainTextAsync($"{report.Lost.Count} lost");
        await Expect(timeline.Locator("td", new() { HasText = $"Operator demotes {master}" })).ToBeVisibleAsync();
        await browser.AssertNoErrorsOrViolationsAsync();
        File.Delete(path);
        Assert.Equal(report.Stored, (await _list.ReadAsync())!.Where(id => id <= report.Writes[^1].Id).Except(report.Unknown).Order());
        Assert.NotEqual(TimeSpan.Zero, report.LossWindow);
    }

    [Fact]
    public async Task A_fault_lasts_until_it_is_disposed()
    {
        var cache = shared.Cache;
        var master = await cache.PrimaryAsync();
        await using (await cache.InjectAsync(Fault.PartitionPrimary()))
        {
            await master.AskAsync("SET", "order", "one book");
            Assert.Empty(cache.Primaries);
        }

        Assert.Same(master, await cache.PrimaryAsync());
    }

    [Fact]
    public async Task A_fault_that_met_no_traffic_fails_without_hiding_an_earlier_exception()
    {
        var failure = await Assert.ThrowsAsync<FaultCheckException>(async () =>
        {
            await using var fault = await shared.Cache.InjectAsync(Fault.PartitionPrimary());
            throw new InvalidOperationException("The test's own failure.");
        });

        Assert.Contains("met no traffic", failure.Message, StringComparison.Ordinal);
        Assert.Equal("The test's own failure.", failure.InnerException?.Message);
    }

    [Fact]
    public async Task A_check_fails_if_the_writes_go_elsewhere()
    {
        var failure = await Assert.ThrowsAsync<FaultCheckException>(() =>
            shared.Cache.CheckWritesAsync(Fault.PartitionPrimary(), _ => Task.CompletedTask, _list.ReadAsync, Quick));

        Assert.Equal(FaultCheckFailure.Incomplete, failure.Reason);
        Assert.Contains("any data in cache", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_check_waits_for_a_primary_that_stalls_during_the_warm_up()
    {
        await using var app = new CheckedApp(shared.Cache, isCounter: false);
        app.Write = async id =>
        {
            await app.StoreAsync(id);
            if (id == 1)
            {
                await app.Client.ExecuteAsync(RedisCommand.Create("CLIENT", "PAUSE", 3000, "ALL"));
            }
        };

        var result = await app.CheckAsync(CheckedApp.HarmlessFault, CheckedApp.Options);

        result.AssertNoneLostOrDuplicated();
    }

    [Fact]
    public async Task Existing_IDs_that_vanish_or_multiply_fail_the_assertion()
    {
        await Task.WhenAll(((int[])[1, 2, 3, 3]).Select(_list.AddAsync));
        async Task WriteAsync(int id)
        {
            if (id == 4)
            {
                await _list.Client.ExecuteAsync(RedisCommand.Create("LREM", _list.Key, 0, 1));
                await _list.AddAsync(2);
            }

            await _list.AddAsync(id);
        }

        var report = await shared.Cache.CheckWritesAsync(
            Fault.DropReply("RPUSH"), WriteAsync, _list.ReadAsync, Quick with { SkipControl = true });

        Assert.Equal([1], report.Lost);
        Assert.Equal([2], report.Duplicated);
        var failure = Assert.Throws<FaultCheckException>(report.AssertNoneLostOrDuplicated);
        Assert.Matches(@"^.*before.*lost \(1\): 1\nDuplicated \(1\): 2\n", failure.Message);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task The_assertion_fails_if_the_app_never_writes_again_after_the_fault()
    {
        // This app rethrows its first error forever.
        var previous = Task.CompletedTask;
        async Task WriteAsync(Task earlier, int id)
        {
            await earlier;
            await _list.AddAsync(id);
        }

        var report = await shared.Cache.CheckWritesAsync(
            Fault.DropReply("RPUSH"), id => previous = WriteAsync(previous, id), _list.ReadAsync, Quick);

        var failure = Assert.Throws<FaultCheckException>(report.AssertNoneLostOrDuplicated);
        Assert.Equal(FaultCheckFailure.AssertionFailed, failure.Reason);
        Assert.StartsWith("No write succeeded", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_check_fails_if_the_fault_fits_between_two_writes()
    {
        var failure = await Assert.ThrowsAsync<FaultCheckException>(() => shared.Cache.CheckWritesAsync(
            Fault.PartitionPrimary(TimeSpan.FromSeconds(1)), _list.AddAsync, _list.ReadAsync,
            new() { Interval = TimeSpan.FromSeconds(2) }));

        Assert.Contains("could meet no traffic", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Invalid_faults_and_options_are_rejected()
    {
        Assert.Throws<ArgumentOutOfRangeException>(() => Fault.PartitionPrimary(TimeSpan.Zero));
        Assert.Throws<ArgumentException>(() => Fault.AddLatency(TimeSpan.FromHours(1)));
        Assert.Throws<ArgumentException>(() => Fault.DropReply("INCR counter"));
        Assert.Throws<ArgumentException>(() => Fault.Split());
        Assert.Throws<InvalidOperationException>(() => Fault.Split("cache-1").ForKey("key"));
        Assert.Throws<ArgumentOutOfRangeException>(() => new WriteCheckOptions { Interval = TimeSpan.Zero });
        var unknown = await Assert.ThrowsAsync<DistributedApplicationException>(() =>
            shared.Cache.InjectAsync(Fault.KillPrimary().OnNode("other")));
        Assert.Matches("'other'.*cache-1, cache-2", unknown.Message);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Recovery_demotes_a_master_that_a_forced_failover_replaced()
    {
        var deposed = await shared.Cache.PrimaryAsync();
        var replica = shared.Cache.Nodes.Single(node => node != deposed);
        await deposed.PartitionAsync();
        await shared.Application.ExecuteAsync(shared.Cache.Resource, "force-fail-over");
        await shared.Application.ExecuteAsync(shared.Cache.Resource, "heal");
        await deposed.AskAsync("SET", "only", "on the deposed master");
        Assert.Equal("master", deposed.Role);
        Assert.Equal([replica], shared.Cache.Primaries);

        await shared.Cache.RecoverAsync();

        Assert.Equal("replica", deposed.Role);
    }

    [Theory]
    [Trait("Duration", "Long")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_counter_check_detects_a_retried_increment(bool retries)
    {
        var cache = shared.Cache;
        var (redis, key) = (_list.Client, _list.Key);
        await redis.WriteAsync(key, "1000"u8.ToArray());
        async Task IncrementAsync()
        {
            try
            {
                await redis.ExecuteAsync(RedisCommand.Create("INCR", key));
            }
            catch (RedisException) when (retries)
            {
                await redis.ExecuteAsync(RedisCommand.Create("INCR", key));
            }
        }

        var counter = await cache.CheckCounterAsync(Fault.DropReply("INCR"),
            increment: IncrementAsync,
            readBack: async () => long.Parse((await redis.ReadAsync(key)).Text ?? "0"));

        Assert.Equal(counter.Minimum + 1, counter.Actual);
        Assert.Equal(retries, Record.Exception(counter.AssertNoneLostOrDuplicated) is FaultCheckException);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_check_fails_if_the_command_of_a_dropped_reply_is_never_sent()
    {
        var failure = await Assert.ThrowsAsync<FaultCheckException>(() => shared.Cache.CheckWritesAsync(
            Fault.DropReply("INCR").For(TimeSpan.FromMilliseconds(200)), _list.AddAsync, _list.ReadAsync, Quick));

        Assert.Equal(FaultCheckFailure.Incomplete, failure.Reason);
        Assert.Contains("sends INCR", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_canceled_check_restores_the_topology()
    {
        using var cancellation = new CancellationTokenSource();
        var master = await shared.Cache.PrimaryAsync();
        var check = shared.Cache.CheckWritesAsync(
            Fault.PausePrimary(TimeSpan.FromMinutes(5)), _list.AddAsync, _list.ReadAsync, Quick, cancellation.Token);
        await shared.Cache.WaitUntilAsync(cache => cache.Primaries.Any(node => node != master));

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => check);
        Assert.Equal("slave", (await master.AskAsync("ROLE")).AsArray()[0].AsString());
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task Faults_that_replace_no_master_lose_nothing_and_an_invented_ID_is_reported()
    {
        var (delay, duration) = (TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(500));
        var replica = shared.Cache.Nodes.Single(node => !node.IsPrimary).Name;
        foreach (var fault in (Fault[])[Fault.AddLatency(delay), Fault.LimitBandwidth(2048), Fault.ResetConnections(),
            Fault.CutOneWay().OnNode(replica), Fault.Split(replica)])
        {
            // A replica sends only one acknowledgment a second, so a shorter cut of its traffic could meet none.
            (await shared.Cache.CheckWritesAsync(fault.For(duration * 3), _list.AddAsync, _list.ReadAsync, Quick))
                .AssertNoneLostOrDuplicated();
        }

        var first = (await _list.ReadAsync())!.Max() + 1;
        var report = await shared.Cache.CheckWritesAsync(
            Fault.CutOffClients(duration),
            id => id == first ? Task.WhenAll(_list.AddAsync(id), _list.AddAsync(-1)) : _list.AddAsync(id),
            _list.ReadAsync,
            Quick with { SkipControl = true });

        Assert.Equal([-1], report.Unexpected);
        Assert.InRange(report.Downtime, duration * 0.9, TimeSpan.MaxValue);
    }
}
