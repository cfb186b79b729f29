using RedisTopologies.Resilience.Connections;

namespace Resilience.Tests.Connections;

public sealed class RecoveryStateTests
{
    [Theory]
    [InlineData(5, false, false, 2)]
    [InlineData(5, true, false, 5)]
    [InlineData(5, true, true, 2)]
    [InlineData(30, false, false, 12)]
    public void Commands_fail_fast_only_after_a_blip(int timeout, bool isConnecting, bool wasSilent, int blipSeconds)
    {
        var state = new RecoveryState(TimeSpan.FromSeconds(timeout));
        var down = new Observation(IsDown: true, IsConnecting: isConnecting);
        state.Advance(new(IsUnresponsive: wasSilent));

        Run(state, down, blipSeconds);
        Assert.False(state.FailsFast);
        state.Advance(down);
        Assert.True(state.FailsFast);
        state.Advance(default);
        Assert.False(state.FailsFast);
    }

    [Fact]
    public void The_search_for_a_primary_slows_down_unless_the_app_writes()
    {
        var state = new RecoveryState(TimeSpan.FromSeconds(5));

        Assert.Equal(0, Run(state, default, seconds: 60));
        Assert.Equal(80, Run(state, new(LostPrimary: true), seconds: 120));
        Assert.Equal(2, Run(state, new(LostPrimary: true), seconds: 60));
        Assert.Equal(40, Run(state, new(LostPrimary: true, WriteRejected: true), seconds: 60));
    }

    [Theory]
    [InlineData(0, 0.5, true, true)]
    [InlineData(0, 4.9, false, false)]
    [InlineData(0, 5, false, true)]
    [InlineData(1000, 0.5, true, false)]
    [InlineData(1000, 1.5, true, true)]
    public void Only_an_attempt_that_has_ended_is_retried_early(int count, double seconds, bool hasEnded, bool expected) =>
        Assert.Equal(expected, RecoveryState.ShouldRetry(count, TimeSpan.FromSeconds(seconds), hasEnded, TimeSpan.FromSeconds(5)));

    /// <summary>Advances the state, and returns the number of searches.</summary>
    private static int Run(RecoveryState state, Observation seen, int seconds) =>
        Enumerable.Range(0, (int)(TimeSpan.FromSeconds(seconds) / RecoveryState.Tick)).Count(_ =>
        {
            state.Advance(seen);
            return state.ShouldSearch;
        });
}
