using RedisLib;

namespace TestServers;

/// <summary>A RaftNode server of its own on the loopback address, with a directory for its data. It dies with the test process.</summary>
public sealed class RaftNodeProcess : IAsyncDisposable
{
    /// <summary>The variable of a server's environment that names the folder of another build than the one beside the tests.</summary>
    public const string BuildVariable = "RAFTNODE_BUILD";

    /// <summary>The time that a start may take: as long as millions of keys take to load on a busy machine.</summary>
    private static readonly TimeSpan StartDeadline = TimeSpan.FromSeconds(60);

    /// <summary>An orderly end writes down what is to be kept; one that takes longer is a defect.</summary>
    private static readonly TimeSpan EndDeadline = TimeSpan.FromSeconds(20);

    private readonly TemporaryDirectory _directory = new();
    private readonly StartServer _start;
    private IServerRun? _run;

    private RaftNodeProcess(RedisEndpoint endpoint, StartServer start)
    {
        Endpoint = endpoint;
        _start = start;
    }

    /// <summary>The endpoint that the server listens on.</summary>
    public RedisEndpoint Endpoint { get; private set; }

    /// <summary>The folder of its data.</summary>
    public string Folder => _directory.Path;

    /// <summary>Its process id.</summary>
    public int ProcessId => _run!.ProcessId;

    /// <summary>Whether the process is there, answering or paused.</summary>
    public bool IsRunning => _run is { IsRunning: true };

    /// <summary>The exit code of the process.</summary>
    public int ExitCode => _run!.ExitCode;

    /// <summary>The text that the server has written to its standard error stream since it was started last.</summary>
    public string Errors => _run!.Errors;

    /// <summary>Starts the server that was built with the tests and returns when it answers.</summary>
    /// <param name="arguments">Further settings, such as <c>--requirepass</c> and its value.</param>
    /// <exception cref="InvalidOperationException">It does not start; the message has what it said.</exception>
    public static Task<RaftNodeProcess> StartAsync(params string[] arguments) => StartAsync(environment: null, arguments);

    /// <inheritdoc cref="StartAsync(string[])"/>
    /// <param name="environment">The variables of its environment beside those of the tests.</param>
    /// <param name="arguments">Further settings.</param>
    public static Task<RaftNodeProcess> StartAsync(IReadOnlyDictionary<string, string>? environment, params string[] arguments) =>
        StartByAsync(ProcessRun.With(environment), arguments);

    /// <inheritdoc cref="StartAsync(string[])"/>
    /// <param name="start">Starts each of its runs.</param>
    /// <param name="arguments">Further settings.</param>
    public static async Task<RaftNodeProcess> StartByAsync(StartServer start, params string[] arguments)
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

    /// <summary>SIGKILL: what a crash of the process does. Returns when it is gone.</summary>
    public async Task KillAsync()
    {
        if (IsRunning)
        {
            _run!.Send(Signals.Kill);
        }

        await _run!.WaitForEndAsync();
    }

    /// <summary>SIGSTOP: the kernel still takes bytes for it, but it does not answer.</summary>
    public void Pause() => _run!.Send(Signals.Stop);

    /// <summary>SIGCONT: goes on after <see cref="Pause"/>.</summary>
    public void Resume() => _run!.Send(Signals.Continue);

    /// <summary>SIGTERM: an orderly end. Returns when it is gone.</summary>
    public Task StopAsync() => EndAsync(_run!);

    /// <summary>Starts it again on the same port with the data that it left; kills it first if it runs.</summary>
    /// <inheritdoc cref="StartAsync(string[])"/>
    public async Task RestartAsync(params string[] arguments)
    {
        await KillAsync();
        _run!.Dispose();
        await RunAsync(arguments);
    }

    /// <summary>Starts it again as <see cref="RestartAsync"/> does, on another port.</summary>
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
                await EndAsync(_run);
            }
            finally
            {
                _run.Dispose();
                _directory.Dispose();
            }
        }
    }

    private async Task EndAsync(IServerRun run)
    {
        if (run.IsRunning)
        {
            run.Send(Signals.Terminate);

            // One that is paused hears of it when it goes on.
            run.Send(Signals.Continue);
        }

        using var patience = new CancellationTokenSource(EndDeadline);
        try
        {
            await run.WaitForEndAsync().WaitAsync(patience.Token);
        }
        catch (OperationCanceledException late)
        {
            run.Send(Signals.Kill);
            throw new InvalidOperationException($"RaftNode on {Endpoint} did not end within {EndDeadline.TotalSeconds} s of SIGTERM.", late);
        }
    }

    private async Task RunAsync(string[] arguments)
    {
        string[] file = arguments is [var first, ..] && !first.StartsWith("--", StringComparison.Ordinal) ? [first] : [];
        string[] defaults = ["--port", $"{Endpoint.Port}", "--dir", Folder, "--save", "", "--enable-debug-command", "local"];
        _run = await _start([.. file, .. defaults, .. arguments.Skip(file.Length)]);
        await Eventually.Is(async () => !IsRunning || (await Ping.SendAsync(Endpoint)).Length > 0, StartDeadline);
        if (!IsRunning)
        {
            await _run.WaitForEndAsync();
            throw new InvalidOperationException($"RaftNode on {Endpoint} ended with code {ExitCode}:\n{Errors}");
        }
    }
}
