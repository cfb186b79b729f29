using Microsoft.Extensions.Logging;
using RedisLib.Administration;
using RedisLib.Administration.Migration;
using RedisLib.Resp;
using RedisLib.Routing;

namespace RedisLib.Migrating;

/// <summary>A connection that follows a migration in either direction.</summary>
/// <remarks>
/// It switches sides only after the current side reports that it has been replaced, so that an outage can't redirect it to a target that
/// lacks the data. If a switchover is interrupted, it continues to serve reads and then recovers the switchover.
/// </remarks>
internal sealed class MigratingConnection : IRedisConnection
{
    /// <summary>
    /// The interval for polling the migration state while the current side is writable. It adds to the write pause that callers see, and
    /// each poll normally costs one <c>INFO</c> command.
    /// </summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly Func<RedisOptions, IRedisConnection> _connect;
    private readonly ILoggerFactory _loggerFactory;
    private readonly ILogger _logger;
    private readonly CallGate _gate;
    private readonly RefreshLoop _watch;
    private MigrationSide _current;
    private MigrationSide _other;
    private Retirement? _retirement;
    private bool _isDenialLogged;

    public MigratingConnection(RedisOptions options, Func<RedisOptions, IRedisConnection> connect, ILoggerFactory loggerFactory)
    {
        Options = options;
        _connect = connect;
        _loggerFactory = loggerFactory;
        _logger = loggerFactory.CreateLogger<MigratingConnection>();
        _current = new MigrationSide(options);
        _other = new MigrationSide(options.MigrationTarget!);
        _gate = new CallGate(Connect(_current));
        _watch = new RefreshLoop(Name, PollAsync, _logger);
    }

    public RedisOptions Options { get; }

    public string Name => Options.Name;

    public RedisMode Mode => _gate.Connection.Mode;

    public RedisEndpoint? MasterEndpoint => _gate.Connection.MasterEndpoint;

    public RedisEndpoint? ReplicaEndpoint => _gate.Connection.ReplicaEndpoint;

    public NearCacheStatistics? NearCacheStatistics => _gate.Connection.NearCacheStatistics;

    private string RetiredReason => $"{_current.Options} was retired by a migration, and {_other.Options} has no reachable master";

    public ValueTask<ReadResult> ReadAsync(string key, CancellationToken cancellationToken = default) =>
        _gate.RunAsync(isRead: true, side => side.ReadAsync(key, cancellationToken), cancellationToken);

    public ValueTask<ReadResult> ReadRandomAsync(string key, CancellationToken cancellationToken = default) =>
        _gate.RunAsync(isRead: true, side => side.ReadRandomAsync(key, cancellationToken), cancellationToken);

    public ValueTask<FieldsResult> ReadFieldsAsync(
        string key, ReadOnlyMemory<string> fields, CancellationToken cancellationToken = default) =>
        _gate.RunAsync(isRead: true, side => side.ReadFieldsAsync(key, fields, cancellationToken), cancellationToken);

    public ValueTask<WriteResult> WriteAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        _gate.RunAsync(isRead: false, side => side.WriteAsync(key, value, cancellationToken), cancellationToken);

    public ValueTask<RespValue> ExecuteAsync(RedisCommand command, CancellationToken cancellationToken = default) =>
        _gate.RunAsync(isRead: false, side => side.ExecuteAsync(command, cancellationToken), cancellationToken);

    public ValueTask<RespValue> QueryAsync(RedisCommand command, CancellationToken cancellationToken = default) =>
        _gate.RunAsync(isRead: true, side => side.QueryAsync(command, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<RespValue>> ExecuteTransactionAsync(
        IReadOnlyList<RedisCommand> commands, bool isRepeatable = false, CancellationToken cancellationToken = default) =>
        _gate.RunAsync(isRead: false, side => side.ExecuteTransactionAsync(commands, isRepeatable, cancellationToken), cancellationToken);

    public async ValueTask<TopologyDescription> DescribeAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            return await _gate.RunAsync(isRead: true, side => side.DescribeAsync(cancellationToken), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (RedisUnavailableException closed)
        {
            return new TopologyDescription(Mode, TopologyHealth.Unhealthy, [closed.Message], [], [], []);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _watch.DisposeAsync().ConfigureAwait(false);
        await _gate.Connection.DisposeAsync().ConfigureAwait(false);
        _gate.Open();
        await _current.DisposeAsync().ConfigureAwait(false);
        await _other.DisposeAsync().ConfigureAwait(false);
    }

    private TopologyConnection Connect(MigrationSide side) =>
        (TopologyConnection)_connect(side.Options with { Name = Name, NearCache = Options.NearCache });

    private async Task<TimeSpan> PollAsync(CancellationToken cancellationToken)
    {
        var current = await QuerySideAsync(_current, cancellationToken).ConfigureAwait(false);
        if (current is { IsRetired: true })
        {
            return await WatchRetiredAsync(current, cancellationToken).ConfigureAwait(false);
        }

        if (current is not null || _current.IsAccessDenied)
        {
            _retirement = null;
            if (_gate.Connection is RetiredConnection)
            {
                await _gate.ReplaceAsync(Connect(_current)).ConfigureAwait(false);
            }

            _gate.Open();
        }
        else if (_retirement is { Side: var retired })
        {
            // The retired side has crashed or is unreachable. Switch only to a target that was promoted with all of its writes.
            _gate.Set(RetiredReason, allowsReads: false);
            if (await QuerySideAsync(_other, cancellationToken).ConfigureAwait(false) is { IsWritable: true, PreviousId: { } id } promoted
                && id == retired.StreamId && promoted.PreviousOffset >= retired.Offset)
            {
                await MoveAsync(promoted).ConfigureAwait(false);
            }
        }

        if (current is not { MasterEndpoint: { } followed })
        {
            return _current.IsAccessDenied ? RefreshIntervals.Stable : PollInterval;
        }

        if (await QuerySideAsync(_other, cancellationToken).ConfigureAwait(false) is { IsWritable: true } other
            && (current.IsCopyOf(other) || _other.Options.Endpoints.Contains(followed)))
        {
            await MoveAsync(other).ConfigureAwait(false);
        }

        return TimeSpan.Zero;
    }

    private async Task<TimeSpan> WatchRetiredAsync(ServerState current, CancellationToken cancellationToken)
    {
        if (_retirement is not { } retirement || retirement.Side.StreamId != current.StreamId)
        {
            _retirement = retirement = new Retirement(current);
            _gate.Set(RetiredReason, allowsReads: false);
        }

        var other = await QuerySideAsync(_other, cancellationToken).ConfigureAwait(false);
        if (other is { IsWritable: true })
        {
            return await FollowIfIntactAsync(retirement, cancellationToken).ConfigureAwait(false);
        }

        // Read from the retired side only while the other side is known not to be promoted. Otherwise, its data could be stale.
        var recovery = new SwitchRecovery(_current, _other);
        if (other is null || !recovery.IsInterrupted(current, other))
        {
            _gate.Set(RetiredReason, allowsReads: false);
            return TimeSpan.Zero;
        }

        var isRecoveryDue = retirement.ObserveInterrupted();
        var isOlder = ReplicationLineage.IsSourceOlder(current, other);
        var reason = isOlder
            ? $"{_current.Options} restarted during a migration and may have older data than {_other.Options}"
            : RetiredReason;
        await HoldWritesAsync(current, reason, allowsReads: retirement.MayRead && !isOlder).ConfigureAwait(false);
        if (isRecoveryDue)
        {
            try
            {
                _logger.RecoveringSwitch(Name);
                await recovery.RecoverAsync(recovery.IsInterrupted, cancellationToken).ConfigureAwait(false);
            }
            catch (RedisAdministrationException failure)
            {
                _logger.SwitchNotRecovered(Name, failure.Message);
            }
        }

        return TimeSpan.Zero;
    }

    private async Task<TimeSpan> FollowIfIntactAsync(Retirement retirement, CancellationToken cancellationToken)
    {
        if (await _current.InspectAsync(cancellationToken).ConfigureAwait(false) is not { IsRetired: true } from
            || await _other.InspectAsync(cancellationToken).ConfigureAwait(false) is not { IsWritable: true } to)
        {
            _gate.Set(RetiredReason, allowsReads: false);
            return TimeSpan.Zero;
        }

        if (ReplicationLineage.FindLoss(from, to, retirement.WasFollowed) is not { } loss)
        {
            await MoveAsync(to).ConfigureAwait(false);
            return TimeSpan.Zero;
        }

        var reason = $"{_current.Options} was retired by a migration, and {_other.Options} is missing its data: {loss}. "
            + "Cancel the migration to continue with the retired side, or configure only the other side's connection string";
        if (!retirement.IsLossLogged)
        {
            retirement.IsLossLogged = true;
            _logger.MigrationNotFollowed(Name, reason);
        }

        await HoldWritesAsync(from, reason, retirement.MayRead).ConfigureAwait(false);
        return RefreshIntervals.Unstable;
    }

    private async Task HoldWritesAsync(ServerState retired, string reason, bool allowsReads)
    {
        if (allowsReads && (_gate.Connection as RetiredConnection)?.MasterEndpoint != retired.Endpoint)
        {
            var reader = new RetiredConnection(_current.Options with { Name = Name }, retired.Endpoint, _loggerFactory);
            await _gate.ReplaceAsync(reader, reason).ConfigureAwait(false);
        }

        _gate.Set(reason, allowsReads);
    }

    private async Task MoveAsync(ServerState master)
    {
        await _gate.ReplaceAsync(Connect(_other)).ConfigureAwait(false);
        (_current, _other, _retirement) = (_other, _current, null);
        _logger.MigrationFollowed(Name, master.Endpoint);
    }

    private async Task<ServerState?> QuerySideAsync(MigrationSide side, CancellationToken cancellationToken)
    {
        var master = await side.FindMasterAsync(cancellationToken).ConfigureAwait(false);
        if (side.IsAccessDenied && !_isDenialLogged)
        {
            _isDenialLogged = true;
            _logger.MigrationNotSeen(Name, side.Error);
        }

        return master;
    }
}
