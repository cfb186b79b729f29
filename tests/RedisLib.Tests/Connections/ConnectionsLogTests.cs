using Microsoft.Extensions.Logging;
using RedisLib.Connections;

namespace RedisLib.Tests.Connections;

public sealed class ConnectionsLogTests
{
    [Fact]
    public void The_first_connection_failures_are_not_logged_as_warnings()
    {
        Assert.Equal(LogLevel.Information, ConnectionsLog.GetLevel(1, isNewReason: true, isAuthFailure: false));
        Assert.All(
            Enumerable.Range(2, 6),
            attempt => Assert.Equal(LogLevel.Debug, ConnectionsLog.GetLevel(attempt, isNewReason: false, isAuthFailure: false)));
    }

    [Fact]
    public void Warnings_about_an_unreachable_server_become_less_frequent()
    {
        var warned = Enumerable.Range(1, 100)
            .Where(attempt => ConnectionsLog.GetLevel(attempt, isNewReason: false, isAuthFailure: false) == LogLevel.Warning);

        Assert.Equal([8, 16, 32, 64], warned);
    }

    [Fact]
    public void A_rejected_password_logs_a_warning_immediately_but_not_on_every_attempt()
    {
        Assert.Equal(LogLevel.Warning, ConnectionsLog.GetLevel(1, isNewReason: true, isAuthFailure: true));
        Assert.Equal(LogLevel.Debug, ConnectionsLog.GetLevel(2, isNewReason: false, isAuthFailure: true));
    }
}
