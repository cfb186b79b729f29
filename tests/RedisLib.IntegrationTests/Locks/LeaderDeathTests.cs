using System.Collections.Concurrent;
using RedisLib.IntegrationTests.Modes.Raft;
using RedisLib.Locks;
using TestServers;

namespace RedisLib.IntegrationTests.Locks;

/// <summary>Tests locks on a Raft group whose leader is killed. The scenarios match the table in docs/design/client.md.</summary>
public sealed class LeaderDeathTests
{
    private const int Owners = 6;

    private static readonly TimeSpan Lease = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Before_the_lock_is_asked_for()
    {
        await using var group = await RaftGroup.CreateAsync(Patiently);
        await KillLeaderAsync(group);

        await using var held = await new RedisLocks(group.Connection).TryAcquireAsync("orders", Lease, Patience);

        Assert.NotNull(held);
    }

    [Fact]
    public async Task After_it_was_taken_and_before_the_owner_was_told()
    {
        await using var group = await RaftGroup.CreateAsync(Patiently);
        var claim = new LockClaim(group.Connection, "orders", Lease);
        var unheard = await claim.TakeAsync(CancellationToken.None);
        await KillLeaderAsync(group);

        // The owner retries and acquires the lock with a greater fencing token than the one in the lost reply.
        Assert.True(await claim.TakeAsync(CancellationToken.None) > unheard);
        Assert.Null(await new LockClaim(group.Connection, "orders", Lease).TakeAsync(CancellationToken.None));
    }

    [Fact]
    public async Task While_it_is_held_and_kept()
    {
        await using var group = await RaftGroup.CreateAsync(Patiently);
        var locks = new RedisLocks(group.Connection);
        var held = await locks.TryAcquireAsync("orders", TimeSpan.FromSeconds(15), Patience);
        await KillLeaderAsync(group);

        Assert.Null(await locks.TryAcquireAsync("orders", Lease, TimeSpan.FromSeconds(5)));
        Assert.False(held!.Lost.IsCancellationRequested);

        await held.DisposeAsync();
        await using var next = await locks.TryAcquireAsync("orders", Lease, Patience);
        Assert.True(next!.Token > held.Token);
    }

    [Fact]
    public async Task While_it_is_renewed()
    {
        await using var group = await RaftGroup.CreateAsync(Patiently);
        var claim = new LockClaim(group.Connection, "orders", Lease);
        var token = await claim.TakeAsync(CancellationToken.None);

        var killing = KillLeaderAsync(group);
        Assert.True(await claim.KeepAsync(CancellationToken.None));
        await killing;

        Assert.True(await claim.KeepAsync(CancellationToken.None));
        Assert.True(await claim.TakeAsync(CancellationToken.None) > token);
    }

    [Fact]
    public async Task While_it_is_released()
    {
        await using var group = await RaftGroup.CreateAsync(Patiently);
        var lease = TimeSpan.FromSeconds(5);
        var locks = new RedisLocks(group.Connection);
        var held = await locks.TryAcquireAsync("orders", lease, Patience);

        var killing = KillLeaderAsync(group);
        await held!.DisposeAsync();
        await killing;

        // The lock becomes available no later than when the lease expires.
        await using var next = await locks.TryAcquireAsync("orders", Lease, Patience);
        Assert.True(next!.Token > held.Token);
    }

    [Fact]
    public async Task No_two_owners_have_a_lock_at_the_same_time_or_the_same_token()
    {
        await using var group = await RaftGroup.CreateAsync(Patiently);
        await using var second = RedisConnection.Create(Patiently(RaftGroup.OptionsFor(group.Servers)));
        using var ending = new CancellationTokenSource();
        var tokens = new ConcurrentQueue<long>();
        var inside = 0;
        var owners = Enumerable.Range(0, Owners).Select(owner => OwnAsync(owner % 2 == 0 ? group.Connection : second)).ToList();

        await Eventually.Is(() => tokens.Count > 10);
        await KillLeaderAsync(group);
        var before = tokens.Count;
        await Eventually.Is(() => tokens.Count > before + 10, TimeSpan.FromSeconds(60));
        await ending.CancelAsync();
        await Task.WhenAll(owners);

        Assert.Equal(tokens.Order(), tokens);
        Assert.Equal(tokens.Count, tokens.Distinct().Count());

        async Task OwnAsync(IRedisConnection connection)
        {
            var locks = new RedisLocks(connection);
            while (!ending.IsCancellationRequested)
            {
                if (await locks.TryAcquireAsync("orders", TimeSpan.FromSeconds(10), Patience, CancellationToken.None) is { } held)
                {
                    Assert.Equal(1, Interlocked.Increment(ref inside));
                    tokens.Enqueue(held.Token);
                    await Task.Yield();
                    Assert.Equal(0, Interlocked.Decrement(ref inside));
                    await held.DisposeAsync();
                }
            }
        }
    }

    /// <summary>Extends the operation timeout so that calls succeed on a busy machine.</summary>
    private static RedisOptions Patiently(RedisOptions options) => options with { OperationTimeout = Patience };

    private static async Task KillLeaderAsync(RaftGroup group) => await (await group.Servers.LeaderAsync()).KillAsync();
}
