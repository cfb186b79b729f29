using RaftNode.Server.Features.Persistence.AppendOnly;

namespace RaftNode.Tests.Server.Features.Persistence.AppendOnly;

/// <summary>Tests the exponential backoff after failed AOF rewrites.</summary>
public sealed class RewriteBackoffTests
{
    private readonly ManualTime _time = new();
    private readonly RewriteBackoff _limit;

    public RewriteBackoffTests() => _limit = new RewriteBackoff(_time);

    [Fact]
    public void The_first_two_failures_cause_no_delay()
    {
        _limit.RecordFailure();
        _limit.RecordFailure();

        Assert.False(_limit.IsActive);
    }

    [Fact]
    public void The_delay_doubles_from_the_third_failure_up_to_an_hour()
    {
        _limit.RecordFailure();
        _limit.RecordFailure();
        foreach (var minutes in new[] { 1, 2, 4, 8, 16, 32, 60, 60, 60 })
        {
            _limit.RecordFailure();
            _time.Advance(TimeSpan.FromMinutes(minutes) - TimeSpan.FromSeconds(1));
            Assert.True(_limit.IsActive);
            _time.Advance(TimeSpan.FromSeconds(1));
            Assert.False(_limit.IsActive);
        }
    }

    [Fact]
    public void Reset_clears_the_failures_and_the_delay()
    {
        for (var i = 0; i < 5; i++)
        {
            _limit.RecordFailure();
        }

        _limit.Reset();

        Assert.False(_limit.IsActive);
        Assert.Equal(0, _limit.Failures);
    }
}
