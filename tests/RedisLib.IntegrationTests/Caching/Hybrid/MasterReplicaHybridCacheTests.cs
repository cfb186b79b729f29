using System.Buffers;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RedisLib.Caching.Hybrid;
using TestServers;
using static Microsoft.Extensions.Caching.Hybrid.HybridCacheEntryFlags;

namespace RedisLib.IntegrationTests.Caching.Hybrid;

/// <summary>
/// Runs the shared hybrid cache tests and adds tests for topology-independent behavior: options, flags, serializers and failures.
/// </summary>
public sealed class MasterReplicaHybridCacheTests(MasterReplicaInstances instances)
    : HybridCacheTests(instances), IClassFixture<MasterReplicaInstances>
{
    [Fact]
    public async Task Values_of_any_type_reach_another_instance()
    {
        await CheckAsync<string?>(null, "other");
        await CheckAsync("", "other");
        await CheckAsync<byte[]>([0, 255], []);
        await CheckAsync((1, "one"), default);
        await CheckAsync(new Price(1.5m), new Price(0));

        async Task CheckAsync<T>(T value, T other)
        {
            var key = $"{Guid.NewGuid()}";
            await First.GetAsync(key, value);
            Assert.Equal(value, await Second.GetAsync(key, other));
        }
    }

    [Fact]
    public async Task Callers_share_an_immutable_value_and_get_copies_of_a_mutable_one()
    {
        await Eventually.Is(async () => ReferenceEquals(await First.GetAsync(Key, new Price(1)), await First.GetAsync(Key, new Price(2))));
        for (var i = 0; i < 4; i++)
        {
            Assert.Equal(1, (await First.GetAsync<byte[]>($"{Key}-bytes", [1]))[0]++);
            Assert.Equal(1, (await First.GetAsync<List<int>>($"{Key}-list", [1]))[0]++);
        }
    }

    [Fact]
    public async Task Each_flag_combination_stores_the_value_in_the_expected_cache_levels()
    {
        for (var flags = None; flags < DisableUnderlyingData; flags++)
        {
            var key = $"{Key}{flags}";
            var isShared = !flags.HasFlag(DisableDistributedCacheWrite);
            var isFoundAgain = (flags & DisableLocalCache) == None || (flags & DisableDistributedCache) == None;

            await First.GetAsync(key, "first", flags);

            Assert.Equal((flags, isShared ? "first" : null), (flags, await Second.PeekAsync(key, DisableLocalCache)));
            Assert.Equal((flags, isFoundAgain ? "first" : "second"), (flags, await First.GetAsync(key, "second", flags)));
        }
    }

    [Fact]
    public async Task Setting_a_local_only_value_overrides_an_earlier_factory_call()
    {
        var (call, result) = await First.BeginAsync(Key, DisableDistributedCache);

        await First.SetAsync(Key, "new", new() { Flags = DisableDistributedCache });
        result.SetResult("old");
        await call;

        await Instances.ExpectAsync(First, Key, "new");
        Assert.Null(await Second.PeekAsync(Key));
    }

    [Theory]
    [InlineData("new")]
    [InlineData(null)]
    public async Task A_refresh_does_not_undo_a_change_while_the_tag_of_the_key_is_on_a_slow_shard(string? value)
    {
        var services = Instances.Build(configure: null);
        var shard = new TaskCompletionSource();
        await using var connection = new SlowShardConnection(
            services.GetRequiredKeyedService<IRedisConnection>("cache"), $"shop:hybrid-private:{Key}", shard.Task);
        var writer = new RedisHybridCache(connection, "shop:", TimeProvider.System, services);
        var (refresh, result) = await First.BeginAsync(Key, DisableLocalCacheRead | DisableDistributedCacheRead);

        var change = value is null ? writer.RemoveAsync(Key) : writer.SetAsync(Key, value);
        result.SetResult("old");
        await refresh;
        Assert.False(change.IsCompleted);
        shard.SetResult();
        await change;

        Assert.Equal(value, await Second.PeekAsync(Key, DisableLocalCache));
    }

    [Fact]
    public async Task Options_and_serializers_registered_with_AddHybridCache_apply()
    {
        var cache = Instances.Start(builder => builder.Services
            .AddHybridCache(options => options.DefaultEntryOptions = new() { Expiration = TimeSpan.FromHours(1) })
            .AddSerializer(new OneByte()));

        await cache.SetAsync(Key, 65);

        Assert.Equal("A", await First.PeekAsync(Key, DisableLocalCache));
        Assert.InRange(await Instances.ExecuteAsync("TTL", StoredKey), 3000, 3600);
    }

    [Fact]
    public async Task A_tag_outlives_its_longest_lived_entry()
    {
        await First.SetAsync($"{Key}-before", 1, tags: [Key]);
        await First.SetAsync(Key, 1, new() { Expiration = TimeSpan.MaxValue }, [Key]);
        await First.SetAsync($"{Key}-after", 1, tags: [Key]);

        Assert.True(await Instances.ExecuteAsync("TTL", $"shop:hybrid-tag:{Key}") > await Instances.ExecuteAsync("TTL", StoredKey));
        Assert.Equal(1, await Second.GetAsync($"{Key}-before", 2));
    }

    [Fact]
    public async Task A_local_copy_is_reloaded_after_its_local_expiration()
    {
        await First.SetAsync(Key, "value");
        await First.WarmAsync(Key, "value");
        var copy = await First.PeekAsync(Key);

        var read = await First.GetOrCreateAsync(Key, _ => ValueTask.FromResult(""), new() { LocalCacheExpiration = TimeSpan.FromTicks(1) });

        Assert.Equal("value", read);
        Assert.NotSame(copy, read);
    }

    [Fact]
    public async Task Oversized_keys_and_values_are_logged_and_leave_no_stale_value()
    {
        var logs = new RecordedLogs();
        var cache = Instances.Start(builder => builder.Services.AddSingleton<ILoggerFactory>(logs)
            .AddHybridCache(options => options.MaximumPayloadBytes = 3));
        await cache.SetAsync(Key, "old");

        await cache.SetAsync(Key, "long");

        Assert.Equal("longer", await cache.GetAsync(Key, "longer"));
        Assert.Equal(typeof(int), await cache.GetAsync(Key, typeof(int)));
        Assert.Equal(0, await Instances.ExecuteAsync("EXISTS", StoredKey));
        Assert.Equal(3, await cache.GetAsync(new string('k', 1025), 1) + await cache.GetAsync(new string('k', 1025), 2));
        Assert.All(
            ["MaximumPayloadBytes", "MaximumKeyLength", "AddSerializer"],
            hint => Assert.Contains(logs.Entries, line => line.Text.Contains(hint)));
    }

    [Theory]
    [InlineData("value1", "shop%3Ahybrid-tag%3Astored=v", "1", 1)]
    [InlineData("value2", "", "1", 2)]
    [InlineData("value1", "damaged", "1", 2)]
    [InlineData("value1", "", "no number", 2)]
    public async Task An_entry_in_the_current_format_is_read_and_an_unreadable_entry_is_replaced(
        string kind, string tags, string data, int expected)
    {
        await Instances.ExecuteAsync("HSET", "shop:hybrid-tag:stored", "version", "v");
        await Instances.ExecuteAsync("HSET", StoredKey, "id", "i", "kind", kind, "tags", tags, "data", data, "sliding", 0);

        Assert.Equal(expected, await First.GetAsync(Key, 2));
        Assert.Equal(expected, await Second.GetAsync(Key, 3));
    }

    [Fact]
    public async Task The_lease_of_a_long_computation_is_renewed()
    {
        var (call, result) = await First.BeginAsync(Key);

        await Instances.ExecuteAsync("PERSIST", StoredKey);

        await Eventually.Is(async () => await Instances.ExecuteAsync("PTTL", StoredKey) > 0);
        result.SetResult("value");
        await call;
    }

    [Fact]
    public async Task A_caller_runs_its_own_factory_if_others_keep_claiming_the_key()
    {
        await ClaimAsync();
        var call = First.GetAsync(Key, "own");

        await Eventually.Is(async () => await ClaimAsync() == 0 && call.IsCompleted);

        Assert.Equal("own", await call);

        Task<long> ClaimAsync() =>
            Instances.ExecuteAsync("HSET", StoredKey, "id", $"{Guid.NewGuid()}", "kind", "claim", "tags", "", "data", "");
    }

    [Fact]
    public async Task A_factory_call_is_canceled_when_its_last_caller_cancels()
    {
        using CancellationTokenSource first = new(), second = new();
        var computation = CancellationToken.None;
        var calls = new[] { first, second }.Select(caller => First.GetOrCreateAsync(
            Key,
            token => new ValueTask<int>(new TaskCompletionSource<int>().Task.WaitAsync(computation = token)),
            new() { Flags = DisableLocalCache | DisableDistributedCache },
            cancellationToken: caller.Token).AsTask()).ToArray();

        await first.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => calls[0]);
        Assert.False(computation.IsCancellationRequested);

        await second.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => calls[1]);
        Assert.True(computation.IsCancellationRequested);
    }

    [Fact]
    public async Task Without_a_server_values_are_computed_and_changes_fail()
    {
        await using var server = await RedisProcess.StartAsync();
        await server.KillAsync();
        var cache = Instances.Start(builder =>
        {
            builder.Configuration["ConnectionStrings:cache"] = $"{server.Endpoint}";
            builder.Configuration["Redis:OperationTimeout"] = builder.Configuration["Redis:CommandTimeout"] = "00:00:00.05";
        });

        Assert.Equal(3, await cache.GetAsync(Key, 1) + await cache.GetAsync(Key, 2));
        await Assert.ThrowsAsync<RedisUnavailableException>(async () => await cache.SetAsync(Key, 1));
        await Assert.ThrowsAsync<RedisUnavailableException>(async () => await cache.RemoveAsync(Key));
        await Assert.ThrowsAsync<RedisUnavailableException>(async () => await cache.RemoveByTagAsync(Key));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_options_of_a_connection_that_is_registered_in_code_apply(bool hasNearCache)
    {
        var services = Instances.Build(builder =>
        {
            var options = RedisSettings.Read(builder.Configuration, "cache") with { NearCache = hasNearCache ? new() : null };
            builder.Services.AddKeyedRedisService("cache", options);
            builder.Configuration["Redis:User"] = builder.Configuration["Redis:Password"] = "unknown";
            builder.Configuration["Redis:OperationTimeout"] = builder.Configuration["Redis:CommandTimeout"] = "00:00:01";
        });
        var cache = services.GetRequiredService<HybridCache>();

        await cache.SetAsync(Key, "value");

        await cache.WarmAsync(Key, "value");
        Assert.Equal(hasNearCache, services.GetRequiredKeyedService<IRedisConnection>("cache").NearCacheStatistics is { Hits: > 0 });
    }

    [Fact]
    public async Task The_near_cache_can_be_turned_off()
    {
        var cache = Instances.Start(builder => builder.Configuration["Redis:NearCache"] = "off");

        Assert.Equal("first", await cache.GetAsync(Key, "first"));
        Assert.Equal("first", await cache.GetAsync(Key, "second"));
        Assert.NotSame(await cache.PeekAsync(Key), await cache.PeekAsync(Key));
    }

    [Fact]
    public async Task The_distributed_cache_uses_the_near_cache_only_if_it_is_enabled()
    {
        var plain = Instances.Build(builder => builder.AddRedisDistributedCache("cache"));
        var near = Instances.Build(builder =>
        {
            builder.Configuration["Redis:NearCache"] = "100";
            builder.AddRedisDistributedCache("cache");
        });
        var (writer, reader) = (plain.GetRequiredService<IDistributedCache>(), near.GetRequiredService<IDistributedCache>());
        await writer.SetAsync(Key, [1]);

        await Eventually.Is(async () => (await reader.GetAsync(Key))![0]++ == 1 && Statistics(near)!.Hits > 2);
        await writer.RemoveAsync(Key);

        await Eventually.Is(async () => await reader.GetAsync(Key) is null);
        Assert.Null(Statistics(plain));

        static NearCacheStatistics? Statistics(IServiceProvider services) =>
            services.GetRequiredKeyedService<IRedisConnection>("cache").NearCacheStatistics;
    }

    private sealed class OneByte : IHybridCacheSerializer<int>
    {
        public int Deserialize(ReadOnlySequence<byte> source) => source.FirstSpan[0];

        public void Serialize(int value, IBufferWriter<byte> target) => target.Write([(byte)value]);
    }
}
