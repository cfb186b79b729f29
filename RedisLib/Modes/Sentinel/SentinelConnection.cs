using Microsoft.Extensions.Logging;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;
using RedisLib.Routing;

namespace RedisLib.Modes.Sentinel;

/// <summary>A connection to a master and replicas that are monitored by Redis Sentinel.</summary>
/// <remarks>
/// The client queries all sentinels and trusts the newest configuration, but writes to a node only after that node confirms that it is a
/// master. As soon as a sentinel reports a newer master, the connection to the old master is retired, even if the new one isn't ready. A
/// replica that is being promoted is used as soon as it reports the master role, which is up to a second before the sentinels return its
/// address.
/// </remarks>
internal sealed class SentinelConnection : SingleMasterConnection
{
    private readonly SentinelPool _sentinels;
    private RedisEndpoint? _named;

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
        Absence = "no sentinel has responded yet";
        StartRefresh();
    }

    public override async ValueTask<TopologyDescription> DescribeAsync(CancellationToken cancellationToken = default)
    {
        var sentinels = _sentinels.AskAsync(cancellationToken);
        var dataNodes = Roles.ReadAsync(Volatile.Read(ref _dataNodes).Select(Nodes.Get), AnswerTimeout, cancellationToken);
        return SentinelJudge.Describe(await dataNodes.ConfigureAwait(false), await sentinels.ConfigureAwait(false));
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync().ConfigureAwait(false);
        await _sentinels.DisposeAsync().ConfigureAwait(false);
    }

    protected override async Task<TimeSpan> RefreshAsync(CancellationToken cancellationToken)
    {
        var reports = await _sentinels.AskAsync(cancellationToken).ConfigureAwait(false);
        var newest = SentinelAgreement.Choose(reports, _named, _highestEpoch, isSwitchRecent: !HasSettled);
        _sentinels.Follow(newest, reports);
        if (newest is not null)
        {
            Believe(newest);
            await FollowAsync(newest.CurrentMaster!.Value, cancellationToken).ConfigureAwait(false);
        }

        if (SentinelAgreement.Candidate(reports, _highestEpoch) is { } candidate)
        {
            await FollowAsync(candidate, cancellationToken).ConfigureAwait(false);
        }

        ForgetBrokenLinks();
        var roles = await Roles.ReadAsync(_dataNodes.Select(Nodes.Get), AnswerTimeout, cancellationToken).ConfigureAwait(false);
        var master = ConfirmedMaster(roles);
        Absence = master is not null ? Absence
            : _named is { } named
                ? $"the sentinels report {named} as the master, but "
                    + $"{Array.Find(roles, role => role.Endpoint == named)?.Problem ?? "it is not a master"}"
            : $"no sentinel reports the master '{Options.ServiceName}': {string.Join("; ", reports.Select(report => report.Problem))}";
        Publish(ReplicationView.Of(master, roles, Nodes));
        Nodes.Keep(_dataNodes.ToHashSet());
        return newest is not null && HasSettled ? RefreshIntervals.Settled : RefreshIntervals.Unsettled;
    }

    /// <summary>Updates the known master, data nodes, and configuration epoch from a sentinel's report.</summary>
    private void Believe(SentinelReport report)
    {
        _highestEpoch = report.Master!.ConfigEpoch;
        var named = report.CurrentMaster!.Value;
        Volatile.Write(
            ref _dataNodes,
            [.. report.Replicas.Select(replica => replica.Endpoint).Prepend(report.Master.Endpoint).Prepend(named).Distinct()]);
        Take(named);
    }

    /// <summary>Records the specified node as the master and immediately retires the connection to the previous master.</summary>
    private void Take(RedisEndpoint named)
    {
        if (named == _named)
        {
            return;
        }

        BeginSettling();
        _named = named;
        Volatile.Write(ref _dataNodes, [named, .. _dataNodes.Where(node => node != named)]);
        if (Serving.Master is { } old)
        {
            Serving = Serving with { Master = null };
            _ = Nodes.RetireAsync(old, $"the sentinels promoted {named} to master", AnswerTimeout);
        }
    }

    /// <summary>Routes writes to a new master as soon as it confirms its role, without waiting for the other nodes to be queried.</summary>
    private async Task FollowAsync(RedisEndpoint named, CancellationToken cancellationToken)
    {
        if (Serving.Master?.Endpoint == named)
        {
            return;
        }

        var node = Nodes.Get(named);
        var roles = await Roles.ReadAsync([node], AnswerTimeout, cancellationToken).ConfigureAwait(false);
        if (roles[0].Role?.Role == NodeRole.Master)
        {
            Take(named);
            Publish(new ServingNodes(
                node,
                [.. Serving.Replicas.Where(replica => replica.Endpoint != named)],
                [.. Serving.StaleReplicas.Where(replica => replica.Endpoint != named)]));
        }
    }

    /// <summary>
    /// Returns the master that the sentinels name if it confirms its role; otherwise, null. A previously confirmed master that doesn't
    /// respond is kept until a sentinel names another.
    /// </summary>
    private RedisEndpoint? ConfirmedMaster(DataNodeReport[] roles) => Array.Find(roles, report => report.Endpoint == _named) switch
    {
        { Role.Role: NodeRole.Master } => _named,
        { Role: null } when Serving.Master?.Endpoint == _named => _named,
        _ => null,
    };

    private NodeConnectionOptions SentinelOptions(RedisEndpoint endpoint) => NodeOptions(endpoint) with
    {
        // Sentinels have their own ACL users. Fall back to the data node user, which sentinels also accept in deployments
        // that share the connection string with StackExchange.Redis.
        User = Options.SentinelUser,
        SecondUser = Options is { SentinelUser: null, SentinelPassword: null } ? Options.User : null,
        Password = Options.SentinelPassword switch { null => Options.Password, "" => null, var password => password },
    };
}
