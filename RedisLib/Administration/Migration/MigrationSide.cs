using RedisLib.Connections;
using RedisLib.Resp;

namespace RedisLib.Administration.Migration;

/// <summary>Represents the servers of a migration's source or target. Commands are sent to the current master or Raft leader.</summary>
internal sealed class MigrationSide(RedisOptions options) : IAsyncDisposable
{
    private static readonly RedisCommand[] ReplicationInfo = [RedisCommand.Create("INFO", "replication")];
    private static readonly RedisCommand[] FullInfo = [RedisCommand.Create("INFO")];

    private readonly NodePool _nodes = new(endpoint => new NodeConnection(NodeOptions(options, endpoint)));

    private ServerState? _master;

    public static RedisCommand Promote { get; } = RedisCommand.Create("REPLICAOF", "NO", "ONE");

    public RedisOptions Options => options;

    /// <summary>Gets the reason why the last query found no master or leader.</summary>
    public string Error { get; private set; } = "";

    /// <summary>Gets whether the last query failed with an authentication or permission error, which retrying won't fix.</summary>
    public bool IsAccessDenied { get; private set; }

    public static RedisCommand Follow(RedisEndpoint master) => RedisCommand.Create("REPLICAOF", master.Host, master.Port);

    /// <summary>
    /// Returns the replication state of the master or leader, or null if none is found. The last known master is queried first so that an
    /// unresponsive node doesn't prolong a write pause.
    /// </summary>
    public Task<ServerState?> FindMasterAsync(CancellationToken cancellationToken) => FindMasterAsync(ReplicationInfo, cancellationToken);

    /// <summary>Returns the detailed state of the master or leader, or null if none is found.</summary>
    public Task<ServerState?> InspectAsync(CancellationToken cancellationToken) => FindMasterAsync(FullInfo, cancellationToken);

    /// <summary>Returns the detailed state of the master or leader, waiting for an election if necessary.</summary>
    public Task<ServerState> WaitForMasterAsync(CancellationToken cancellationToken) =>
        WaitForMasterAsync(TimeSpan.Zero, cancellationToken);

    /// <summary>
    /// Returns the detailed state of the master or leader, waiting up to the given timeout or the operation timeout, whichever is longer.
    /// </summary>
    public async Task<ServerState> WaitForMasterAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        ServerState? state = null;
        await AdministeredNodes.PollAsync(
            async token => (state = await InspectAsync(token).ConfigureAwait(false)) is not null ? null
                : IsAccessDenied ? throw new RedisAdministrationException(Error)
                : Error,
            timeout > options.OperationTimeout ? timeout : options.OperationTimeout,
            $"looking for the primary of {options.Name}",
            cancellationToken).ConfigureAwait(false);
        return state!;
    }

    /// <summary>
    /// Opens a connection that doesn't reconnect, so that <c>CLIENT KILL</c> reliably prevents any further commands on it.
    /// </summary>
    public async Task<NodeConnection> ConnectOnceAsync(RedisEndpoint server, CancellationToken cancellationToken)
    {
        var connection = new NodeConnection(NodeOptions(options, server) with
        {
            StateChanged = static (node, state) => _ = state.IsConnected ? Task.CompletedTask : node.DisposeAsync().AsTask(),
        });
        try
        {
            await connection.WaitUntilConnectedAsync(cancellationToken).ConfigureAwait(false);
            return connection;
        }
        catch (Exception failure)
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            throw new RedisAdministrationException($"{options.Name} is unreachable: {failure.Message}", failure);
        }
    }

    /// <summary>
    /// Makes this side replicate from the given master, or promotes it if the master is null. Retries during elections and after lost
    /// replies.
    /// </summary>
    public Task SetMasterAsync(RedisEndpoint? master, CancellationToken cancellationToken) => AdministeredNodes.PollAsync(
        async token =>
        {
            if (await FindMasterAsync(token).ConfigureAwait(false) is not { } state)
            {
                return Error;
            }

            var response = await SendAsync(state.Endpoint, master is { } other ? Follow(other) : Promote, token).ConfigureAwait(false);
            return response.Replies is [{ IsError: true, ErrorCode: "ERR" or "NOPERM" }]
                ? throw new RedisAdministrationException($"REPLICAOF was rejected by {response.Error}")
                : response.Error;
        },
        options.OperationTimeout,
        $"running REPLICAOF on {options.Name}",
        cancellationToken);

    /// <summary>
    /// Persists the server's replication role across restarts. Returns false on failure, for example if the server has no writable
    /// configuration file.
    /// </summary>
    public async Task<bool> SaveRoleAsync(ServerState state) => state.IsInGroup
        || (await SendAsync(state.Endpoint, RedisCommand.Create("CONFIG", "REWRITE"), default).ConfigureAwait(false)).Error is null;

    public Task PauseAsync(ServerState state, TimeSpan time, CancellationToken cancellationToken) =>
        RunAsync(state.Endpoint, RedisCommand.Create("CLIENT", "PAUSE", (long)time.TotalMilliseconds, "WRITE"), cancellationToken);

    /// <summary>Ends the write pause early. Failures are ignored because the pause expires on its own.</summary>
    public Task UnpauseAsync(ServerState state) => SendAsync(state.Endpoint, RedisCommand.Create("CLIENT", "UNPAUSE"), default);

    /// <summary>Returns the value of a configuration parameter, or null if the server doesn't return it.</summary>
    public async Task<string?> GetConfigAsync(RedisEndpoint server, string name, CancellationToken cancellationToken) =>
        await SendAsync(server, RedisCommand.Create("CONFIG", "GET", name), cancellationToken).ConfigureAwait(false)
            is { Error: null, Replies: [var reply] } && reply.AsMap().TryGetValue(name, out var value)
            ? value.AsString()
            : null;

    /// <summary>Sends a command and returns the reply or error without throwing on failure.</summary>
    public Task<NodeResponse> SendAsync(RedisEndpoint server, RedisCommand command, CancellationToken cancellationToken) =>
        NodeQuery.QueryAsync(_nodes.Get(server), [command], options.CommandTimeout, cancellationToken);

    /// <summary>Sends a command and throws if it fails.</summary>
    public Task<RespValue> RunAsync(RedisEndpoint server, RedisCommand command, CancellationToken cancellationToken) =>
        AdministeredNodes.RunAsync(_nodes.Get(server), command, cancellationToken);

    public ValueTask DisposeAsync() => _nodes.DisposeAsync();

    private static NodeConnectionOptions NodeOptions(RedisOptions options, RedisEndpoint endpoint) => new()
    {
        Endpoint = endpoint,
        User = options.User,
        Password = options.Password,
        Tls = options.Tls?.For(endpoint, options.Endpoints),
        ConnectTimeout = options.ConnectTimeout,
        CommandTimeout = options.CommandTimeout + AdministeredNodes.CommandTimeout,
        TopologyName = options.Name,
        Mode = options.Mode,
    };

    private async Task<ServerState?> FindMasterAsync(RedisCommand[] commands, CancellationToken cancellationToken)
    {
        if (_master is { } last
            && await QueryServersAsync([last.Endpoint], commands, cancellationToken).ConfigureAwait(false) is { } same
            && (same.IsMaster || same.IsRetired || same.MasterEndpoint == last.MasterEndpoint))
        {
            return _master = same;
        }

        return _master = await QueryServersAsync(options.Endpoints, commands, cancellationToken).ConfigureAwait(false);
    }

    private async Task<ServerState?> QueryServersAsync(
        IReadOnlyList<RedisEndpoint> servers, RedisCommand[] commands, CancellationToken cancellationToken)
    {
        var responses = await NodeQuery.RunAsync(
            servers.Select(_nodes.Get), commands, (server, response) => (server, response), options.CommandTimeout, cancellationToken)
            .ConfigureAwait(false);
        var states = responses.Where(one => one.response.Error is null)
            .Select(one => new ServerState(one.server, one.response.Replies[0].AsString()));
        var state = ServerState.SelectMaster([.. states], options.Endpoints);
        IsAccessDenied = responses.All(one =>
            one.response is { IsAuthFailure: true } or { Replies: [{ IsError: true, ErrorCode: "ERR" or "NOPERM" }] });
        if (state is null)
        {
            Error = responses.Select(one => one.response.Error).FirstOrDefault(problem => problem is not null)
                ?? $"expected exactly one primary among {string.Join(", ", servers)}. Specify all servers of {options.Name}";
        }
        else if (state.IsStarting)
        {
            Error = $"{state.Endpoint} is loading its data";
            return null;
        }

        return state;
    }
}
