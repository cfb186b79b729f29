using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Modes.Sentinel;
using static RedisLib.Tests.Administration.Reports;
using static RedisLib.Tests.Modes.Sentinel.SentinelReports;

namespace RedisLib.Tests.Modes.Sentinel;

public sealed class SentinelHealthEvaluatorTests
{
    private static readonly DataNodeReport[] DataNodes = [Master(1, 2, 3), Replica(2, of: 1), Replica(3, of: 1)];

    [Fact]
    public void The_topology_is_healthy_if_every_sentinel_sees_all_nodes()
    {
        var description = SentinelHealthEvaluator.Describe(DataNodes, [Watching(11), Watching(12), Watching(13)]);

        Assert.Equal(TopologyHealth.Healthy, description.Health);
        Assert.Equal([At(1)], description.Masters);
        Assert.Equal(3, description.Nodes.Count(node => node.Role == NodeRole.Sentinel));
    }

    [Fact]
    public void The_report_with_the_highest_epoch_is_the_newest()
    {
        var newest = SentinelHealthEvaluator.FindNewest(
            [SentinelAt(11, 1, [], [], epoch: 3), SentinelAt(12, 2, [], [], epoch: 4), UnresponsiveSentinel(13)]);

        Assert.Equal(At(2), newest!.CurrentMaster);
    }

    [Fact]
    public void One_unresponsive_sentinel_degrades_the_topology()
    {
        var description = SentinelHealthEvaluator.Describe(DataNodes, [Watching(11), Watching(12), UnresponsiveSentinel(13)]);

        Assert.Equal(TopologyHealth.Degraded, description.Health);
        Assert.Equal(["h:13 is silent"], description.Problems);
    }

    [Fact]
    public void Losing_the_majority_of_sentinels_is_reported() => Assert.Contains(
        SentinelHealthEvaluator.Describe(DataNodes, [Watching(11), UnresponsiveSentinel(12), UnresponsiveSentinel(13)]).Problems,
        problem => problem.Contains("only 1 of 3 sentinels are responding", StringComparison.Ordinal));

    [Fact]
    public void The_topology_is_unhealthy_if_no_sentinel_responds() =>
        Assert.Equal(TopologyHealth.Unhealthy, SentinelHealthEvaluator.Describe(DataNodes, [UnresponsiveSentinel(11)]).Health);

    [Fact]
    public void A_sentinel_that_disagrees_about_the_master_is_reported()
    {
        var late = SentinelAt(13, 2, [1, 3], [11, 12], epoch: 1);

        var description = SentinelHealthEvaluator.Describe(DataNodes, [Watching(11), Watching(12), late]);

        Assert.Equal(["h:13: reports h:2 as the primary, but other sentinels report h:1"], description.Problems);
    }

    [Fact]
    public void A_second_master_is_left_to_the_sentinels() => Assert.EndsWith(
        "The sentinels will make one of them a replica",
        SentinelHealthEvaluator.Describe([Master(1, 3), Master(2), Replica(3, of: 1)], [Watching(11)]).Problems[0],
        StringComparison.Ordinal);

    [Fact]
    public void A_mismatch_between_the_actual_master_and_the_sentinels_master_is_reported()
    {
        var description = SentinelHealthEvaluator.Describe(
            [Replica(1, of: 2), Master(2, 1, 3), Replica(3, of: 2)], [Watching(11), Watching(12), Watching(13)]);

        Assert.Equal(TopologyHealth.Degraded, description.Health);
        Assert.Contains("the sentinels report h:1 as the primary, but h:2 is acting as the primary", description.Problems);
    }

    [Theory]
    [InlineData("master,s_down", 2, 2, "reports that the primary h:1 is down")]
    [InlineData("master", 1, 2, "sees 1 of 2 replicas")]
    [InlineData("master", 2, 1, "sees 1 of 2 other sentinels")]
    public void Nodes_that_a_sentinel_cannot_see_are_reported(string masterFlags, int replicas, int others, string problem)
    {
        var sentinel = SentinelAt(
            13, 1, [2, .. Enumerable.Range(3, replicas - 1)], [11, .. Enumerable.Range(12, others - 1)], epoch: 5, masterFlags);

        Assert.Contains($"h:13: {problem}", SentinelHealthEvaluator.Describe(DataNodes, [Watching(11), Watching(12), sentinel]).Problems);
    }

    private static SentinelReport Watching(int port) =>
        SentinelAt(port, 1, [2, 3], [.. new[] { 11, 12, 13 }.Where(other => other != port)], epoch: 5);
}
