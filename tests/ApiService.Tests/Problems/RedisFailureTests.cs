using ApiService.Problems;
using RedisLib;

namespace ApiService.Tests.Problems;

public sealed class RedisFailureTests
{
    private static readonly RedisEndpoint Node = new("127.0.0.1", 6379);

    [Theory]
    [InlineData("WRONGTYPE", 409, null)]
    [InlineData("OOM", 503, 1)]
    [InlineData("MISCONF", 503, 1)]
    [InlineData("NOPERM", 502, null)]
    [InlineData("ERR", 502, null)]
    public void A_server_error_maps_to_a_status_code_and_retry_hint(string code, int status, int? retryAfterSeconds)
    {
        var failure = RedisFailure.From(new RedisServerException(code, $"{code} because", Node))!;

        Assert.Equal(status, failure.Status);
        Assert.Equal(retryAfterSeconds, failure.RetryAfterSeconds);
        Assert.Equal($"{code} because", failure.Detail);
        Assert.Equal(Node, failure.Node);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(200, 1)]
    [InlineData(1000, 1)]
    [InlineData(1001, 2)]
    public void Retry_After_is_in_whole_seconds_and_at_least_one(int milliseconds, int seconds)
    {
        var unavailable = new RedisUnavailableException("failing over", TimeSpan.FromMilliseconds(milliseconds), mayHaveBeenApplied: false);

        Assert.Equal(seconds, RedisFailure.From(unavailable)!.RetryAfterSeconds);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_failure_reports_whether_the_write_may_have_been_applied(bool mayHaveBeenApplied) =>
        Assert.Equal(
            mayHaveBeenApplied, RedisFailure.From(new RedisUnavailableException("x", default, mayHaveBeenApplied))!.MayHaveBeenApplied);

    [Fact]
    public void A_failure_reports_the_last_node_that_was_tried()
    {
        var cause = new RedisConnectionException("x", Node, mayHaveBeenApplied: false);

        Assert.Equal(Node, RedisFailure.From(new RedisUnavailableException("x", default, mayHaveBeenApplied: false, cause))!.Node);
        Assert.Null(RedisFailure.From(new RedisUnavailableException("x", default, mayHaveBeenApplied: false))!.Node);
    }

    [Fact]
    public void An_exception_that_is_unrelated_to_Redis_is_not_mapped() =>
        Assert.Null(RedisFailure.From(new InvalidOperationException("a bug")));
}
