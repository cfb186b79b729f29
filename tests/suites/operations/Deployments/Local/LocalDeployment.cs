using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using TestServers;

namespace Operations.Deployments.Local;

/// <summary>Runs a topology with persistent data under an AppHost, and operates it with the dashboard's commands.</summary>
internal sealed class LocalDeployment(World world, Product product, Size size) : Deployment(world, product, size)
{
    private const string Topology = "cache";
    private const int CommandPort = 26_900;
    private const int FirstNodePort = 26_000;

    /// <summary>The number of ports that are reserved for nodes. The relays use the same number of ports after them.</summary>
    private const int NodePorts = 32;

    /// <summary>The port to which <c>server.sh</c> sends a server's output.</summary>
    private const int LogPort = 26_901;

    /// <summary>The time allowed for a command. Redis 7.0 needs minutes to add a shard on a busy machine.</summary>
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(4);

    /// <summary>The time after which a start command is repeated. Aspire ignores one that follows an exit too closely.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, int> _processes = new();
    private readonly ConcurrentDictionary<string, int> _ports = new();
    private readonly TcpListener _logs = new(IPAddress.Loopback, LogPort);
    private readonly Lock _lock = new();
    private readonly Size _declaredSize = size;
    private Process? _appHost;
    private bool _isDisposed;

    /// <summary>Gets the nodes that have run, except those that a resize has removed.</summary>
    public override string[] Nodes => [.. _ports.Keys.Order(StringComparer.Ordinal)];

    /// <summary>Gets or sets the callback that receives the start time and the result of each failover or resize command.</summary>
    public Action<TimeSpan, string>? OnResult { get; set; }

    public override async Task CreateAsync()
    {
        await PrepareWorkDirectoryAsync("Local/server.sh");
        await File.WriteAllTextAsync($"{Work}/shims/server", $"{World.ServerDirectory}/redis-server");
        await File.WriteAllTextAsync($"{Work}/shims/log-port", $"{LogPort}");
        var rules = Enumerable.Range(FirstNodePort, NodePorts).Select(port =>
            $"-A OUTPUT -p tcp --dport {port} -m owner --gid-owner {CommandRelay.Group} -j REDIRECT --to-ports {port + NodePorts}\n");
        await Processes.RunAsync("sh", "-c", $"echo '*filter\nCOMMIT\n*nat\n{string.Concat(rules)}COMMIT' | iptables-restore");
        _logs.Start();
        _ = _logs.ServeAsync(ReadLogAsync);
        await LaunchAsync(Step.AppHost);
    }

    public override IPEndPoint? GetAddress(string node) => _ports.TryGetValue(node, out var port) ? new(IPAddress.Loopback, port) : null;

    public override async Task<string?> CheckHealthAsync(params string[] nodes) =>
        await SendAsync($"{(nodes is [var node] ? node : Topology)} health", StartTimeout) is not ['+', ..] and var reply
            ? $"the AppHost reports an error: {reply}"
            : null;

    public override async Task ResizeAsync(Size target)
    {
        var (shards, replicas) = (target.Shards - Size!.Shards, target.Replicas - Size.Replicas);
        Size = null;
        await ChangeAsync($"{(shards + replicas > 0 ? "add" : "remove")}-{(shards != 0 ? "shard" : "replica")}");
    }

    /// <summary>Stops tracking the nodes that aren't running, if the AppHost considers the topology complete without them.</summary>
    public async Task ForgetRemovedNodesAsync()
    {
        if (await CheckHealthAsync() is null)
        {
            Array.ForEach([.. Nodes.Except(_processes.Keys)], node => _ports.TryRemove(node, out _));
        }
    }

    /// <summary>Runs a failover or resize command, and reports its result.</summary>
    public async Task ChangeAsync(string command, string resource = Topology)
    {
        var start = Wait.Now;
        var result = await ExecuteAsync(command, resource);
        OnResult?.Invoke(start, result);
    }

    public override Task RunInNetworkAsync(string node, params string[] command) => Processes.RunAsync(command);

    public override async Task TerminateAsync(string node)
    {
        var exit = WaitForExitAsync(node);
        if (node == Step.AppHost && GetProcessId(node) is { } process)
        {
            Log.Write("stopping the AppHost");
            Processes.Signal(process, Signals.Terminate);
            await exit;
        }
        else if (node != Step.AppHost && await ExecuteAsync("stop", node) is ['+', ..])
        {
            await exit;
        }
    }

    public override async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        _appHost?.Kill(entireProcessTree: true);

        // Aspire's orchestrator detaches from the AppHost, so the worker's first process has adopted it.
        foreach (var orphan in Processes.GetChildren(1).Where(process => process != Environment.ProcessId))
        {
            using var process = Process.GetProcesses().FirstOrDefault(candidate => candidate.Id == orphan);
            process?.Kill(entireProcessTree: true);
        }

        await Wait.UntilAsync(() => _processes.IsEmpty, RecoveryTimeout);
        _logs.Dispose();
    }

    protected override int? GetProcessId(string node) => node == Step.AppHost
        ? (_appHost is { HasExited: false } appHost ? appHost.Id : null)
        : (_processes.TryGetValue(node, out var process) ? process : null);

    protected override async Task LaunchAsync(string node)
    {
        if (node != Step.AppHost)
        {
            await Wait.UntilAsync(
                async () => _isDisposed || !ShouldRun(node) || _processes.ContainsKey(node)
                    || (await ExecuteAsync("start", node) is ['+', ..]
                        && await Wait.UntilAsync(() => _processes.ContainsKey(node), StartTimeout)),
                RecoveryTimeout,
                intervalMilliseconds: 500);
        }
        else if (await Wait.UntilAsync(() => GetProcessId(node) is not null || _processes.IsEmpty, RecoveryTimeout))
        {
            StartAppHost();
        }
    }

    private void StartAppHost()
    {
        lock (_lock)
        {
            if (_isDisposed || !ShouldRun(Step.AppHost) || GetProcessId(Step.AppHost) is not null)
            {
                return;
            }

            Log.Write("starting the AppHost");
            var dotnet = Path.GetDirectoryName(Processes.Dotnet);
            _appHost = Processes.Start(
                [
                    "setpriv", $"--regid={CommandRelay.Group}", "--clear-groups", "env", "-i", "-C", Product.AppHostDirectory,
                    $"PATH={Work}/shims:{World.ServerDirectory}:{dotnet}:{Processes.SystemPath}", $"HOME={Work}", $"TMPDIR={Work}",
                    $"DOTNET_ROOT={dotnet}", Processes.Dotnet, Product.AppHost, .. World.GetArguments(_declaredSize),
                    $"--CommandPort={CommandPort}", "--Cache:Runtime=Process", "--Cache:Tls=false", "--Cache:SpareNodes=2",
                    $"--Cache:Password={Connection.Password}", $"--Cache:FirstPort={FirstNodePort}",
                    $"--Cache:DataDirectory={Work}/data", "--Logging:Console:FormatterName=simple",
                    "--Logging:Console:FormatterOptions:SingleLine=true",
                    "--Logging:LogLevel:Microsoft.Extensions.Diagnostics.HealthChecks=None",
                ],
                line => Log.Write(line, Step.AppHost));
        }
    }

    private static async Task<string> ExecuteAsync(string command, string resource)
    {
        Log.Write($"running {command} on {resource}");
        var result = await SendAsync($"{resource} {command}", CommandTimeout);
        Log.Write($"{command} on {resource} returned: {result}");
        return result;
    }

    private static async Task<string> SendAsync(string request, TimeSpan timeout)
    {
        try
        {
            using var limit = new CancellationTokenSource(timeout);
            using var client = new TcpClient(AddressFamily.InterNetwork);
            await client.ConnectAsync(IPAddress.Loopback, CommandPort, limit.Token);
            await client.GetStream().WriteAsync(Encoding.UTF8.GetBytes($"{request}\n"), limit.Token);
            using var reader = new StreamReader(client.GetStream());
            return await reader.ReadToEndAsync(limit.Token);
        }
        catch (Exception exception) when (Connection.IsFailure(exception))
        {
            return "no reply";
        }
    }

    /// <summary>Reads a server's output until it exits. The first line has the node's name and its process ID.</summary>
    private async Task ReadLogAsync(Socket socket)
    {
        using var reader = new StreamReader(new NetworkStream(socket, ownsSocket: true));
        if ((await reader.ReadLineAsync())?.Split(' ') is not [var node, var process])
        {
            return;
        }

        _processes[node] = int.Parse(process);
        CommandRelay? relay = null;
        try
        {
            while (await reader.ReadLineAsync() is { } line)
            {
                if (relay is null && line.Contains("Running mode=", StringComparison.Ordinal))
                {
                    _ports[node] = int.Parse(line[(line.LastIndexOf('=') + 1)..].TrimEnd('.'));
                    relay = new(
                        new(IPAddress.Loopback, _ports[node] + NodePorts),
                        GetAddress(node)!,
                        (_, command) => OnCommandAsync(Step.AppHost, node, command));
                }

                OnLogLine(node, line);
            }
        }
        finally
        {
            relay?.Dispose();
            _processes.TryRemove(KeyValuePair.Create(node, int.Parse(process)));
            OnExit(node);
        }
    }
}
