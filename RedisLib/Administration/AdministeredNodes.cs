using Microsoft.Extensions.Logging;
using RedisLib.Administration.Replication;
using RedisLib.Connections;
using RedisLib.Resp;

namespace RedisLib.Administration;

/// <summary>
/// Manages an administrator's connections to the nodes and provides helpers to query nodes, run commands, and wait for conditions.
/// </summary>
internal sealed class AdministeredNodes : IAsyncDisposable
{
    /// <summary>
    /// The timeout for a node to report its role. It is short so that an unresponsive node doesn't delay results from the others.
    /// </summary>
    public static readonly TimeSpan ReplyTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The timeout for each step of forming a topology. The slowest step is the initial synchronization of a large dataset.
    /// </summary>
    public static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(60);

    /// <summary>The timeout for a failover. A healthy topology fails over in a fraction of this time.</summary>
    public static readonly TimeSpan FailoverTimeout = TimeSpan.FromSeconds(20);

    public static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The polling interval when waiting for a condition. It is well below the 100 ms period of Redis's background tasks.
    /// </summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The maximum delay between connection attempts. Forming and repairing a topology wait for nodes that are starting.</summary>
    private static readonly TimeSpan MaxReconnectDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// How long a change waits for a running node that missed <see cref="ReplyTimeout"/>. It exceeds the reconnect backoff.
    /// </summary>
    private static readonly TimeSpan SlowNodeTimeout = TimeSpan.FromSeconds(2);

    private readonly Func<RedisEndpoint, TimeSpan, NodeConnection> _connect;
    private readonly NodePool _pool;
    private readonly IReadOnlyDictionary<RedisEndpoint, RedisEndpoint> _connectTo;
    private volatile IReadOnlyList<RedisEndpoint> _dataNodes;

    public AdministeredNodes(TopologySpecification specification, ILoggerFactory loggerFactory)
    {
        var logger = loggerFactory.CreateLogger<NodeConnection>();
        Logger = loggerFactory.CreateLogger("RedisLib.Administration");
        Roles = new RoleReader(ModeNames.Of(specification.Mode), Logger);
        _connectTo = specification.ConnectTo;
        _connect = (endpoint, commandTimeout) => new NodeConnection(
            new NodeConnectionOptions
            {
                Endpoint = endpoint,
                ConnectTo = _connectTo.GetValueOrDefault(endpoint, endpoint),
                Password = specification.Password,
                Tls = specification.Tls,
                ClientName = "administrator",
                ConnectTimeout = ConnectTimeout,
                CommandTimeout = commandTimeout,
                MaxReconnectDelay = MaxReconnectDelay,
                TopologyName = ModeNames.Of(specification.Mode),
                Mode = specification.Mode,
            },
            logger);
        _pool = CreatePool(CommandTimeout);
        _dataNodes = [.. specification.DataNodes.Select(node => node.Endpoint)];
        Sentinels = [.. specification.Sentinels.Select(node => node.Endpoint)];
        _pool.Connect(DataNodes.Concat(Sentinels));
    }

    public ILogger Logger { get; }

    public IReadOnlyList<RedisEndpoint> DataNodes => _dataNodes;

    public IReadOnlyList<RedisEndpoint> Sentinels { get; }

    public IEnumerable<NodeConnection> DataConnections => DataNodes.Select(_pool.Get);

    public IEnumerable<NodeConnection> SentinelConnections => Sentinels.Select(_pool.Get);

    /// <summary>Replaces the list of data nodes. Closes the connections to removed nodes, and to other servers that are down.</summary>
    public void Replace(IReadOnlyList<RedisEndpoint> dataNodes)
    {
        ArgumentOutOfRangeException.ThrowIfZero(dataNodes.Count, nameof(dataNodes));
        var others = _pool.Nodes.Where(node => !node.HasFailed).Select(node => node.Endpoint).Except(_dataNodes);
        _dataNodes = [.. dataNodes];
        _pool.CloseAllExcept(dataNodes.Concat(Sentinels).Concat(others).ToHashSet());
    }

    /// <summary>Creates separate connections to the nodes, for commands that take long. The caller disposes them.</summary>
    public NodePool CreatePool(TimeSpan commandTimeout) => new(endpoint => _connect(endpoint, commandTimeout));

    public NodeConnection this[RedisEndpoint endpoint] => _pool.Get(endpoint);

    public RoleReader Roles { get; }

    public Task<DataNodeReport[]> ReadRolesAsync(CancellationToken cancellationToken) =>
        Roles.ReadAsync(DataConnections, ReplyTimeout, cancellationToken);

    /// <summary>
    /// Returns the data nodes that must not be promoted because their <c>replica-priority</c> is 0. Unresponsive nodes are omitted.
    /// </summary>
    public async Task<IReadOnlySet<RedisEndpoint>> ReadNeverPromotedAsync(CancellationToken cancellationToken) =>
        (await ReadPrioritiesAsync(cancellationToken).ConfigureAwait(false)).Where(one => one.Value == 0).Select(one => one.Key)
            .ToHashSet();

    /// <summary>Returns the <c>replica-priority</c> of each replica that responds.</summary>
    public async Task<IReadOnlyDictionary<RedisEndpoint, long>> ReadPrioritiesAsync(CancellationToken cancellationToken)
    {
        var priorities = await NodeQuery.RunAsync(
            DataConnections,
            [RedisCommand.Create("INFO", "replication")],
            (endpoint, response) => KeyValuePair.Create(
                endpoint, response.Error is null ? InfoReply.Parse(response.Replies[0].AsString()).GetNumber("slave_priority", -1) : -1),
            ReplyTimeout,
            cancellationToken).ConfigureAwait(false);
        return priorities.Where(priority => priority.Value >= 0).ToDictionary();
    }

    /// <summary>
    /// Runs a query whose result decides a change. The query is repeated for a short time while a required node is running but doesn't
    /// respond, so that a briefly busy node isn't treated as down.
    /// </summary>
    /// <param name="read">Queries the nodes.</param>
    /// <param name="getMissing">Returns the required nodes that didn't respond.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task<T> ReadForChangeAsync<T>(
        Func<CancellationToken, Task<T>> read, Func<T, IEnumerable<RedisEndpoint>> getMissing, CancellationToken cancellationToken)
    {
        var deadline = new Deadline(TimeProvider.System, SlowNodeTimeout);
        while (true)
        {
            var result = await read(cancellationToken).ConfigureAwait(false);
            var exits = await Task.WhenAll(getMissing(result).Select(node => IsPortClosedAsync(node, deadline, cancellationToken)))
                .ConfigureAwait(false);
            if (deadline.HasPassed || Array.TrueForAll(exits, hasExited => hasExited))
            {
                return result;
            }

            await Task.Delay(NodeConnection.ReconnectGrace, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc cref="PortProbe.IsClosedAsync"/>
    public Task<bool> IsPortClosedAsync(RedisEndpoint node, Deadline deadline, CancellationToken cancellationToken) =>
        PortProbe.IsClosedAsync(_connectTo.GetValueOrDefault(node, node), deadline, cancellationToken);

    /// <summary>Runs an administrative command on a node.</summary>
    /// <exception cref="RedisAdministrationException">The node rejected the command or didn't respond.</exception>
    public Task<RespValue> RunAsync(RedisEndpoint endpoint, RedisCommand command, CancellationToken cancellationToken)
    {
        Logger.Step(endpoint, command.StepName);
        return RunAsync(this[endpoint], command, cancellationToken);
    }

    /// <inheritdoc cref="RunAsync(RedisEndpoint, RedisCommand, CancellationToken)"/>
    public static async Task<RespValue> RunAsync(NodeConnection node, RedisCommand command, CancellationToken cancellationToken)
    {
        try
        {
            return await node.ExecuteAsync(command, cancellationToken).ConfigureAwait(false);
        }
        catch (RedisServerException exception)
        {
            throw new RedisAdministrationException(
                $"{node.Endpoint} rejected {command.StepName}: {exception.ServerMessage}", exception);
        }
        catch (RedisConnectionException exception)
        {
            throw new RedisAdministrationException(
                $"{command.StepName} failed with a connection error: {exception.Message}", exception);
        }
    }

    /// <summary>Runs an optional command, and returns its reply, or null if the node rejected it or didn't respond.</summary>
    public async Task<RespValue?> TrySendAsync(RedisEndpoint endpoint, RedisCommand command, CancellationToken cancellationToken)
    {
        try
        {
            return await RunAsync(endpoint, command, cancellationToken).ConfigureAwait(false);
        }
        catch (RedisAdministrationException)
        {
            return null;
        }
    }

    /// <summary>Returns the value of a numeric setting, or null if the node didn't report it.</summary>
    public async Task<long?> TryGetSettingAsync(RedisEndpoint endpoint, string name) =>
        await TrySendAsync(endpoint, RedisCommand.Create("CONFIG", "GET", name), CancellationToken.None).ConfigureAwait(false) is { } reply
            && reply.AsMap().TryGetValue(name, out var value) && long.TryParse(value.AsString(), provider: null, out var number)
            ? number
            : null;

    /// <summary>
    /// Runs <c>CONFIG REWRITE</c> so that <c>CONFIG SET</c> and <c>REPLICAOF</c> changes survive a restart. Logs a warning on failure.
    /// </summary>
    public async Task SaveConfigurationAsync(RedisEndpoint endpoint, CancellationToken cancellationToken)
    {
        try
        {
            var reply = await this[endpoint].SendAsync(RedisCommand.Create("CONFIG", "REWRITE"), cancellationToken).ConfigureAwait(false);
            if (reply.IsError)
            {
                Logger.ConfigurationNotSaved(endpoint, reply.AsString());
            }
        }
        catch (RedisConnectionException exception)
        {
            Logger.ConfigurationNotSaved(endpoint, exception.Message);
        }
    }

    /// <summary>Waits until all the given nodes accept commands. A node that has just started may still be loading its data.</summary>
    /// <exception cref="RedisAdministrationException">A node didn't become ready in time, or authentication failed.</exception>
    public Task WaitUntilReadyAsync(IEnumerable<RedisEndpoint> endpoints, CancellationToken cancellationToken) =>
        Task.WhenAll(endpoints.Select(endpoint => PollAsync(
            async token => await CheckReadyAsync(endpoint, token).ConfigureAwait(false),
            StepTimeout,
            "waiting for a node",
            cancellationToken)));

    /// <summary>Polls a check until it succeeds or the timeout elapses.</summary>
    /// <param name="check">The check, which returns an error message, or null on success.</param>
    /// <param name="timeout">The maximum time to wait.</param>
    /// <param name="step">The name of the step, for the error message.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    /// <exception cref="RedisAdministrationException">The timeout elapsed. The message includes the last error.</exception>
    public static async Task PollAsync(
        Func<CancellationToken, Task<string?>> check, TimeSpan timeout, string step, CancellationToken cancellationToken)
    {
        var deadline = new Deadline(TimeProvider.System, timeout);
        while (await check(cancellationToken).ConfigureAwait(false) is { } error)
        {
            if (deadline.HasPassed)
            {
                throw new RedisAdministrationException($"Timed out after {timeout.TotalSeconds:F0} s ({step}): {error}");
            }

            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    public ValueTask DisposeAsync() => _pool.DisposeAsync();

    private async Task<string?> CheckReadyAsync(RedisEndpoint endpoint, CancellationToken cancellationToken)
    {
        try
        {
            // Use PING because ROLE succeeds while the node is still loading, before its data can be inspected.
            var reply = await this[endpoint].SendAsync(Handshake.Ping, cancellationToken).ConfigureAwait(false);
            return reply.IsError && reply.ErrorCode != "MASTERDOWN" ? $"{endpoint}: {reply.AsString()}" : null;
        }
        catch (RedisConnectionException exception) when (ConnectFailureMessage.IsAuthFailure(exception.InnerException))
        {
            throw new RedisAdministrationException(exception.Message, exception);
        }
        catch (RedisConnectionException exception)
        {
            return exception.Message;
        }
    }
}
