using Microsoft.Extensions.Logging;
using RedisLib.Administration;
using RedisLib.Administration.Migration;
using RedisLib.Resp;
using RedisLib.Routing;

namespace RedisLib.Migrating;

/// <summary>
/// A connection that follows a migration in both directions. It leaves a side only when that side itself says that it has handed over:
/// an outage must not lead it to a target that lacks the data.
/// </summary>
internal sealed class MigratingConnection : IRedisConnection
{
    /// <summary>This interval adds to the pause that callers see, and each look costs one INFO.</summary>
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(20);

    private readonly Func<RedisOptions, IRedisConnection> _connect;
    private readonly ILogger _logger;
    private readonly CallGate _gate;
    private readonly RefreshLoop _watch;
    private MigrationSide _present;
    private MigrationSide _other;
    private bool _isRefusalLogged;

    public MigratingConnection(RedisOptions options, Func<RedisOptions, IRedisConnection> connect, ILogger logger)
    {
        Options = options;
        _connect = connect;
        _logger = logger;
        _present = new MigrationSide(options);
        _other = new MigrationSide(options.MigrationTarget!);
        _gate = new CallGate(Connect(_present));
        _watch = new RefreshLoop(Name, LookAsync, logger);
    }

    public RedisOptions Options { get; }

    public string Name => Options.Name;

    public RedisMode Mode => _gate.Connection.Mode;

    public RedisEndpoint? MasterEndpoint => _gate.Connection.MasterEndpoint;

    public RedisEndpoint? ReplicaEndpoint => _gate.Connection.ReplicaEndpoint;

    public NearCacheStatistics? NearCacheStatistics => _gate.Connection.NearCacheStatistics;

    public ValueTask<ReadResult> ReadAsync(string key, CancellationToken cancellationToken = default) =>
        _gate.RunAsync(side => side.ReadAsync(key, cancellationToken), cancellationToken);

    public ValueTask<ReadResult> ReadRandomAsync(string key, CancellationToken cancellationToken = default) =>
        _gate.RunAsync(side => side.ReadRandomAsync(key, cancellationToken), cancellationToken);

    public ValueTask<FieldsResult> ReadFieldsAsync(
        string key, ReadOnlyMemory<string> fields, CancellationToken cancellationToken = default) =>
        _gate.RunAsync(side => side.ReadFieldsAsync(key, fields, cancellationToken), cancellationToken);

    public ValueTask<WriteResult> WriteAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        _gate.RunAsync(side => side.WriteAsync(key, value, cancellationToken), cancellationToken);

    public ValueTask<RespValue> ExecuteAsync(RedisCommand command, CancellationToken cancellationToken = default) =>
        _gate.RunAsync(side => side.ExecuteAsync(command, cancellationToken), cancellationToken);

    public ValueTask<RespValue> QueryAsync(RedisCommand command, CancellationToken cancellationToken = default) =>
        _gate.RunAsync(side => side.QueryAsync(command, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<RespValue>> ExecuteTransactionAsync(
        IReadOnlyList<RedisCommand> commands, bool isRepeatable = false, CancellationToken cancellationToken = default) =>
        _gate.RunAsync(side => side.ExecuteTransactionAsync(commands, isRepeatable, cancellationToken), cancellationToken);

    public async ValueTask<TopologyDescription> DescribeAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            return await _gate.RunAsync(side => side.DescribeAsync(cancellationToken), cancellationToken).ConfigureAwait(false);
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
        await _present.DisposeAsync().ConfigureAwait(false);
        await _other.DisposeAsync().ConfigureAwait(false);
    }

    private TopologyConnection Connect(MigrationSide side) =>
        (TopologyConnection)_connect(side.Options with { Name = Name, NearCache = Options.NearCache });

    private async Task<TimeSpan> LookAsync(CancellationToken cancellationToken)
    {
        var present = await LookAtAsync(_present, cancellationToken).ConfigureAwait(false);
        if (present is { IsRetired: true })
        {
            // Reads wait too, since the data of a retired side stands still.
            _gate.Close($"{_present.Options} is retired by a migration, and {_other.Options} does not answer as a master");
        }
        else if (present is not null || _present.IsRefused)
        {
            // One unanswered look must not let reads through to a retired side.
            _gate.Open();
        }

        if (present is not { Followed: { } followed })
        {
            return _present.IsRefused ? RefreshIntervals.Settled : LookInterval;
        }

        if (await LookAtAsync(_other, cancellationToken).ConfigureAwait(false) is { IsWritable: true } other
            && (present.IsRetired || present.IsCopyOf(other) || _other.Options.Endpoints.Contains(followed)))
        {
            await _gate.ReplaceAsync(Connect(_other)).ConfigureAwait(false);
            (_present, _other) = (_other, _present);
            _logger.MigrationFollowed(Name, other.Endpoint);
        }

        return TimeSpan.Zero;
    }

    private async Task<ServerState?> LookAtAsync(MigrationSide side, CancellationToken cancellationToken)
    {
        var head = await side.LookAsync(cancellationToken).ConfigureAwait(false);
        if (side.IsRefused && !_isRefusalLogged)
        {
            _isRefusalLogged = true;
            _logger.MigrationNotSeen(Name, side.Problem);
        }

        return head;
    }
}
