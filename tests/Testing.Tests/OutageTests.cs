using System.Net;
using RedisTopologies.Testing;

namespace Testing.Tests;

/// <summary>Tests outage measurement by using fake calls that succeed or fail on demand.</summary>
public sealed class OutageTests
{
    private static readonly TimeSpan ShortPatience = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task Calls_that_fail_meanwhile_are_counted_and_their_gap_is_measured()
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
        Assert.EndsWith(" s without a success: no master", outage.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_answer_with_a_status_of_failure_is_a_failure()
    {
        var answers = 0;
        var outage = await Outage.MeasureAsync(
            () => Task.CompletedTask,
            () => Task.FromResult(new HttpResponseMessage(++answers == 2 ? HttpStatusCode.ServiceUnavailable : HttpStatusCode.OK)));
        Assert.Equal(1, outage.Failed);
        Assert.Contains("503", Assert.Single(outage.Errors), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_outage_that_does_not_end_is_an_error_that_says_what_the_calls_said()
    {
        var calls = 0;
        var endless = await Assert.ThrowsAsync<TimeoutException>(() => Outage.MeasureAsync(
            () => Task.CompletedTask,
            () => ++calls == 1 ? Task.CompletedTask : Task.FromException(new InvalidOperationException("no master")),
            ShortPatience));
        Assert.Equal("No call has succeeded for 1 s, although the fault is over: no master", endless.Message);
    }

    [Fact]
    public async Task A_call_that_never_returns_is_an_outage_too()
    {
        var calls = 0;
        await Assert.ThrowsAsync<TimeoutException>(() => Outage.MeasureAsync(
            () => Task.CompletedTask, () => ++calls == 1 ? Task.CompletedTask : new TaskCompletionSource().Task, ShortPatience));
    }

    [Fact]
    public async Task What_prevents_the_fault_is_told_and_not_the_calls()
    {
        var refusal = await Assert.ThrowsAsync<NotSupportedException>(() => Outage.MeasureAsync(
            () => Task.FromException(new NotSupportedException("nobody takes over")), () => Task.CompletedTask));
        Assert.Equal("nobody takes over", refusal.Message);
    }

    [Fact]
    public async Task Nothing_is_broken_before_a_call_has_succeeded()
    {
        var isBroken = false;
        var never = await Assert.ThrowsAsync<TimeoutException>(() => Outage.MeasureAsync(
            () =>
            {
                isBroken = true;
                return Task.CompletedTask;
            },
            () => Task.FromException(new InvalidOperationException("wrong address")),
            ShortPatience));
        Assert.Equal("No call has succeeded for 1 s, before any fault was injected: wrong address", never.Message);
        Assert.False(isBroken);
    }
}
