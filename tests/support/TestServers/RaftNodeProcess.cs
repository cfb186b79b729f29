using RedisLib;

namespace TestServers;

/// <summary>
/// Manages a RaftNode server on the loopback address with a temporary data directory. The server exits with the test process.
/// </summary>
public sealed class RaftNodeProcess : IAsyncDisposable
{
    /// <summary>
    /// The environment variable that specifies the directory of a different RaftNode build to run instead of the one built with the tests.
    /// </summary>
    public const string BuildVariable = "RAFTNODE_BUILD";

    /// <summary>The startup timeout, which allows for loading millions of keys on a busy machine.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);

    /// <summary>The timeout for a graceful shutdown, including persisting data. A slower shutdown is treated as a bug.</summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(20);

    private readonly TemporaryDirectory _directory = new();
    private readonly StartServer _start;
    private IServerRun? _run;

    private RaftNodeProcess(RedisEndpoint endpoint, StartServer start)
    {
        Endpoint = endpoint;
        _start = start;
    }

    /// <summary>Gets the endpoint that the server listens on.</summary>
    public RedisEndpoint Endpoint { get; private set; }

    /// <summary>Gets the server's data directory.</summary>
    public string DataDirectory => _directory.Path;

    /// <summary>Gets the server's process ID.</summary>
    public int ProcessId => _run!.ProcessId;

    /// <summary>Gets a value indicating whether the process is alive. A paused process counts as running.</summary>
    public bool IsRunning => _run is { IsRunning: true };

    /// <summary>Gets the exit code of the process.</summary>
    public int ExitCode => _run!.ExitCode;

    /// <summary>Gets the text that the server has written to standard error since it was last started.</summary>
    public string Errors => _run!.Errors;

    /// <summary>Starts the RaftNode server that was built with the tests and waits until it responds.</summary>
    /// <param name="arguments">Additional settings, such as <c>--requirepass</c> and its value.</param>
    /// <exception cref="InvalidOperationException">The server failed to start. The message includes its error output.</exception>
    public static Task<RaftNodeProcess> StartAsync(params string[] arguments) => StartAsync(environment: null, arguments);

    /// <inheritdoc cref="StartAsync(string[])"/>
    /// <param name="environment">Additional environment variables for the server.</param>
    /// <param name="arguments">Additional command-line settings.</param>
    public static Task<RaftNodeProcess> StartAsync(IReadOnlyDictionary<string, string>? environment, params string[] arguments) =>
        StartWithAsync(ProcessRun.With(environment), arguments);

    /// <inheritdoc cref="StartAsync(string[])"/>
    /// <param name="start">The delegate that starts and restarts the server.</param>
    /// <param name="arguments">Additional command-line settings.</param>
    public static async Task<RaftNodeProcess> StartWithAsync(StartServer start, params string[] arguments)
    {
        var server = new RaftNodeProcess(new RedisEndpoint("127.0.0.1", FreePorts.Next()), start);
        try
        {
            await server.RunAsync(arguments);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Simulates a crash by sending SIGKILL, and waits for the process to exit.</summary>
    public async Task KillAsync()
    {
        if (IsRunning)
        {
            _run!.Send(Signals.Kill);
        }

        await _run!.WaitForExitAsync();
    }

    /// <summary>Suspends the process with SIGSTOP. The kernel still accepts data for the server, but the server doesn't respond.</summary>
    public void Pause() => _run!.Send(Signals.Stop);

    /// <summary>Sends SIGCONT to resume the process after <see cref="Pause"/>.</summary>
    public void Resume() => _run!.Send(Signals.Continue);

    /// <summary>Shuts the server down gracefully with SIGTERM and waits for the process to exit.</summary>
    public Task StopAsync() => ShutDownAsync(_run!);

    /// <summary>Restarts the server on the same port with its existing data, killing it first if it is running.</summary>
    /// <inheritdoc cref="StartAsync(string[])"/>
    public async Task RestartAsync(params string[] arguments)
    {
        await KillAsync();
        _run!.Dispose();
        await RunAsync(arguments);
    }

    /// <summary>Restarts the server like <see cref="RestartAsync"/>, but on a different port.</summary>
    /// <inheritdoc cref="StartAsync(string[])"/>
    public async Task MoveAsync(params string[] arguments)
    {
        await KillAsync();
        Endpoint = new RedisEndpoint(Endpoint.Host, FreePorts.Next());
        await RestartAsync(arguments);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_run is not null)
        {
            try
            {
                await ShutDownAsync(_run);
            }
            finally
            {
                _run.Dispose();
                _directory.Dispose();
            }
        }
    }

    private async Task ShutDownAsync(IServerRun run)
    {
        if (run.IsRunning)
        {
            run.Send(Signals.Terminate);

            // A paused process can't handle SIGTERM until it is resumed.
            run.Send(Signals.Continue);
        }

        using var timeout = new CancellationTokenSource(ShutdownTimeout);
        try
        {
            await run.WaitForExitAsync().WaitAsync(timeout.Token);
        }
        catch (OperationCanceledException exception)
        {
            run.Send(Signals.Kill);
            throw new InvalidOperationException(
                $"RaftNode on {Endpoint} did not exit within {ShutdownTimeout.TotalSeconds} s of SIGTERM.", exception);
        }
    }

    private async Task RunAsync(string[] arguments)
    {
        string[] file = arguments is [var first, ..] && !first.StartsWith("--", StringComparison.Ordinal) ? [first] : [];
        string[] defaults = ["--port", $"{Endpoint.Port}", "--dir", DataDirectory, "--save", "", "--enable-debug-command", "local"];
        _run = await _start([.. file, .. defaults, .. arguments.Skip(file.Length)]);
        await Eventually.Is(async () => !IsRunning || (await Ping.SendAsync(Endpoint)).Length > 0, StartTimeout);
        if (!IsRunning)
        {
            await _run.WaitForExitAsync();
            throw new InvalidOperationException($"RaftNode on {Endpoint} exited with code {ExitCode}:\n{Errors}");
        }
    }
}
