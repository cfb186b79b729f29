using System.Net;
using RedisTopologies.Testing;

namespace Testing.Tests;

/// <summary>Tests outage measurement by using fake calls that succeed or fail on demand.</summary>
public sealed class OutageTests
{
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task Failed_calls_are_counted_and_the_gap_is_measured()
    {
        var isDown = false;
        var failures = 0;
        var downAgain = new TaskCompletionSource();

        var outage = await Outage.MeasureAsync(
            async () =>
            {
                Volatile.Write(ref isDown, true);
                await downAgain.Task;
                Volatile.Write(ref isDown, false);
            },
            async Task () =>
            {
                await Task.Yield();
                if (Volatile.Read(ref isDown))
                {
                    if (++failures == 20)
                    {
                        downAgain.SetResult();
                    }

                    throw new InvalidOperationException("no master");
                }
            });

        Assert.Equal(failures, outage.Failed);
        Assert.True(outage.Succeeded > 0);
        Assert.Equal(["no master"], outage.Errors);

        // The gap includes 20 failures, each followed by a 10 ms delay.
        Assert.True(outage.LongestGap > TimeSpan.FromMilliseconds(190), $"{outage}");
        Assert.EndsWith(": no master", outage.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_HTTP_error_status_counts_as_a_failure()
    {
        var responses = 0;
        var outage = await Outage.MeasureAsync(
            () => Task.CompletedTask,
            () => Task.FromResult(new HttpResponseMessage(++responses == 2 ? HttpStatusCode.ServiceUnavailable : HttpStatusCode.OK)));
        Assert.Equal(1, outage.Failed);
        Assert.Contains("503", Assert.Single(outage.Errors), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_outage_that_never_ends_times_out_with_the_call_errors()
    {
        var calls = 0;
        var endless = await Assert.ThrowsAsync<TimeoutException>(() => Outage.MeasureAsync(
            () => Task.CompletedTask,
            () => ++calls == 1 ? Task.CompletedTask : Task.FromException(new InvalidOperationException("no master")),
            ShortTimeout));
        Assert.Matches(" 1 s.*fault is over.*no master$", endless.Message);
    }

    [Fact]
    public async Task A_call_that_never_returns_counts_as_an_outage()
    {
        var calls = 0;
        await Assert.ThrowsAsync<TimeoutException>(() => Outage.MeasureAsync(
            () => Task.CompletedTask, () => ++calls == 1 ? Task.CompletedTask : new TaskCompletionSource().Task, ShortTimeout));
    }

    [Fact]
    public async Task An_error_from_fault_injection_is_propagated()
    {
        var exception = await Assert.ThrowsAsync<NotSupportedException>(() => Outage.MeasureAsync(
            () => Task.FromException(new NotSupportedException("nobody takes over")), () => Task.CompletedTask));
        Assert.Equal("nobody takes over", exception.Message);
    }

    [Fact]
    public async Task The_fault_is_not_injected_until_a_call_has_succeeded()
    {
        var isBroken = false;
        var never = await Assert.ThrowsAsync<TimeoutException>(() => Outage.MeasureAsync(
            () =>
            {
                isBroken = true;
                return Task.CompletedTask;
            },
            () => Task.FromException(new InvalidOperationException("wrong address")),
            ShortTimeout));
        Assert.Matches(" 1 s.*before.*wrong address$", never.Message);
        Assert.False(isBroken);
    }
}
