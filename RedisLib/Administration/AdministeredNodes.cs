using Microsoft.Extensions.Logging;
using RedisLib.Administration.Replication;
using RedisLib.Connections;
using RedisLib.Resp;

namespace RedisLib.Administration;

/// <summary>The connections of an administrator, and its ways to ask, to command and to wait.</summary>
internal sealed class AdministeredNodes : IAsyncDisposable
{
    /// <summary>
    /// The time that a node has to report its role: a local one needs a millisecond, and a stopped one must not hold up the others.
    /// </summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>The time that a step of the formation may take to show: the first copy of a large data set is the longest.</summary>
    public static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(60);

    /// <summary>The time that a failover may take: several times what a healthy topology needs.</summary>
    public static readonly TimeSpan FailoverTimeout = TimeSpan.FromSeconds(20);

    public static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The interval between two looks at a condition that is waited for: well below the tenth of a second in which Redis itself acts.
    /// </summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    private readonly NodePool _pool;
    private volatile IReadOnlyList<RedisEndpoint> _dataNodes;

    public AdministeredNodes(TopologySpecification specification, ILoggerFactory loggerFactory)
    {
        var logger = loggerFactory.CreateLogger<NodeConnection>();
        Logger = loggerFactory.CreateLogger("RedisLib.Administration");
        Roles = new RoleReader(ModeNames.Of(specification.Mode), Logger);
        _pool = new NodePool(endpoint => new NodeConnection(
            new NodeConnectionOptions
            {
                Endpoint = endpoint,
                Password = specification.Password,
                Tls = specification.Tls,
                ClientName = "administrator",
                ConnectTimeout = ConnectTimeout,
                CommandTimeout = CommandTimeout,
                TopologyName = ModeNames.Of(specification.Mode),
                Mode = specification.Mode,
            },
            logger));
        _dataNodes = [.. specification.DataNodes.Select(node => node.Endpoint)];
        Sentinels = [.. specification.Sentinels.Select(node => node.Endpoint)];
        _pool.Connect(DataNodes.Concat(Sentinels));
    }

    public ILogger Logger { get; }

    public IReadOnlyList<RedisEndpoint> DataNodes => _dataNodes;

    public IReadOnlyList<RedisEndpoint> Sentinels { get; }

    public IEnumerable<NodeConnection> DataConnections => DataNodes.Select(_pool.Get);

    public IEnumerable<NodeConnection> SentinelConnections => Sentinels.Select(_pool.Get);

    /// <summary>Replaces the data nodes.</summary>
    public void Replace(IReadOnlyList<RedisEndpoint> dataNodes)
    {
        if (!dataNodes.SequenceEqual(_dataNodes))
        {
            _dataNodes = [.. dataNodes];
            _pool.Keep(dataNodes.Concat(Sentinels).ToHashSet());
        }
    }

    public NodeConnection this[RedisEndpoint endpoint] => _pool.Get(endpoint);

    public RoleReader Roles { get; }

    public Task<DataNodeReport[]> ReadRolesAsync(CancellationToken cancellationToken) =>
        Roles.ReadAsync(DataConnections, AnswerTimeout, cancellationToken);

    /// <summary>
    /// The data nodes that are not to be promoted, by their replica-priority of 0. Those that do not answer are left out.
    /// </summary>
    public async Task<IReadOnlySet<RedisEndpoint>> ReadNeverPromotedAsync(CancellationToken cancellationToken)
    {
        var priorities = await NodeQuery.RunAsync(
            DataConnections,
            [RedisCommand.Create("INFO", "replication")],
            (endpoint, answer) => (endpoint, IsNever: answer.Problem is null
                && InfoReply.Parse(answer.Replies[0].AsString()).Number("slave_priority", absent: 1) == 0),
            AnswerTimeout,
            cancellationToken).ConfigureAwait(false);
        return priorities.Where(priority => priority.IsNever).Select(priority => priority.endpoint).ToHashSet();
    }

    /// <summary>Runs one step on a node.</summary>
    /// <exception cref="RedisAdministrationException">The node refuses it or does not answer.</exception>
    public Task<RespValue> RunAsync(RedisEndpoint endpoint, RedisCommand command, CancellationToken cancellationToken)
    {
        Logger.Step(endpoint, StepName(command));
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
            throw new RedisAdministrationException($"{node.Endpoint} refused {StepName(command)}: {exception.ServerMessage}", exception);
        }
        catch (RedisConnectionException exception)
        {
            throw new RedisAdministrationException($"{StepName(command)} did not get through: {exception.Message}", exception);
        }
    }

    /// <summary>Makes the changes of CONFIG SET and REPLICAOF outlast a restart, where the node has a configuration file.</summary>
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

    /// <summary>Waits until all nodes take commands: a server that is starting may load its data first.</summary>
    /// <exception cref="RedisAdministrationException">One does not, or it refuses the password.</exception>
    public Task WaitUntilAnsweringAsync(IEnumerable<RedisEndpoint> endpoints, CancellationToken cancellationToken) =>
        Task.WhenAll(endpoints.Select(endpoint => UntilAsync(
            async token => await AnswerProblemAsync(endpoint, token).ConfigureAwait(false),
            StepTimeout,
            "waiting for a node",
            cancellationToken)));

    /// <summary>Waits until there is no problem any more.</summary>
    /// <param name="findProblem">Returns the present problem, or null for success.</param>
    /// <param name="timeout">The time to wait at most.</param>
    /// <param name="step">The name of the step, for the error.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="RedisAdministrationException">A problem remains at the deadline; the message names it.</exception>
    public static async Task UntilAsync(
        Func<CancellationToken, Task<string?>> findProblem, TimeSpan timeout, string step, CancellationToken cancellationToken)
    {
        var deadline = new Deadline(TimeProvider.System, timeout);
        while (await findProblem(cancellationToken).ConfigureAwait(false) is { } problem)
        {
            if (deadline.HasPassed)
            {
                throw new RedisAdministrationException($"{step}: after {timeout.TotalSeconds:F0} s still: {problem}");
            }

            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    public ValueTask DisposeAsync() => _pool.DisposeAsync();

    private async Task<string?> AnswerProblemAsync(RedisEndpoint endpoint, CancellationToken cancellationToken)
    {
        try
        {
            // ROLE would be answered before the data is loaded, and a node's data cannot be judged until then.
            var reply = await this[endpoint].SendAsync(Handshake.Ping, cancellationToken).ConfigureAwait(false);
            return reply.IsError && reply.ErrorCode != "MASTERDOWN" ? $"{endpoint}: {reply.AsString()}" : null;
        }
        catch (RedisConnectionException exception) when (FailureText.IsRefusal(exception.InnerException))
        {
            throw new RedisAdministrationException(exception.Message, exception);
        }
        catch (RedisConnectionException exception)
        {
            return exception.Message;
        }
    }

    /// <summary>A command's name with its subcommand, and nothing that might be secret.</summary>
    private static string StepName(RedisCommand command) =>
        command.Name is "CLUSTER" or "SENTINEL" or "CONFIG" or "CLIENT" or "RAFT.CLUSTER" or "RAFT.NODE"
            ? $"{command.Name} {System.Text.Encoding.UTF8.GetString(command.Argument(0))}"
            : command.Name;
}
