using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RedisLib.IntegrationTests.Modes;
using RedisLib.Locks;
using TestServers;

namespace RedisLib.IntegrationTests.Locks;

public sealed class LockTests
{
    private static readonly TimeSpan Lease = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    public async Task One_owner_at_a_time_has_a_lock_and_each_a_greater_token(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var connection = topology.ConnectPatiently();
        var locks = new RedisLocks(connection);

        var first = await locks.TryAcquireAsync("orders", Lease, TimeSpan.Zero);
        Assert.Null(await locks.TryAcquireAsync("orders", Lease, TimeSpan.Zero));
        await using var other = await locks.TryAcquireAsync("other}{orders", Lease, TimeSpan.Zero);
        var waiting = locks.TryAcquireAsync("orders", Lease, Patience).AsTask();
        await first!.DisposeAsync();
        await using var second = await waiting;

        Assert.NotNull(other);
        Assert.True(second!.Token > first.Token);
        Assert.False(second.Lost.IsCancellationRequested);
    }

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    public async Task A_lock_is_kept_beyond_its_lease_until_it_is_released(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var connection = topology.ConnectPatiently();
        var locks = new RedisLocks(connection);
        var lease = TimeSpan.FromSeconds(2);
        await using var held = await locks.TryAcquireAsync("orders", lease, TimeSpan.Zero);

        Assert.Null(await locks.TryAcquireAsync("orders", lease, 1.5 * lease));

        Assert.False(held!.Lost.IsCancellationRequested);
    }

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    public async Task The_lock_of_a_dead_owner_is_free_at_the_end_of_its_lease_and_no_longer_that_owners(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var connection = topology.ConnectPatiently();
        var dead = new LockClaim(connection, "orders", TimeSpan.FromMilliseconds(500));
        var token = await dead.TakeAsync(CancellationToken.None);

        await using var next = await new RedisLocks(connection).TryAcquireAsync("orders", Lease, Patience);
        Assert.True(next!.Token > token);

        // Renewing, releasing or reacquiring after the lease has expired must not affect the new owner.
        Assert.False(await dead.KeepAsync(CancellationToken.None));
        await dead.ReleaseAsync();
        Assert.Null(await dead.TakeAsync(CancellationToken.None));
        Assert.True((await connection.ExecuteAsync(RedisCommand.Create("PTTL", "{lock:orders}"))).AsInt64() > 500);
    }

    [Fact]
    public async Task Owners_with_a_key_in_common_exclude_each_other_and_their_tokens_rise()
    {
        await using var server = await RedisProcess.StartAsync("user shop on >pw ~shop:* +@all", "user locks on >pw ~{lock:* +@all");
        using var logs = new RecordedLogs();
        await using var plain = Application("", builder => builder.AddRedisLocks("cache"));
        await using var both = Application("", builder => builder.AddRedisLocks("cache", "shop:"));
        await using var inPrefix = Application(",user=shop,password=pw", WithCache);
        await using var outside = Application(",user=locks,password=pw", WithCache);
        var last = 0L;

        foreach (var (owner, rival) in new[] { plain, inPrefix, outside, inPrefix }.SelectMany(other => new[] { (both, other), (other, both) }))
        {
            await using var held = await TakeAsync(owner);
            Assert.Null(await TakeAsync(rival));
            Assert.True(held!.Token > last);
            last = held.Token;
        }

        var refusal = await Assert.ThrowsAsync<RedisServerException>(
            async () => await inPrefix.GetRequiredService<RedisLocks>().TryAcquireAsync("orders", Lease, TimeSpan.Zero));
        Assert.Contains("AddRedisLocks", refusal.Message, StringComparison.Ordinal);
        Assert.Single(logs.Entries, line => line.Text.Contains("don't block apps", StringComparison.Ordinal));

        static void WithCache(IHostApplicationBuilder builder) => builder.AddRedisLocks("cache").AddRedisDistributedCache("cache", "shop:");

        ValueTask<RedisLock?> TakeAsync(ServiceProvider services) =>
            services.GetRequiredService<RedisLocks>().TryAcquireAsync(services == both ? "orders" : "shop:orders", Lease, TimeSpan.Zero);

        ServiceProvider Application(string user, Action<IHostApplicationBuilder> add)
        {
            var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
            builder.Configuration["ConnectionStrings:cache"] = server.Endpoint + user;
            builder.Configuration["CACHE_MODE"] = "master-replica";
            builder.Services.AddSingleton<ILoggerFactory>(logs);
            add(builder);
            return builder.Services.BuildServiceProvider();
        }
    }

    [Fact]
    public async Task An_owner_is_told_when_its_lock_is_gone()
    {
        await using var topology = await AnyTopology.CreateAsync(RedisMode.MasterReplica);
        await using var connection = topology.ConnectPatiently();
        await using var held = await new RedisLocks(connection).TryAcquireAsync("orders", TimeSpan.FromSeconds(1), TimeSpan.Zero);

        await connection.ExecuteAsync(RedisCommand.Create("DEL", "{lock:orders}"));

        await Eventually.Is(() => held!.Lost.IsCancellationRequested);
    }
}
