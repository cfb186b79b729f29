using System.Globalization;
using System.Text;
using RaftNode.Embedding;
using RaftNode.Server.Configuration;
using RedisLib;
using RedisLib.Connections;
using RedisLib.Resp;
using RedisTopologies.Testing.InProcess;

namespace RedisTopologies.Testing;

/// <summary>
/// Represents a Redis-compatible server that runs in the current process. Each instance has its own thread and data, so multiple servers
/// can run side by side.
/// </summary>
public sealed class RaftNodeServer : IAsyncDisposable
{
    private const string BlockedField = "blocked_clients:";

    private readonly RaftNodeOptions _options;
    private readonly ServerResources _resources = new();
    private CommandLine _settings = CommandLine.Empty;
    private ServerConfiguration _configuration = null!;
    private bool _isDisposed;

    private RaftNodeServer(RaftNodeOptions options) => _options = options;

    /// <summary>
    /// Gets the address of the server. If the server has no TCP port, the host is <c>!</c> followed by the Unix socket path.
    /// </summary>
    public RedisEndpoint Endpoint => _configuration.Server is { Port: 0, UnixSocket: var path }
        ? new RedisEndpoint($"!{path}", 0)
        : new RedisEndpoint("127.0.0.1", _configuration.Server.Port);

    /// <summary>
    /// Gets a connection string for RedisLib or StackExchange.Redis, including the password if <c>requirepass</c> is set.
    /// </summary>
    public string ConnectionString => $"{Endpoint}{PasswordOption}";

    /// <summary>Gets the RedisLib options for connecting to the server.</summary>
    public RedisOptions Options => new()
    {
        Mode = _configuration.Raft.IsEnabled ? RedisMode.Raft : RedisMode.MasterReplica,
        Endpoints = [Endpoint],
        Password = Password,
    };

    /// <summary>
    /// Gets the server's data directory. The directory is deleted when the server is disposed, unless it was specified with the <c>dir</c>
    /// setting.
    /// </summary>
    public string Folder => _configuration.Snapshots.DirectoryPath;

    /// <summary>
    /// Gets a value indicating whether the server is running, even if it is paused. The SHUTDOWN command stops only this server, not the
    /// test process.
    /// </summary>
    public bool IsRunning => Run is { Stopped.IsCompleted: false };

    /// <summary>
    /// Gets the most recently started server instance, or <see langword="null"/> if it failed and the failure has been reported.
    /// </summary>
    internal EmbeddedServer? Run { get; private set; }

    /// <inheritdoc cref="EmbeddedServer.LeakedBytes"/>
    internal long? LeakedBytes => Run?.LeakedBytes;

    internal string PasswordOption => Password is null ? "" : $",password={Password}";

    private string? Password => _configuration.Server.Password is { Length: > 0 } password
        ? Encoding.UTF8.GetString(ByteText.Encode(password))
        : null;

    /// <summary>Starts a server and waits until it accepts connections.</summary>
    /// <exception cref="InvalidOperationException">A setting is invalid, a port is in use, or a file can't be read.</exception>
    public static Task<RaftNodeServer> StartAsync(RaftNodeOptions? options = null) => StartAsync(options ?? new(), static _ => []);

    /// <summary>Sends a command to this server over a new connection.</summary>
    /// <exception cref="RedisException">The server returned an error or didn't reply.</exception>
    /// <exception cref="InvalidOperationException">The server is not running.</exception>
    public async Task<RespValue> AskAsync(string command, params RedisArgument[] arguments)
    {
        if (!IsRunning)
        {
            await WaitForExitAsync().ConfigureAwait(false);
            throw new InvalidOperationException($"The server at {Endpoint} is not running. Call {nameof(RestartAsync)} first.");
        }

        var connection = new NodeConnection(new NodeConnectionOptions
        {
            Endpoint = Endpoint,
            Password = Password,
            ConnectTimeout = ServerWait.Timeout,
            CommandTimeout = ServerWait.Timeout,
        });
        await using (connection.ConfigureAwait(false))
        {
            await connection.WaitUntilConnectedAsync().ConfigureAwait(false);
            return await connection.ExecuteAsync(RedisCommand.Create(command, arguments)).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Waits until at least the specified number of clients are blocked in commands such as BLPOP. Call this before advancing a fake clock,
    /// because a command's timeout starts when the server receives it.
    /// </summary>
    /// <exception cref="TimeoutException">Too few clients are blocked after 30 seconds.</exception>
    public Task WaitUntilBlockedAsync(int clients = 1, CancellationToken cancellationToken = default) => ServerWait.UntilAsync(
        async () =>
        {
            var info = await AskAsync("INFO", "clients").ConfigureAwait(false);
            var line = info.AsString().Split("\r\n").First(line => line.StartsWith(BlockedField, StringComparison.Ordinal));
            return int.Parse(line.AsSpan(BlockedField.Length), CultureInfo.InvariantCulture) >= clients;
        },
        $"fewer than {clients} clients are blocked on the server at {Endpoint}.",
        cancellationToken);

    /// <summary>
    /// Shuts down the server gracefully. A leader transfers leadership first, and a server with <c>save</c> rules writes a snapshot.
    /// </summary>
    /// <exception cref="TimeoutException">The server doesn't stop within 30 seconds.</exception>
    /// <exception cref="InvalidOperationException">The server failed with an error.</exception>
    public Task StopAsync()
    {
        Run?.Stop();
        return WaitForExitAsync();
    }

    /// <summary>
    /// Stops the server immediately to simulate a crash between two commands. The server doesn't transfer leadership or write a final
    /// snapshot.
    /// </summary>
    /// <inheritdoc cref="StopAsync" path="/exception"/>
    public Task KillAsync()
    {
        _ = Run?.KillAsync();
        return WaitForExitAsync();
    }

    /// <summary>
    /// Pauses the server to simulate a hang. Connections stay open, but the server doesn't reply until <see cref="Resume"/> is called.
    /// </summary>
    public Task PauseAsync() => Run?.PauseAsync() ?? Task.CompletedTask;

    /// <summary>Resumes a paused server.</summary>
    public void Resume() => Run?.Resume();

    /// <summary>
    /// Restarts the server with its original settings, address and data files. If the server is running, it is stopped first.
    /// </summary>
    /// <inheritdoc cref="StartAsync(RaftNodeOptions)" path="/exception"/>
    public async Task RestartAsync()
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        await StopAsync().ConfigureAwait(false);
        try
        {
            var setup = EmbeddedServer.ReadSetup(_settings);
            _configuration = setup.Configuration;
            var run = new EmbeddedServer(setup, _options.Clock, new LineLogger($"{Endpoint}", _options.Log));
            await run.Opened.ConfigureAwait(false);
            Run = run;
        }
        catch (Exception exception)
        {
            throw new InvalidOperationException($"The server failed to start: {exception.Message}", exception);
        }
    }

    /// <summary>Kills the server, releases its memory, threads and ports, and deletes its temporary directory.</summary>
    /// <inheritdoc cref="StopAsync" path="/exception"/>
    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        using (_resources)
        {
            await KillAsync().ConfigureAwait(false);
        }
    }

    internal static async Task<RaftNodeServer> StartAsync(RaftNodeOptions options, Func<ServerResources, string[]> moreDefaults)
    {
        if (options.Clock?.GetUtcNow() < DateTimeOffset.UnixEpoch)
        {
            throw new ArgumentException("Clock must not be earlier than the Unix epoch (January 1, 1970).", nameof(options));
        }

        var server = new RaftNodeServer(options);
        try
        {
            var defaults = server.Defaults().Concat(moreDefaults(server._resources)).Select(line => (line, "default"));
            server._settings = new CommandLine(null, [.. defaults, .. options.Settings.Select((line, i) => (line, $"Settings[{i}]"))]);
            await server.RestartAsync().ConfigureAwait(false);
            return server;
        }
        catch
        {
            await server.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private string[] Defaults() =>
    [
        "bind 127.0.0.1",
        $"port {(_options.HasPort ? _resources.ReservePort() : 0)}",
        $"unixsocket {ConfigurationLine.Quote(_options.HasPort ? "" : _resources.ReserveSocketPath())}",
        $"dir {ConfigurationLine.Quote(_resources.DirectoryPath)}",
        "save \"\"",
        "enable-debug-command local",

        // Disable busy-waiting, which would take CPU time away from other tests.
        "busy-wait-microseconds 0",
    ];

    private async Task WaitForExitAsync()
    {
        const string TimeoutMessage =
            "the server didn't stop. It may be unable to save or be running a script. Set RaftNodeOptions.Log for details.";
        if (Run is { } run && await ServerWait.ForAsync(run.Stopped, TimeoutMessage).ConfigureAwait(false) is { } failure)
        {
            Run = null;
            throw new InvalidOperationException($"The server at {Endpoint} has failed: {failure.Message}", failure);
        }
    }
}
