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

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    public async Task A_lock_has_one_owner_at_a_time_and_fencing_tokens_increase(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var connection = topology.ConnectWithLongTimeouts();
        var locks = new RedisLocks(connection);

        var first = await locks.TryAcquireAsync("orders", Lease, TimeSpan.Zero);
        Assert.Null(await locks.TryAcquireAsync("orders", Lease, TimeSpan.Zero));
        await using var other = await locks.TryAcquireAsync("other}{orders", Lease, TimeSpan.Zero);
        var waiting = locks.TryAcquireAsync("orders", Lease, WaitTimeout).AsTask();
        await first!.DisposeAsync();
        await using var second = await waiting;

        Assert.NotNull(other);
        Assert.True(second!.Token > first.Token);
        Assert.False(second.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task Owners_on_both_sides_of_a_failover_get_different_fencing_tokens()
    {
        await using var topology = await FormedTopology.CreateAsync(RedisMode.MasterReplica, options => options.WithLongTimeouts());
        var replica = topology.Connection.ReplicaEndpoint!.Value;
        await topology.RunAsync(replica, RedisCommand.Create("REPLICAOF", "NO", "ONE"));
        var options = FormedTopology.OptionsFor(topology.Servers).WithLongTimeouts();
        await using var before = RedisConnection.Create(options with { Endpoints = [topology.Servers.DataNodes[0].Endpoint] });
        await using var after = RedisConnection.Create(options with { Endpoints = [replica] });

        await using var first = await new RedisLocks(before).TryAcquireAsync("orders", Lease, TimeSpan.Zero);
        await using var second = await new RedisLocks(after).TryAcquireAsync("orders", Lease, TimeSpan.Zero);

        Assert.NotEqual(first!.Token, second!.Token);
    }

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    [Trait("Duration", "Long")]
    public async Task A_held_lock_is_renewed_beyond_its_initial_lease(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var connection = topology.ConnectWithLongTimeouts();
        var locks = new RedisLocks(connection);
        var lease = TimeSpan.FromSeconds(2);
        await using var held = await locks.TryAcquireAsync("orders", lease, TimeSpan.Zero);

        Assert.Null(await locks.TryAcquireAsync("orders", lease, 1.5 * lease));

        Assert.False(held!.Lost.IsCancellationRequested);
    }

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    [Trait("Duration", "Long")]
    public async Task A_dead_owner_loses_its_lock_when_the_lease_expires(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var connection = topology.ConnectWithLongTimeouts();
        var dead = new LockClaim(connection, "orders", TimeSpan.FromMilliseconds(500));
        var token = await dead.TryAcquireAsync(CancellationToken.None);

        await using var next = await new RedisLocks(connection).TryAcquireAsync("orders", Lease, WaitTimeout);
        Assert.True(next!.Token > token);

        // Renewing, releasing or reacquiring after the lease has expired must not affect the new owner.
        Assert.False(await dead.RenewAsync(CancellationToken.None));
        await dead.ReleaseAsync();
        Assert.Null(await dead.TryAcquireAsync(CancellationToken.None));
        Assert.True((await connection.ExecuteAsync(RedisCommand.Create("PTTL", "{lock:orders}"))).AsInt64() > 500);
    }

    [Fact]
    public async Task Owners_that_share_a_lock_key_exclude_each_other_and_get_increasing_tokens()
    {
        await using var server = await RedisProcess.StartAsync("user shop on >pw ~shop:* +@all", "user locks on >pw ~{lock:* +@all");
        using var logs = new RecordedLogs();
        await using var plain = CreateApp("", builder => builder.AddRedisLocks("cache"));
        await using var both = CreateApp("", builder => builder.AddRedisLocks("cache", "shop:"));
        await using var inPrefix = CreateApp(",user=shop,password=pw", WithCache);
        await using var outside = CreateApp(",user=locks,password=pw", WithCache);
        var last = 0L;

        foreach (var (owner, rival) in new[] { plain, inPrefix, outside, inPrefix }.SelectMany(other =>
            new[] { (both, other), (other, both) }))
        {
            await using var held = await AcquireAsync(owner);
            Assert.Null(await AcquireAsync(rival));
            Assert.True(held!.Token > last);
            last = held.Token;
        }

        var error = await Assert.ThrowsAsync<RedisServerException>(
            async () => await inPrefix.GetRequiredService<RedisLocks>().TryAcquireAsync("orders", Lease, TimeSpan.Zero));
        Assert.Contains("AddRedisLocks", error.Message, StringComparison.Ordinal);
        Assert.Single(logs.Entries, line => line.Text.Contains("don't block apps", StringComparison.Ordinal));

        static void WithCache(IHostApplicationBuilder builder) => builder.AddRedisLocks("cache").AddRedisDistributedCache("cache", "shop:");

        ValueTask<RedisLock?> AcquireAsync(ServiceProvider services) =>
            services.GetRequiredService<RedisLocks>().TryAcquireAsync(services == both ? "orders" : "shop:orders", Lease, TimeSpan.Zero);

        ServiceProvider CreateApp(string user, Action<IHostApplicationBuilder> add)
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
    public async Task An_owner_is_notified_when_its_lock_is_lost()
    {
        await using var topology = await AnyTopology.CreateAsync(RedisMode.MasterReplica);
        await using var connection = topology.ConnectWithLongTimeouts();
        await using var held = await new RedisLocks(connection).TryAcquireAsync("orders", TimeSpan.FromSeconds(1), TimeSpan.Zero);

        await connection.ExecuteAsync(RedisCommand.Create("DEL", "{lock:orders}"));

        await Eventually.Is(() => held!.Lost.IsCancellationRequested);
    }
}
