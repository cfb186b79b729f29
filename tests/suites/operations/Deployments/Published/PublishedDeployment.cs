using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Operations.Deployments.Published;

/// <summary>
/// Runs the published services unedited, as Docker Compose would. A container gets the lowest free address each time it starts, and its
/// name resolves only while it runs.
/// </summary>
internal sealed class PublishedDeployment(World world, Product product, Size size, bool reportsCommands) : Deployment(world, product, size)
{
    /// <summary>The port on which <c>cli.sh</c> reports commands.</summary>
    private const int StepPort = 7000;

    /// <summary>The fixed size of the hosts file. It's overwritten in one write, so that a lookup never finds it empty.</summary>
    private const int HostsBytes = 1024;

    /// <summary>The time allowed for a resize. Redis 7.0 moves one slot at a time.</summary>
    private static readonly TimeSpan ResizeTimeout = TimeSpan.FromMinutes(4);

    private readonly ConcurrentDictionary<string, Container> _running = new();
    private readonly ConcurrentDictionary<string, Service> _created = new();
    private readonly Dictionary<string, int> _lastNumbers = [];
    private readonly Dictionary<string, int> _reservedNumbers = [];
    private readonly TcpListener _steps = new(IPAddress.Any, StepPort);
    private readonly Lock _lock = new();
    private Dictionary<string, Service> _services = [];
    private bool _isDisposed;

    public override string[] Nodes => [.. _services.Keys.Union(_created.Keys).Order(StringComparer.Ordinal)];

    public override async Task CreateAsync()
    {
        await PrepareWorkDirectoryAsync(reportsCommands ? [("Published/cli.sh", "cli"), ("Published/server.sh", "server")] : []);
        _steps.Start();
        _ = ServeStepsAsync();
        await PublishAsync(Product, Size!);
        await UpAsync();
    }

    public override IPEndPoint? GetAddress(string node) => _running.GetValueOrDefault(node)?.Address;

    public override async Task<string?> CheckHealthAsync(params string[] nodes)
    {
        foreach (var node in nodes.Reverse())
        {
            if (await ExecuteAsync(node, service => service.GetHealthCommand()) is (false, var reason))
            {
                return $"{node} is unhealthy: {reason}";
            }
        }

        return null;
    }

    public override async Task ResizeAsync(Size target)
    {
        await PublishAsync(Product, target);
        await UpAsync();
        await Wait.UntilNoErrorAsync(
            async () => await ExecuteAsync(Servers[0], service => [.. service.Entrypoint, "resized"]) is (false, var step)
                ? $"the resize isn't complete: {step}"
                : null,
            ResizeTimeout,
            intervalMilliseconds: 1000);
        await DownAsync([.. _created.Keys.Except(_services.Keys)]);
    }

    /// <summary>Replaces the deployment files. Existing containers keep their definitions.</summary>
    public async Task PublishAsync(Product product, Size target)
    {
        _services = Service.ReadAll(await product.PublishAsync(World.GetArguments(target)));
        (Product, Size) = (product, target);
    }

    /// <summary>Stops and removes containers. Their volumes stay.</summary>
    public async Task DownAsync(params string[] nodes)
    {
        await StopAsync(nodes);
        foreach (var node in nodes.Where(node => _created.TryRemove(node, out _)))
        {
            await Processes.RunAsync("rm", "-rf", Container.GetRoot(node));
        }
    }

    /// <summary>Deletes the data of a node that isn't running.</summary>
    public static Task EraseAsync(string node)
    {
        Log.Write($"erasing the disk of {node}");
        return Processes.RunAsync("rm", "-rf", Container.GetVolume(node), Container.GetRoot(node));
    }

    /// <summary>Makes a node start with the address that a stopped node had.</summary>
    public void ReuseAddress(string node, string formerOwner)
    {
        lock (_lock)
        {
            _reservedNumbers[node] = _lastNumbers[formerOwner];
        }
    }

    // The command fails if the container has just exited, and its network namespace is then gone as well.
    public override Task RunInNetworkAsync(string node, params string[] command) => GetProcessId(node) is { } process
        ? Processes.TryRunAsync(["nsenter", $"--target={process}", "--net", .. command])
        : Task.CompletedTask;

    public override async Task TerminateAsync(string node)
    {
        if (_running.TryGetValue(node, out var container))
        {
            Log.Write($"stopping {node}");
            await container.StopAsync();
            await Wait.UntilAsync(() => _running.GetValueOrDefault(node) != container, RecoveryTimeout, intervalMilliseconds: 5);
        }
    }

    public override async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            _isDisposed = true;
        }

        _steps.Dispose();
        await Task.WhenAll(_running.Values.Select(container => container.KillAsync()));
        await Wait.UntilAsync(() => _running.IsEmpty, RecoveryTimeout);
    }

    protected override int? GetProcessId(string node) => _running.GetValueOrDefault(node)?.ProcessId;

    protected override async Task LaunchAsync(string node)
    {
        // A container that has just been killed may still hold its address.
        await Wait.UntilAsync(() => !_running.ContainsKey(node) || GetProcessId(node) is not null, RecoveryTimeout, 5);
        Container container;
        lock (_lock)
        {
            if (_isDisposed || !ShouldRun(node) || _running.ContainsKey(node) || !Nodes.Contains(node))
            {
                return;
            }

            int[] taken = [.. _running.Values.Select(other => other.Number)];
            var number = _reservedNumbers.Remove(node, out var reserved) && !taken.Contains(reserved)
                ? reserved
                : Enumerable.Range(2, 250).Except(taken).Except(_reservedNumbers.Values).First();
            Log.Write($"starting {node} at 10.99.0.{number}");
            container = new(node, _created.GetOrAdd(node, name => _services[name]), number, DescribeImage(), line => OnLogLine(node, line));
            (_running[node], _lastNumbers[node]) = (container, number);
            WriteHosts();
        }

        _ = SuperviseAsync(node, container);
        await container.WaitForStartAsync();
    }

    /// <summary>Recreates the containers whose definition has changed, and starts all services.</summary>
    private async Task UpAsync()
    {
        await DownAsync([.. _services.Keys.Where(node => _created.GetValueOrDefault(node)?.HasSameDefinition(_services[node]) == false)]);
        await Task.WhenAll(_services.Keys.Select(StartAsync));
    }

    private (string[] Mounts, string[] Variables) DescribeImage()
    {
        var dotnet = Path.GetDirectoryName(Processes.Dotnet);
        string[] mounts =
        [
            "/usr:/usr", "/etc:/etc", "/dev:/dev", $"{Work}/shims:/shims", $"{Path.GetDirectoryName(World.ServerDirectory)}:/server",
            .. World.IsRaft ? [$"{dotnet}:/dotnet", $"{Product.Checkout}/RaftNode/bin/Release/net10.0:/app"] : Array.Empty<string>(),
        ];
        return (mounts,
        [
            "PATH=/shims:/server/bin:/usr/bin", "DOTNET_ROOT=/dotnet", $"STEP_PORT={StepPort}",
            $"READ_ONLY_COMMANDS={Step.ReadOnlyCommands}",
        ]);
    }

    private async Task SuperviseAsync(string node, Container container)
    {
        await container.Exited;
        lock (_lock)
        {
            _running.TryRemove(node, out _);
            WriteHosts();
        }

        OnExit(node);
        if (!container.IsEnding)
        {
            // Apply the restart policy.
            await Wait.ForAsync(TimeSpan.FromSeconds(1));
            await LaunchAsync(node);
        }
    }

    private void WriteHosts()
    {
        var text = "127.0.0.1 localhost\n" + string.Concat(_running.Select(node => $"{node.Value.Address.Address} {node.Key}\n"));
        using var file = File.OpenHandle("/run/hosts", FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        RandomAccess.Write(file, Encoding.ASCII.GetBytes(text.PadRight(HostsBytes, '\n')), 0);
    }

    private async Task<(bool Succeeded, string Output)> ExecuteAsync(string node, Func<Service, string[]> command) =>
        _running.TryGetValue(node, out var container) && _created.TryGetValue(node, out var service)
            ? await container.ExecuteAsync(command(service))
            : (false, "it isn't running");

    private Task ServeStepsAsync() => _steps.ServeAsync(async socket =>
    {
        using var connection = new Connection(socket);
        if (await connection.ReadCommandAsync() is [var caller, var host, var command])
        {
            var drops = await OnCommandAsync(caller, FindNode(host, 6379), command.Split(' '));
            await connection.WriteAsync(drops ? "+drop\r\n" : "+deliver\r\n");
        }
    });
}
