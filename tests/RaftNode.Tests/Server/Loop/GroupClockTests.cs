using RaftNode.Server.Loop;

namespace RaftNode.Tests.Server.Loop;

/// <summary>Tests that a node's time never goes backward or stalls, regardless of how its system clock changes (scenario B5).</summary>
public sealed class GroupClockTests
{
    private readonly GroupClock _clock = new();

    [Fact]
    public void A_clock_that_is_ahead_of_the_log_counts() => Assert.Equal(1000, _clock.Next(own: 1000, least: 900));

    [Fact]
    public void A_server_without_a_log_has_its_own_time_also_when_that_goes_back()
    {
        Assert.Equal(1000, _clock.Next(own: 1000, least: 0));
        Assert.Equal(500, _clock.Next(own: 500, least: 0));
    }

    [Fact]
    public void Where_the_log_is_an_hour_ahead_the_time_goes_on_from_there()
    {
        Assert.Equal(3_601_000, _clock.Next(own: 1000, least: 3_601_000));
        Assert.Equal(3_601_500, _clock.Next(own: 1500, least: 3_601_000));
        Assert.Equal(3_602_000, _clock.Next(own: 2000, least: 3_601_500));

        // The local clock catches up with the last log timestamp, but the node's time has kept advancing.
        Assert.Equal(7_201_500, _clock.Next(own: 3_601_500, least: 3_601_500));
    }

    [Fact]
    public void A_clock_that_is_set_back_does_not_set_the_time_back()
    {
        Assert.Equal(10_000, _clock.Next(own: 10_000, least: 9_000));
        Assert.Equal(10_000, _clock.Next(own: 1_000, least: 9_000));
        Assert.Equal(10_100, _clock.Next(own: 1_100, least: 9_000));
    }

    [Fact]
    public void A_clock_that_is_set_right_again_counts_again()
    {
        Assert.Equal(10_000, _clock.Next(own: 1_000, least: 10_000));
        Assert.Equal(20_000, _clock.Next(own: 20_000, least: 10_000));
        Assert.Equal(20_001, _clock.Next(own: 20_001, least: 10_000));
    }
}
