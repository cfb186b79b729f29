using System.Globalization;
using System.Text;
using RaftNode.Embedding;
using RaftNode.Server.Configuration;
using RedisLib;
using RedisLib.Connections;
using RedisLib.Resp;
using RedisTopologies.Testing.InProcess;

namespace RedisTopologies.Testing;

/// <summary>A Redis-compatible server on a thread of this process, with its own data. Any number of them run side by side.</summary>
public sealed class RaftNodeServer : IAsyncDisposable
{
    private const string BlockedField = "blocked_clients:";

    private readonly RaftNodeOptions _options;
    private readonly ServerPlace _place = new();
    private CommandLine _settings = CommandLine.Empty;
    private ServerConfiguration _configuration = null!;
    private bool _isDisposed;

    private RaftNodeServer(RaftNodeOptions options) => _options = options;

    /// <summary>The address of the server. Without a port, the host is <c>!</c> and the path of the Unix socket.</summary>
    public RedisEndpoint Endpoint => _configuration.Server is { Port: 0, UnixSocket: var path }
        ? new RedisEndpoint($"!{path}", 0)
        : new RedisEndpoint("127.0.0.1", _configuration.Server.Port);

    /// <summary>The connection string for RedisLib and StackExchange.Redis, with the password of <c>requirepass</c>.</summary>
    public string ConnectionString => $"{Endpoint}{PasswordOption}";

    /// <summary>The options of a connection of RedisLib.</summary>
    public RedisOptions Options => new()
    {
        Mode = _configuration.Group.IsOn ? RedisMode.Raft : RedisMode.MasterReplica,
        Endpoints = [Endpoint],
        Password = Password,
    };

    /// <summary>The folder of its files. It is removed with the server, unless the setting <c>dir</c> names it.</summary>
    public string Folder => _configuration.Snapshots.Folder;

    /// <summary>Whether it runs, answering or paused. SHUTDOWN ends this server alone.</summary>
    public bool IsRunning => Run is { Ended.IsCompleted: false };

    /// <summary>The latest run; null after one that has failed and was reported.</summary>
    internal EmbeddedServer? Run { get; private set; }

    /// <inheritdoc cref="EmbeddedServer.LeakedBytes"/>
    internal long? LeakedBytes => Run?.LeakedBytes;

    internal string PasswordOption => Password is null ? "" : $",password={Password}";

    private string? Password => _configuration.Server.Password is { Length: > 0 } password
        ? Encoding.UTF8.GetString(ByteText.Encode(password))
        : null;

    /// <summary>Starts a server, and returns when it accepts connections.</summary>
    /// <exception cref="InvalidOperationException">A setting is wrong, a port is taken, or a file cannot be read.</exception>
    public static Task<RaftNodeServer> StartAsync(RaftNodeOptions? options = null) => StartAsync(options ?? new(), static _ => []);

    /// <summary>Sends a command to this server over a new connection.</summary>
    /// <exception cref="RedisException">The reply is an error, or none comes.</exception>
    /// <exception cref="InvalidOperationException">The server does not run.</exception>
    public async Task<RespValue> AskAsync(string command, params RedisArgument[] arguments)
    {
        if (!IsRunning)
        {
            await EndAsync().ConfigureAwait(false);
            throw new InvalidOperationException($"The server at {Endpoint} does not run: call {nameof(RestartAsync)} first.");
        }

        var connection = new NodeConnection(new NodeConnectionOptions
        {
            Endpoint = Endpoint,
            Password = Password,
            ConnectTimeout = Patience.Limit,
            CommandTimeout = Patience.Limit,
        });
        await using (connection.ConfigureAwait(false))
        {
            await connection.WaitUntilConnectedAsync().ConfigureAwait(false);
            return await connection.ExecuteAsync(RedisCommand.Create(command, arguments)).ConfigureAwait(false);
        }
    }

    /// <summary>Waits until at least so many clients wait in commands such as BLPOP, whose timeouts count from their arrival.</summary>
    /// <exception cref="TimeoutException">Too few clients are blocked after 30 s.</exception>
    public Task WaitUntilBlockedAsync(int clients = 1, CancellationToken cancellationToken = default) => Patience.UntilAsync(
        async () =>
        {
            var info = await AskAsync("INFO", "clients").ConfigureAwait(false);
            var line = info.AsString().Split("\r\n").First(line => line.StartsWith(BlockedField, StringComparison.Ordinal));
            return int.Parse(line.AsSpan(BlockedField.Length), CultureInfo.InvariantCulture) >= clients;
        },
        $"fewer than {clients} clients wait in a blocking command at {Endpoint}.",
        cancellationToken);

    /// <summary>Ends the server in order: a leader hands over, and a server with <c>save</c> rules writes its snapshot.</summary>
    /// <exception cref="TimeoutException">The server does not end within 30 s.</exception>
    /// <exception cref="InvalidOperationException">The server has failed.</exception>
    public Task StopAsync()
    {
        Run?.Stop();
        return EndAsync();
    }

    /// <summary>Ends the server as a crash between two commands does: without a handover or a last snapshot.</summary>
    /// <inheritdoc cref="StopAsync" path="/exception"/>
    public Task KillAsync()
    {
        _ = Run?.KillAsync();
        return EndAsync();
    }

    /// <summary>Makes the server hang: connections stay open, and nothing is answered until <see cref="Resume"/>.</summary>
    public Task PauseAsync() => Run?.PauseAsync() ?? Task.CompletedTask;

    /// <summary>Lets a paused server go on.</summary>
    public void Resume() => Run?.Resume();

    /// <summary>Starts the server again with its first settings, its address and its files. A running one is stopped first.</summary>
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
        catch (Exception problem)
        {
            throw new InvalidOperationException($"The server does not start: {problem.Message}", problem);
        }
    }

    /// <summary>Kills the server, and gives back its memory, threads, ports and folder.</summary>
    /// <inheritdoc cref="StopAsync" path="/exception"/>
    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        using (_place)
        {
            await KillAsync().ConfigureAwait(false);
        }
    }

    internal static async Task<RaftNodeServer> StartAsync(RaftNodeOptions options, Func<ServerPlace, string[]> moreDefaults)
    {
        if (options.Clock?.GetUtcNow() < DateTimeOffset.UnixEpoch)
        {
            throw new ArgumentException("Clock is before 1970, where the times of Redis begin: start it at a later date.", nameof(options));
        }

        var server = new RaftNodeServer(options);
        try
        {
            var defaults = server.Defaults().Concat(moreDefaults(server._place)).Select(line => (line, "default"));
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
        $"port {(_options.HasPort ? _place.ReservePort() : 0)}",
        $"unixsocket {ConfigurationLine.Quoted(_options.HasPort ? "" : _place.ReserveSocketPath())}",
        $"dir {ConfigurationLine.Quoted(_place.Folder)}",
        "save \"\"",
        "enable-debug-command local",

        // Polling would take the processor from other tests.
        "busy-wait-microseconds 0",
    ];

    private async Task EndAsync()
    {
        const string Late = "the server has not ended: it cannot save its data, or a script runs. RaftNodeOptions.Log shows its log.";
        if (Run is { } run && await Patience.ForAsync(run.Ended, Late).ConfigureAwait(false) is { } failure)
        {
            Run = null;
            throw new InvalidOperationException($"The server at {Endpoint} has failed: {failure.Message}", failure);
        }
    }
}
