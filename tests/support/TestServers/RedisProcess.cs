using System.Diagnostics;
using RedisLib;

namespace TestServers;

/// <summary>
/// Manages a real redis-server or Sentinel process on the loopback address with a temporary directory. The server exits with the test
/// process.
/// </summary>
public sealed class RedisProcess : IAsyncDisposable
{
    /// <summary>
    /// The maximum number of start attempts. Another process can take a free port before the server binds to it, so each attempt uses a new
    /// port.
    /// </summary>
    private const int StartAttempts = 5;

    /// <summary>The startup timeout, which allows for loading millions of keys on a busy machine.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);

    private readonly TemporaryDirectory _directory = new();
    private readonly RedisProcessOptions _options;
    private Process? _process;

    private RedisProcess(RedisProcessOptions options) => _options = options;

    /// <summary>Gets the endpoint that the server listens on.</summary>
    public RedisEndpoint Endpoint { get; private set; }

    /// <summary>Gets the server's password, or <see langword="null"/> if there is none.</summary>
    public string? Password => _options.Password;

    /// <summary>Gets the server's process ID.</summary>
    public int ProcessId => _process!.Id;

    /// <summary>Gets a value indicating whether the process is alive. A paused process counts as running.</summary>
    public bool IsRunning => _process is { HasExited: false };

    /// <summary>Gets the current contents of the server's log file.</summary>
    public string Log => File.Exists(LogPath) ? File.ReadAllText(LogPath) : "";

    private string ConfigPath => Path.Combine(_directory.Path, _options.ConfigFile);

    private string LogPath => Path.Combine(_directory.Path, "redis.log");

    /// <summary>Starts a server without persistence or a password and waits until it responds.</summary>
    /// <param name="configLines">Additional redis.conf lines.</param>
    public static Task<RedisProcess> StartAsync(params string[] configLines) =>
        StartAsync(new RedisProcessOptions { ConfigLines = configLines });

    /// <summary>Starts a Redis server or Sentinel and waits until it responds.</summary>
    /// <exception cref="InvalidOperationException">The server failed to start. The message includes its log.</exception>
    public static async Task<RedisProcess> StartAsync(RedisProcessOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        var server = new RedisProcess(options);
        Directory.CreateDirectory(Path.GetDirectoryName(server.ConfigPath)!);
        for (var attempt = 1; ; attempt++)
        {
            server.Endpoint = new RedisEndpoint("127.0.0.1", options.Port ?? FreePorts.Next());
            await File.WriteAllLinesAsync(server.ConfigPath, server.Configuration());
            try
            {
                await server.RunAsync();
                return server;
            }
            catch (InvalidOperationException) when (attempt < StartAttempts && options.Port is null && server.WasPortTaken)
            {
                File.Delete(server.LogPath);
            }
            catch
            {
                await server.DisposeAsync();
                throw;
            }
        }
    }

    /// <summary>Simulates a crash by sending SIGKILL, and waits for the process to exit.</summary>
    public async Task KillAsync()
    {
        if (IsRunning)
        {
            Signals.Send(ProcessId, Signals.Kill);
        }

        await _process!.WaitForExitAsync();
    }

    /// <summary>
    /// Shuts the server down gracefully with SIGTERM and waits for the process to exit. The server saves its data if it is configured to.
    /// </summary>
    public async Task StopAsync()
    {
        Signals.Send(ProcessId, Signals.Terminate);
        await _process!.WaitForExitAsync();
    }

    /// <summary>
    /// Suspends the process with SIGSTOP to simulate a network outage. The kernel still accepts data, but the server doesn't respond.
    /// </summary>
    public void Pause() => Signals.Send(ProcessId, Signals.Stop);

    /// <summary>Sends SIGCONT to resume the process after <see cref="Pause"/>.</summary>
    public void Resume() => Signals.Send(ProcessId, Signals.Continue);

    /// <summary>Restarts the server on the same port with its existing configuration and data, killing it first if it is running.</summary>
    public async Task RestartAsync()
    {
        await KillAsync();
        _process!.Dispose();
        await RunAsync();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            await KillAsync();
            _process.Dispose();
        }

        _directory.Dispose();
    }

    private bool WasPortTaken => Log.Contains("Address already in use", StringComparison.Ordinal);

    private IEnumerable<string> Configuration()
    {
        string[] common =
        [
            $"port {Endpoint.Port}",
            $"bind {Endpoint.Host}",
            $"dir {_directory.Path}",
            $"logfile {LogPath}",
        ];
        string[] role = _options.IsSentinel
            ? []
            : ["save \"\"", "appendonly no", "repl-diskless-sync-delay 0", "enable-debug-command local"];
        string[] password = (_options.Password, _options.IsSentinel) switch
        {
            (null, _) => [],
            (var secret, true) => [$"requirepass {secret}", $"sentinel sentinel-pass {secret}"],
            (var secret, false) => [$"requirepass {secret}", $"masterauth {secret}"],
        };
        string[] encryption = _options.Certificates is not { } certificates
            ? []
            :
            [
                "port 0",
                $"tls-port {Endpoint.Port}",
                $"tls-ca-cert-file {certificates.AuthorityFile}",
                $"tls-cert-file {certificates.ServerFile}",
                $"tls-key-file {certificates.ServerKeyFile}",
                "tls-auth-clients optional",
                "tls-replication yes",
                "tls-cluster yes",
            ];
        return [.. common, .. role, .. password, .. encryption, .. _options.ConfigLines];
    }

    private async Task RunAsync()
    {
        string[] arguments = _options.IsSentinel ? [ConfigPath, "--sentinel"] : [ConfigPath];
        _process = await ProcessStarter.StartAsync(_options.Executable, arguments);
        try
        {
            await Eventually.Is(async () => !IsRunning || await IsReadyAsync(), StartTimeout);
        }
        catch (TimeoutException exception)
        {
            throw new InvalidOperationException($"redis-server on {Endpoint} is not responding:\n{Log}", exception);
        }

        if (!IsRunning)
        {
            throw new InvalidOperationException(
                $"redis-server on {Endpoint} exited with code {_process.ExitCode}. Is it installed?\n{Log}");
        }
    }

    /// <summary>Determines whether the server is ready. Any reply other than <c>LOADING</c> counts, including <c>NOAUTH</c>.</summary>
    private async Task<bool> IsReadyAsync()
    {
        if (_options.Certificates is not null)
        {
            // With TLS, check the log instead of connecting, because the test may restrict which clients can connect.
            return Log.Contains(_options.IsSentinel ? "Sentinel ID is" : "Ready to accept connections", StringComparison.Ordinal);
        }

        var reply = await Ping.SendAsync(Endpoint);
        return reply.Length > 0 && !reply.StartsWith("-LOADING", StringComparison.Ordinal);
    }
}
