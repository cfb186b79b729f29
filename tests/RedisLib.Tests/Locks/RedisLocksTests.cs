using RedisLib.Locks;
using RedisLib.Tests.Connections;
using TestServers;

namespace RedisLib.Tests.Locks;

public sealed class RedisLocksTests
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(10);

    private readonly ScriptedTopology _server = new();
    private readonly ManualClock _clock = new();

    [Fact]
    public async Task A_lock_is_lost_before_its_lease_expires_if_the_server_is_unavailable()
    {
        await using var held = await AcquireAsync();
        _server.IsOwner = null;

        _clock.Advance(TimeSpan.FromSeconds(8.9));
        Assert.False(held.Lost.IsCancellationRequested);

        _clock.Advance(TimeSpan.FromSeconds(0.2));
        Assert.True(held.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_lock_is_lost_as_soon_as_a_renewal_finds_another_owner()
    {
        await using var held = await AcquireAsync();
        _server.IsOwner = false;

        _clock.Advance(TimeSpan.FromSeconds(3.4));

        await Eventually.Is(() => held.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_lock_acquired_after_a_failover_gets_its_full_lease()
    {
        var failover = new TaskCompletionSource();
        _server.ReplyGate = failover.Task;
        var acquiring = AcquireAsync();
        _clock.Advance(Lease);
        failover.SetResult();

        await using var held = await acquiring;
        _clock.Advance(Lease / 4);

        Assert.False(held.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_lock_that_is_released_is_not_lost()
    {
        var held = await AcquireAsync();

        await held.DisposeAsync();
        await held.DisposeAsync();
        _clock.Advance(2 * Lease);

        Assert.False(held.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task Acquiring_without_waiting_fails_immediately_if_the_lock_is_held_or_the_server_is_unavailable()
    {
        _server.IsOwner = false;
        Assert.Null(await new RedisLocks(_server, _clock).TryAcquireAsync("name", Lease, TimeSpan.Zero));

        _server.IsOwner = null;
        await Assert.ThrowsAsync<RedisUnavailableException>(async () =>
            await new RedisLocks(_server, _clock).TryAcquireAsync("name", Lease, TimeSpan.Zero));
    }

    [Theory]
    [InlineData("", 1000, 0)]
    [InlineData("name", 99, 0)]
    [InlineData("name", 86_400_001, 0)]
    [InlineData("name", 1000, -1)]
    public async Task An_empty_name_or_an_invalid_lease_or_wait_time_is_rejected(
        string name, int lease, int wait) => await Assert.ThrowsAnyAsync<ArgumentException>(
        async () =>
            await new RedisLocks(_server, _clock).TryAcquireAsync(name, TimeSpan.FromMilliseconds(lease), TimeSpan.FromMilliseconds(wait)));

    private async Task<RedisLock> AcquireAsync() =>
        await new RedisLocks(_server, _clock).TryAcquireAsync("name", Lease, TimeSpan.Zero)
            ?? throw new InvalidOperationException("The lock is held by another owner.");
}
