using Microsoft.Extensions.Logging;
using RedisLib.Administration;
using RedisLib.Routing;

namespace RedisLib.Migrating;

/// <summary>
/// A read-only connection to the retired source of an interrupted switchover. The source still has the latest data but no longer has a
/// master.
/// </summary>
internal sealed class RetiredConnection : SingleMasterConnection
{
    private readonly RedisEndpoint _head;

    public RetiredConnection(RedisOptions options, RedisEndpoint head, ILoggerFactory loggerFactory)
        : base(options with { NearCache = null }, loggerFactory)
    {
        _head = head;
        Absence = $"{head} was retired by a migration and is not responding";
        Serving = ReplicationView.Of(head, [], Nodes);
        StartRefresh();
    }

    protected override bool MayReplicasLag => false;

    public override ValueTask<TopologyDescription> DescribeAsync(CancellationToken cancellationToken = default) => new(
        new TopologyDescription(Mode, TopologyHealth.Unhealthy, [$"{_head} was retired by a migration and is read-only"], [], [], []));

    protected override Task<TimeSpan> RefreshAsync(CancellationToken cancellationToken) => Task.FromResult(RefreshIntervals.Settled);
}
