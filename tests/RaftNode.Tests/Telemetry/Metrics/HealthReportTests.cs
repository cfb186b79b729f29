using RaftNode.Telemetry.Metrics;

namespace RaftNode.Tests.Telemetry.Metrics;

public sealed class HealthReportTests
{
    [Fact]
    public void A_server_that_loads_its_data_does_not_serve()
    {
        var report = HealthReport.Of(ServerPhase.Loading, metrics: null);

        Assert.False(report.IsHealthy);
        Assert.Equal("loading", report.Status);
    }

    [Fact]
    public void A_server_that_gives_no_figures_is_busy()
    {
        var report = HealthReport.Of(ServerPhase.Serving, metrics: null);

        Assert.False(report.IsHealthy);
        Assert.Equal("busy", report.Status);
    }
}
