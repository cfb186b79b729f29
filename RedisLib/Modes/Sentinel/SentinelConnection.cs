using Microsoft.Extensions.Logging;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;
using RedisLib.Routing;

namespace RedisLib.Modes.Sentinel;

/// <summary>A connection to a master and replicas that are monitored by Redis Sentinel.</summary>
/// <remarks>
/// The client queries all sentinels and trusts the newest configuration, but writes to a node only after that node confirms that it is a
/// master. As soon as a sentinel reports a newer master, the connection to the old master is retired, even if the new one isn't ready.
/// A promoted replica reports the master role up to a second before the sentinels announce it. If the old master has failed, the client
/// uses the replica during that time. Otherwise, it writes to neither node, because either could still be demoted.
/// </remarks>
internal sealed class SentinelConnection : SingleMasterConnection
{
    private readonly SentinelPool _sentinels;
    private RedisEndpoint? _reportedMaster;

    /// <summary>The replica that is being promoted, if it must not get writes until the sentinels announce it.</summary>
    private RedisEndpoint? _unannounced;

    /// <summary>
    /// The data nodes that the sentinels report, with the master first. The list is replaced atomically because callers read it
    /// concurrently.
    /// </summary>
    private IReadOnlyList<RedisEndpoint> _dataNodes = [];
    private long _highestEpoch;

    public SentinelConnection(RedisOptions options, ILoggerFactory loggerFactory)
        : base(options, loggerFactory)
    {
        _sentinels = new SentinelPool(options, SentinelOptions, TriggerRefresh, loggerFactory.CreateLogger<NodeConnection>());
        NoMasterReason = "no sentinel has responded yet";
        StartRefresh();
    }

    protected override IEnumerable<NodeConnection> AllNodes => base.AllNodes.Concat(_sentinels.Nodes);

    protected override async ValueTask<TopologyDescription> DescribeNodesAsync(CancellationToken cancellationToken)
    {
        var sentinels = _sentinels.QueryAsync(cancellationToken);
        var dataNodes = Roles.ReadAsync(Volatile.Read(ref _dataNodes).Select(Nodes.Get), QueryTimeout, cancellationToken);
        return SentinelHealthEvaluator.Describe(await dataNodes.ConfigureAwait(false), await sentinels.ConfigureAwait(false));
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync().ConfigureAwait(false);
        await _sentinels.DisposeAsync().ConfigureAwait(false);
    }

    protected override async Task<TimeSpan> RefreshAsync(CancellationToken cancellationToken)
    {
        var reports = await _sentinels.QueryAsync(cancellationToken).ConfigureAwait(false);
        var newest = SentinelAgreement.Choose(reports, _reportedMaster, _highestEpoch, isSwitchRecent: !IsStable);
        _sentinels.Update(newest, reports);
        if (newest is not null)
        {
            ApplyReport(newest);
        }

        var candidate = SentinelAgreement.FindCandidate(reports, _highestEpoch);
        _unannounced = FindUnannounced(reports, candidate);
        var isPromoted = candidate is not null && await TrySwitchToAsync(candidate.Value, cancellationToken).ConfigureAwait(false);
        if (!isPromoted && newest is not null)
        {
            await TrySwitchToAsync(newest.CurrentMaster!.Value, cancellationToken).ConfigureAwait(false);
        }

        ClearBrokenLinks();
        var roles = await Roles.ReadAsync(_dataNodes.Select(Nodes.Get), QueryTimeout, cancellationToken).ConfigureAwait(false);
        var master = GetConfirmedMaster(roles);
        NoMasterReason = master is not null ? NoMasterReason
            : _unannounced is not null && _unannounced == _reportedMaster
                ? $"{_unannounced} was promoted, but the sentinels have not announced it yet"
            : _reportedMaster is { } reportedMaster
                ? $"the sentinels report {reportedMaster} as the master, but "
                    + $"{Array.Find(roles, role => role.Endpoint == reportedMaster)?.Error ?? "it is not a master"}"
            : $"no sentinel reports the master '{Options.ServiceName}': {string.Join("; ", reports.Select(report => report.Error))}";
        Publish(ReplicationView.GetServingNodes(master, roles, Nodes));
        Nodes.CloseAllExcept(_dataNodes.ToHashSet());
        return newest is not null && IsStable ? RefreshIntervals.Stable : RefreshIntervals.Unstable;
    }

    /// <summary>Updates the known master, data nodes, and configuration epoch from a sentinel's report.</summary>
    private void ApplyReport(SentinelReport report)
    {
        _highestEpoch = report.Master!.ConfigEpoch;
        var reportedMaster = report.CurrentMaster!.Value;
        Volatile.Write(
            ref _dataNodes,
            [.. report.Replicas.Select(replica => replica.Endpoint).Prepend(report.Master.Endpoint).Prepend(reportedMaster).Distinct()]);
        SetMaster(reportedMaster);
    }

    /// <summary>Returns the replica that is being promoted if the sentinels could still demote it; otherwise, null.</summary>
    private RedisEndpoint? FindUnannounced(SentinelReport[] reports, RedisEndpoint? candidate)
    {
        // Only the leading sentinel reports the candidate, so keep waiting for the same replica if that sentinel stops responding.
        var promoted = candidate ?? (_unannounced == _reportedMaster ? _unannounced : null);
        return promoted is { } node && node != Serving.Master?.Endpoint && SentinelAgreement.MayBeDemoted(reports, node, _highestEpoch)
            ? node
            : null;
    }

    /// <summary>Records the specified node as the master and immediately retires the connection to the previous master.</summary>
    private void SetMaster(RedisEndpoint reportedMaster)
    {
        if (reportedMaster == _reportedMaster)
        {
            return;
        }

        MarkUnstable();
        _reportedMaster = reportedMaster;
        Volatile.Write(ref _dataNodes, [reportedMaster, .. _dataNodes.Where(node => node != reportedMaster)]);
        if (Serving.Master is { } old)
        {
            Serving = Serving with { Master = null };
            _ = Nodes.RetireAsync(old, $"the sentinels promoted {reportedMaster} to master", QueryTimeout);
        }
    }

    /// <summary>Switches to a new master as soon as it confirms its role, without waiting for the other nodes to be queried.</summary>
    /// <returns><see langword="true"/> if the node is a master.</returns>
    private async Task<bool> TrySwitchToAsync(RedisEndpoint reportedMaster, CancellationToken cancellationToken)
    {
        if (Serving.Master?.Endpoint == reportedMaster)
        {
            return true;
        }

        var node = Nodes.Get(reportedMaster);
        var roles = await Roles.ReadAsync([node], QueryTimeout, cancellationToken).ConfigureAwait(false);
        if (roles[0].Role?.Role != NodeRole.Master)
        {
            return false;
        }

        SetMaster(reportedMaster);
        if (reportedMaster != _unannounced)
        {
            Publish(new ServingNodes(
                node,
                [.. Serving.Replicas.Where(replica => replica.Endpoint != reportedMaster)],
                [.. Serving.StaleReplicas.Where(replica => replica.Endpoint != reportedMaster)]));
        }

        return true;
    }

    /// <summary>
    /// Returns the master that the sentinels name if it confirms its role; otherwise, null. A previously confirmed master that doesn't
    /// respond is kept until a sentinel names another.
    /// </summary>
    private RedisEndpoint? GetConfirmedMaster(
        DataNodeReport[] roles) => Array.Find(roles, report => report.Endpoint == _reportedMaster) switch
    {
        { Role.Role: NodeRole.Master } when _reportedMaster != _unannounced => _reportedMaster,
        { Role: null } when Serving.Master?.Endpoint == _reportedMaster => _reportedMaster,
        _ => null,
    };

    private NodeConnectionOptions SentinelOptions(RedisEndpoint endpoint) => NodeOptions(endpoint) with
    {
        // Sentinels have their own ACL users. Fall back to the data node user, which sentinels also accept in deployments
        // that share the connection string with StackExchange.Redis.
        User = Options.SentinelUser,
        FallbackUser = Options is { SentinelUser: null, SentinelPassword: null } ? Options.User : null,
        Password = Options.SentinelPassword switch { null => Options.Password, "" => null, var password => password },
    };
}
