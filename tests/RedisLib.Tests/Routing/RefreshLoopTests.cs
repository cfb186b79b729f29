using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Routing;
using TestServers;

namespace RedisLib.Tests.Routing;

public sealed class RefreshLoopTests
{
    private static readonly TimeSpan Never = TimeSpan.FromDays(1);

    [Fact]
    public async Task Triggering_a_disposed_loop_does_not_throw()
    {
        var loop = new RefreshLoop("test", _ => Task.FromResult(Never), NullLogger.Instance);
        await loop.DisposeAsync();

        Assert.Null(Record.Exception(loop.Trigger));
    }

    [Fact]
    public async Task Dispose_is_idempotent()
    {
        var loop = new RefreshLoop("test", _ => Task.FromResult(Never), NullLogger.Instance);

        await Task.WhenAll(loop.DisposeAsync().AsTask(), loop.DisposeAsync().AsTask());
        await loop.DisposeAsync();
    }

    [Fact]
    public async Task Triggers_during_a_refresh_cause_one_more_refresh()
    {
        var refreshes = 0;
        var firstBegan = new TaskCompletionSource();
        var firstMayEnd = new TaskCompletionSource();
        await using var loop = new RefreshLoop("test", RefreshAsync, NullLogger.Instance);
        await firstBegan.Task.WaitAsync(Eventually.DefaultDeadline);

        loop.Trigger();
        loop.Trigger();
        firstMayEnd.SetResult();

        await Eventually.Is(() => Volatile.Read(ref refreshes) == 2);

        async Task<TimeSpan> RefreshAsync(CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref refreshes);
            firstBegan.TrySetResult();
            await firstMayEnd.Task.WaitAsync(cancellationToken);
            return Never;
        }
    }
}
