using RaftNode.Server.Loop;

namespace RaftNode.Tests.Server.Loop;

/// <summary>Tests that a node's time never goes backward or stalls, regardless of how its system clock changes (scenario B5).</summary>
public sealed class RaftClockTests
{
    private readonly RaftClock _clock = new();

    [Fact]
    public void The_local_clock_is_used_when_it_is_ahead_of_the_log() => Assert.Equal(1000, _clock.Next(localTime: 1000, minTime: 900));

    [Fact]
    public void A_server_without_a_log_uses_the_local_clock_even_if_it_goes_backward()
    {
        Assert.Equal(1000, _clock.Next(localTime: 1000, minTime: 0));
        Assert.Equal(500, _clock.Next(localTime: 500, minTime: 0));
    }

    [Fact]
    public void Time_advances_from_the_log_timestamp_when_the_log_is_ahead()
    {
        Assert.Equal(3_601_000, _clock.Next(localTime: 1000, minTime: 3_601_000));
        Assert.Equal(3_601_500, _clock.Next(localTime: 1500, minTime: 3_601_000));
        Assert.Equal(3_602_000, _clock.Next(localTime: 2000, minTime: 3_601_500));

        // The local clock catches up with the last log timestamp, but the node's time has kept advancing.
        Assert.Equal(7_201_500, _clock.Next(localTime: 3_601_500, minTime: 3_601_500));
    }

    [Fact]
    public void Setting_the_local_clock_back_does_not_move_time_backward()
    {
        Assert.Equal(10_000, _clock.Next(localTime: 10_000, minTime: 9_000));
        Assert.Equal(10_000, _clock.Next(localTime: 1_000, minTime: 9_000));
        Assert.Equal(10_100, _clock.Next(localTime: 1_100, minTime: 9_000));
    }

    [Fact]
    public void The_local_clock_is_used_again_after_it_is_corrected()
    {
        Assert.Equal(10_000, _clock.Next(localTime: 1_000, minTime: 10_000));
        Assert.Equal(20_000, _clock.Next(localTime: 20_000, minTime: 10_000));
        Assert.Equal(20_001, _clock.Next(localTime: 20_001, minTime: 10_000));
    }
}
