using RedisTopologies.Hosting.Control.Lifecycle;

namespace Hosting.Tests.Control.Lifecycle;

public sealed class FailoverHistoryTests
{
    private readonly ManualTime _time = new();

    [Fact]
    public void Failover_duration_runs_from_the_last_poll_of_the_old_master_to_the_first_poll_of_the_new_one()
    {
        var history = new FailoverHistory(_time);
        Assert.Null(history.Observe("master cache-1", areComplete: true));
        Assert.Null(history.Last);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Null(history.Observe("no master", areComplete: false));
        _time.Advance(TimeSpan.FromSeconds(0.4));
        Assert.Equal("master cache-1", history.Observe("master cache-2", areComplete: true));
        Assert.Matches("^within 1.4 s at [0-9:]{8}, previously master cache-1$", history.Last);
    }

    [Fact]
    public void A_master_that_recovers_is_not_recorded_as_a_failover()
    {
        var history = new FailoverHistory(_time);
        history.Observe("master cache-1", areComplete: true);
        history.Observe("no master", areComplete: false);
        Assert.Null(history.Observe("master cache-1", areComplete: true));
        Assert.Null(history.Last);
    }
}
