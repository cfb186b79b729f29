using Microsoft.Extensions.Logging;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;
using RedisLib.Routing;

namespace RedisLib.Modes.MasterReplica;

/// <summary>
/// A master with replicas, found by asking all configured nodes for their roles. An operator's promotion is noticed by the next
/// look, or at once by the refusal of a write.
/// </summary>
internal sealed class MasterReplicaConnection : SingleMasterConnection
{
    /// <summary>
    /// The time without a master after which connections are made anew: several times what it takes to hand the role over.
    /// </summary>
    private static readonly TimeSpan RedialInterval = TimeSpan.FromMilliseconds(500);

    private Deadline? _redial;

    public MasterReplicaConnection(RedisOptions options, ILoggerFactory loggerFactory)
        : base(options, loggerFactory)
    {
        Nodes.Connect(options.Endpoints);
        StartRefresh();
    }

    public override async ValueTask<TopologyDescription> DescribeAsync(CancellationToken cancellationToken = default)
    {
        var reports = await ReadRolesAsync(cancellationToken).ConfigureAwait(false);
        return ReplicationJudge.Describe(Mode, reports, MasterEndpoint);
    }

    protected override async Task<TimeSpan> RefreshAsync(CancellationToken cancellationToken)
    {
        ForgetBrokenLinks();
        var reports = await ReadRolesAsync(cancellationToken).ConfigureAwait(false);
        var before = Serving.Master;
        var master = MasterOf(reports, before);
        Absence = master is null
            ? "no node is a master: "
                + $"{string.Join("; ", reports.Select(report => report.Problem ?? $"{report.Endpoint} is a {report.Role!.Role}"))}"
            : Absence;
        Publish(ReplicationView.Of(master, reports, Nodes));
        LookBehindAddresses(master, reports);
        if (master is { } now && now != before?.Endpoint)
        {
            BeginSettling();
            if (before is { } old
                && !Array.Exists(reports, report => report.Endpoint == old.Endpoint && report.Role?.Role == NodeRole.Replica))
            {
                // A replica refuses the writes in flight. A paused master would acknowledge them when it resumes.
                _ = Nodes.RetireAsync(old, $"{now} is the master now", AnswerTimeout);
            }
        }

        return HasSettled ? RefreshIntervals.Settled : RefreshIntervals.Unsettled;
    }

    private async Task<DataNodeReport[]> ReadRolesAsync(CancellationToken cancellationToken)
    {
        var reports = await Roles.ReadAsync(Options.Endpoints.Select(Nodes.Get), AnswerTimeout, cancellationToken).ConfigureAwait(false);

        // A single address can only be the master's.
        return reports is [{ HidesRole: true } only] ? [only with { Role = RoleReply.LoneMaster, Problem = null }] : reports;
    }

    /// <summary>
    /// An address may stand for the current master, as those of services, load balancers and names do, while a connection stays with the
    /// server that it was made to. So where all answer and follow a master that none of them is, the connections are made anew.
    /// </summary>
    private void LookBehindAddresses(RedisEndpoint? master, DataNodeReport[] reports)
    {
        if (master is not null || !Array.TrueForAll(reports, report => report.IsInSync))
        {
            _redial = null;
            return;
        }

        if (_redial is { HasPassed: true })
        {
            foreach (var node in reports.Select(report => Nodes.Get(report.Endpoint)))
            {
                node.Drop("it is a replica, and its address may lead to the master by now");
            }

            _redial = null;
        }

        _redial ??= new Deadline(Options.TimeProvider, RedialInterval);
    }

    /// <summary>
    /// Chooses the master from the reports. A known master that is only late, on a link that is up, stays the master: another node that
    /// claims the role may be an old master that came back. Replicas that follow another node overrule this.
    /// </summary>
    private static RedisEndpoint? MasterOf(DataNodeReport[] reports, NodeConnection? believed)
    {
        var found = ReplicationJudge.FindMaster(reports, believed?.Endpoint);
        var isSilent = believed is { IsConnected: true }
            && Array.Exists(reports, report => report.Endpoint == believed.Endpoint && report.Role is null);
        return isSilent && found is null or { Role.Followers.Count: 0 } ? believed!.Endpoint : found?.Endpoint;
    }
}
