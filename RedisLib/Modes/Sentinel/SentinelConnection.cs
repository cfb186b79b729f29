using Microsoft.Extensions.Logging;
using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Connections;
using RedisLib.Routing;

namespace RedisLib.Modes.Sentinel;

/// <summary>
/// A master with replicas that sentinels watch. All sentinels are asked, the one with the newest configuration is believed, and
/// the node that it names is written to only when that node itself says that it is a master. As soon as any sentinel knows of a
/// newer master, the connection to the old one is closed, whether or not the new one can be written to yet. A replica that an
/// elected sentinel is promoting is followed as soon as it says itself that it is a master, which is up to a second before
/// the sentinels hand out its address.
/// </summary>
internal sealed class SentinelConnection : SingleMasterConnection
{
    private readonly SentinelPool _sentinels;
    private RedisEndpoint? _named;

    /// <summary>
    /// The nodes that the sentinels know, the master first. Replaced as a whole, because callers read it while it changes.
    /// </summary>
    private IReadOnlyList<RedisEndpoint> _dataNodes = [];
    private long _highestEpoch;

    public SentinelConnection(RedisOptions options, ILoggerFactory loggerFactory)
        : base(options, loggerFactory)
    {
        _sentinels = new SentinelPool(options, SentinelOptions, TriggerRefresh, loggerFactory.CreateLogger<NodeConnection>());
        Absence = "no sentinel has answered yet";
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
                ? $"the sentinels name {named} as the master, but "
                    + $"{Array.Find(roles, role => role.Endpoint == named)?.Problem ?? "it is none"}"
            : $"no sentinel knows the master '{Options.ServiceName}': {string.Join("; ", reports.Select(report => report.Problem))}";
        Publish(ReplicationView.Of(master, roles, Nodes));
        Nodes.Keep(_dataNodes.ToHashSet());
        return newest is not null && HasSettled ? RefreshIntervals.Settled : RefreshIntervals.Unsettled;
    }

    /// <summary>Adopts a sentinel's report.</summary>
    private void Believe(SentinelReport report)
    {
        _highestEpoch = report.Master!.ConfigEpoch;
        var named = report.CurrentMaster!.Value;
        Volatile.Write(
            ref _dataNodes,
            [.. report.Replicas.Select(replica => replica.Endpoint).Prepend(report.Master.Endpoint).Prepend(named).Distinct()]);
        Take(named);
    }

    /// <summary>Makes a node the known master, and retires the previous one at once.</summary>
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
            _ = Nodes.RetireAsync(old, $"the sentinels have made {named} the master", AnswerTimeout);
        }
    }

    /// <summary>Lets writes go to a new master as soon as it says that it is one; the others are asked afterwards.</summary>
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
    /// The named master if it says that it is one. One that has been a master and does not answer now stays it until a sentinel names
    /// another.
    /// </summary>
    private RedisEndpoint? ConfirmedMaster(DataNodeReport[] roles) => Array.Find(roles, report => report.Endpoint == _named) switch
    {
        { Role.Role: NodeRole.Master } => _named,
        { Role: null } when Serving.Master?.Endpoint == _named => _named,
        _ => null,
    };

    private NodeConnectionOptions SentinelOptions(RedisEndpoint endpoint) => NodeOptions(endpoint) with
    {
        // Sentinels have users of their own. They know that of the data nodes where StackExchange.Redis shares the connection string.
        User = Options.SentinelUser,
        SecondUser = Options is { SentinelUser: null, SentinelPassword: null } ? Options.User : null,
        Password = Options.SentinelPassword switch { null => Options.Password, "" => null, var password => password },
    };
}
