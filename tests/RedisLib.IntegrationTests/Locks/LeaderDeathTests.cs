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

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task A_lock_can_be_acquired_after_the_leader_dies()
    {
        await using var group = await RaftGroup.CreateAsync(WithLongTimeout);
        await KillLeaderAsync(group);

        await using var held = await new RedisLocks(group.Connection).TryAcquireAsync("orders", Lease, WaitTimeout);

        Assert.NotNull(held);
    }

    [Fact]
    public async Task An_owner_reacquires_its_lock_if_the_leader_dies_before_replying()
    {
        await using var group = await RaftGroup.CreateAsync(WithLongTimeout);
        var claim = new LockClaim(group.Connection, "orders", Lease);
        var lostToken = await claim.TryAcquireAsync(CancellationToken.None);
        await KillLeaderAsync(group);

        // The owner retries and acquires the lock with a greater fencing token than the one in the lost reply.
        Assert.True(await claim.TryAcquireAsync(CancellationToken.None) > lostToken);
        Assert.Null(await new LockClaim(group.Connection, "orders", Lease).TryAcquireAsync(CancellationToken.None));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_held_lock_survives_the_death_of_the_leader()
    {
        await using var group = await RaftGroup.CreateAsync(WithLongTimeout);
        var locks = new RedisLocks(group.Connection);
        var held = await locks.TryAcquireAsync("orders", TimeSpan.FromSeconds(15), WaitTimeout);
        await KillLeaderAsync(group);

        Assert.Null(await locks.TryAcquireAsync("orders", Lease, TimeSpan.FromSeconds(5)));
        Assert.False(held!.Lost.IsCancellationRequested);

        await held.DisposeAsync();
        await using var next = await locks.TryAcquireAsync("orders", Lease, WaitTimeout);
        Assert.True(next!.Token > held.Token);
    }

    [Fact]
    public async Task A_lock_is_renewed_even_if_the_leader_dies_during_the_renewal()
    {
        await using var group = await RaftGroup.CreateAsync(WithLongTimeout);
        var claim = new LockClaim(group.Connection, "orders", Lease);
        var token = await claim.TryAcquireAsync(CancellationToken.None);

        var killing = KillLeaderAsync(group);
        Assert.True(await claim.RenewAsync(CancellationToken.None));
        await killing;

        Assert.True(await claim.RenewAsync(CancellationToken.None));
        Assert.True(await claim.TryAcquireAsync(CancellationToken.None) > token);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_lock_becomes_free_even_if_the_leader_dies_during_the_release()
    {
        await using var group = await RaftGroup.CreateAsync(WithLongTimeout);
        var lease = TimeSpan.FromSeconds(5);
        var locks = new RedisLocks(group.Connection);
        var held = await locks.TryAcquireAsync("orders", lease, WaitTimeout);

        var killing = KillLeaderAsync(group);
        await held!.DisposeAsync();
        await killing;

        // The lock becomes available no later than when the lease expires.
        await using var next = await locks.TryAcquireAsync("orders", Lease, WaitTimeout);
        Assert.True(next!.Token > held.Token);
    }

    [Fact]
    public async Task Locks_stay_exclusive_and_tokens_stay_unique_when_the_leader_dies()
    {
        await using var group = await RaftGroup.CreateAsync(WithLongTimeout);
        await using var second = RedisConnection.Create(WithLongTimeout(RaftGroup.OptionsFor(group.Servers)));
        using var stop = new CancellationTokenSource();
        var tokens = new ConcurrentQueue<long>();
        var inside = 0;
        var owners = Enumerable.Range(0, Owners).Select(owner => OwnAsync(owner % 2 == 0 ? group.Connection : second)).ToList();

        await Eventually.Is(() => tokens.Count > 10);
        await KillLeaderAsync(group);
        var before = tokens.Count;
        await Eventually.Is(() => tokens.Count > before + 10, TimeSpan.FromSeconds(60));
        await stop.CancelAsync();
        await Task.WhenAll(owners);

        Assert.Equal(tokens.Order(), tokens);
        Assert.Equal(tokens.Count, tokens.Distinct().Count());

        async Task OwnAsync(IRedisConnection connection)
        {
            var locks = new RedisLocks(connection);
            while (!stop.IsCancellationRequested)
            {
                if (await locks.TryAcquireAsync("orders", TimeSpan.FromSeconds(10), WaitTimeout, CancellationToken.None) is { } held)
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
    private static RedisOptions WithLongTimeout(RedisOptions options) => options with { OperationTimeout = WaitTimeout };

    private static async Task KillLeaderAsync(RaftGroup group) => await (await group.Servers.LeaderAsync()).KillAsync();
}
