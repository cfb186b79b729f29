using RaftNode.Telemetry.Metrics;

namespace RaftNode.Tests.Telemetry.Metrics;

public sealed class HealthReportTests
{
    [Fact]
    public void A_loading_server_is_reported_as_unhealthy()
    {
        var report = HealthReport.Create(ServerPhase.Loading, metrics: null);

        Assert.False(report.IsHealthy);
        Assert.Equal("loading", report.Status);
    }

    [Fact]
    public void A_server_without_metrics_is_reported_as_busy()
    {
        var report = HealthReport.Create(ServerPhase.Serving, metrics: null);

        Assert.False(report.IsHealthy);
        Assert.Equal("busy", report.Status);
    }
}
