using System.Buffers;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using static Microsoft.Extensions.Caching.Hybrid.HybridCacheEntryFlags;

namespace RedisLib.IntegrationTests.Caching.Hybrid.Contract;

/// <summary>Contract tests for immutable and mutable values, serializers and size limits.</summary>
public abstract class ValueContract(Implementation implementation) : ContractSuite(implementation)
{
    private interface IRule
    {
        int Limit { get; }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_immutable_value_keeps_the_state_that_serialization_loses(bool usesSet)
    {
        foreach (var flags in new[] { None, DisableDistributedCacheRead, DisableDistributedCacheWrite, DisableDistributedCache })
        {
            await CheckAsync(new Blocklist().With("spam"), flags);
            await CheckAsync(new Rules(new Rule(5)), flags);
            await CheckAsync(default(Label).With("text"), flags);
            await CheckAsync<Label?>(default(Label).With("text"), flags);
            await CheckAsync(default(Counter).With(7), flags);
        }

        async Task CheckAsync<T>(T original, HybridCacheEntryFlags flags)
        {
            var key = $"{Guid.NewGuid()}";
            if (usesSet)
            {
                await First.SetAsync(key, original, new() { Flags = flags });
            }

            for (var call = 0; call < 3; call++)
            {
                var value = await First.GetAsync(key, call == 0 && !usesSet ? original : default, flags);
                Assert.Equal((flags, original), (flags, value));
                Assert.True(typeof(T).IsValueType || ReferenceEquals(original, value));
            }
        }
    }

    [Fact]
    public async Task The_caller_of_a_factory_gets_the_original_immutable_object_with_any_flags()
    {
        foreach (var flags in CombinationsBelow(DisableUnderlyingData))
        {
            var original = new Blocklist().With("spam");
            Assert.Same(original, await First.GetAsync($"{flags}", original, flags));
        }
    }

    [Fact]
    public async Task An_immutable_value_from_the_second_level_is_deserialized()
    {
        await First.SetAsync(Key, new Blocklist().With("spam"));

        Assert.Equal(new Blocklist(), await Second.GetAsync<Blocklist?>(Key, null));
        Assert.Equal(new Blocklist(), await First.GetAsync<Blocklist?>(Key, null, DisableLocalCache));
    }

    [Theory]
    [InlineData(None)]
    [InlineData(DisableDistributedCache)]
    public async Task Each_caller_gets_a_copy_of_a_mutable_value(HybridCacheEntryFlags flags)
    {
        List<int> original = [1];
        await First.SetAsync(Key, original, new() { Flags = flags });
        original.Add(2);

        (await First.GetAsync<List<int>>(Key, [], flags)).Add(3);

        Assert.Equal([1], await First.GetAsync<List<int>>(Key, [], flags));
    }

    [Fact]
    public async Task Values_of_common_types_reach_another_instance()
    {
        await CheckAsync("größe", "other");
        await CheckAsync<byte[]>([0, 255], []);
        await CheckAsync<int?>(null, 1);
        await CheckAsync(null, new Rule(1));
        await CheckAsync((1, "one"), default);
        await CheckAsync(-1.5m, 0);
        await CheckAsync(DayOfWeek.Friday, default);
        await CheckAsync(new Dictionary<string, Rule> { ["a"] = new(1) }, []);

        async Task CheckAsync<T>(T value, T other)
        {
            var key = $"{Guid.NewGuid()}";
            Assert.Equal(value, await First.GetAsync(key, value));
            Assert.Equal(value, await First.GetAsync(key, other));
            Assert.Equal(value, await Second.GetAsync(key, other));
        }
    }

    [Fact]
    public async Task A_typed_serializer_takes_precedence_over_factories_and_the_last_factory_wins()
    {
        var factories = Deployment.Start(hybrid => hybrid.AddSerializerFactory(new Marker("a")).AddSerializerFactory(new Marker("b")));
        var typed = Deployment.Start(hybrid => hybrid.AddSerializer<Rule>(new Marker("c")).AddSerializerFactory(new Marker("d")));

        await factories.SetAsync("factory", new Rule(1));
        await typed.SetAsync("typed", new Rule(1));

        Assert.Equal(("b", "c"), (await First.PeekAsync("factory"), await First.PeekAsync("typed")));
        Assert.Equal(new Rule('b'), await typed.GetAsync("factory", new Rule(0)));
    }

    [Fact]
    public async Task The_json_options_that_are_registered_for_the_cache_apply()
    {
        object serviceKey = typeof(IHybridCacheSerializer<>);
        var json = new JsonSerializerOptions { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseUpper };
        var cache = Deployment.Start(hybrid => hybrid.Services.AddKeyedSingleton(serviceKey, json));

        await cache.SetAsync(Key, new Rule(1));

        Assert.Equal("""{"LIMIT":1}""", await First.PeekAsync(Key));
    }

    [Fact]
    public async Task Local_entries_count_toward_the_size_limit_of_the_memory_cache()
    {
        var cache = Deployment.Start(hybrid => hybrid.Services.Configure<MemoryCacheOptions>(memory => memory.SizeLimit = 100));

        await cache.GetAsync("small", "value", DisableDistributedCache);
        Assert.Equal("value", await cache.PeekAsync("small"));
        await cache.GetAsync("large", new string('x', 101), DisableDistributedCache);
        Assert.Null(await cache.PeekAsync("large"));
    }

    [Theory]
    [InlineData(None)]
    [InlineData(DisableDistributedCache)]
    public async Task An_oversized_value_is_not_shared_and_RedisLib_caches_it_only_if_it_is_local_only(HybridCacheEntryFlags flags)
    {
        var cache = Deployment.Start(hybrid => hybrid.Services.Configure<HybridCacheOptions>(options => options.MaximumPayloadBytes = 3));

        Assert.Equal("long", await cache.GetAsync(Key, "long", flags));

        Assert.Null(await First.PeekAsync(Key));
        Assert.Equal(IsRedisLib && flags == None ? null : "long", await cache.PeekAsync(Key));
    }

    [Fact]
    public async Task Only_RedisLib_returns_the_factory_value_when_a_serializer_fails()
    {
        await First.SetAsync("text", "not JSON");

        var writing = await Record.ExceptionAsync(() => First.GetAsync(Key, typeof(int)));
        var reading = await Record.ExceptionAsync(() => Second.GetAsync("text", new Rule(1)));

        Assert.Equal((IsRedisLib, IsRedisLib), (writing is null, reading is null));
    }

    [ImmutableObject(immutable: true)]
    private readonly record struct Label
    {
        public string? Text { get; private init; }

        public Label With(string text) => this with { Text = text };
    }

    /// <summary>A struct with no reference fields, which is treated as immutable even without the attribute.</summary>
    private readonly record struct Counter
    {
        public int Count { get; private init; }

        public Counter With(int count) => this with { Count = count };
    }

    [ImmutableObject(immutable: true)]
    private sealed record Blocklist
    {
        public string? Word { get; private init; }

        public Blocklist With(string word) => this with { Word = word };
    }

    /// <summary>A type that can be serialized to JSON but not deserialized.</summary>
    [ImmutableObject(immutable: true)]
    private sealed record Rules(IRule First);

    private sealed record Rule(int Limit) : IRule;

    /// <summary>A serializer that writes a fixed string so that tests can tell which serializer was used.</summary>
    private sealed class Marker(string text) : IHybridCacheSerializer<Rule>, IHybridCacheSerializerFactory
    {
        public Rule Deserialize(ReadOnlySequence<byte> source) => new(source.FirstSpan[0]);

        public void Serialize(Rule value, IBufferWriter<byte> target) => target.Write(Encoding.UTF8.GetBytes(text));

        public bool TryCreateSerializer<T>([NotNullWhen(true)] out IHybridCacheSerializer<T>? serializer) =>
            (serializer = this as IHybridCacheSerializer<T>) is not null;
    }
}

public sealed class MicrosoftValueTests() : ValueContract(Implementation.Microsoft);

public sealed class RedisLibValueTests() : ValueContract(Implementation.RedisLib);
