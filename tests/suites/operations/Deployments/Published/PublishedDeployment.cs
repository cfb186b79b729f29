using System.Collections.Concurrent;
using System.Net;
using TestServers;

namespace Operations.Deployments.Published;

/// <summary>
/// Runs the published services unedited, as Docker Compose would. A container gets the lowest free address each time it starts, and its
/// name resolves only while it runs.
/// </summary>
internal class PublishedDeployment(World world, Product product, Size size) : Deployment(world, product, size)
{
    /// <summary>The time after which Docker first restarts a container that has exited.</summary>
    private static readonly TimeSpan RestartDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>The time allowed for a resize. Redis 7.0 moves one slot at a time.</summary>
    private static readonly TimeSpan ResizeTimeout = TimeSpan.FromMinutes(4);

    private readonly ConcurrentDictionary<string, Container> _running = new();
    private readonly ConcurrentDictionary<string, Service> _created = new();
    private readonly Dictionary<string, int> _lastNumbers = [];
    private readonly Dictionary<string, int> _reservedNumbers = [];
    private readonly Lock _lock = new();
    private Dictionary<string, Service> _services = [];
    private bool _isDisposed;
    private bool _resolvesNames = true;

    public override string[] Nodes => [.. _services.Keys.Union(_created.Keys).Order(StringComparer.Ordinal)];

    /// <summary>Gets the size of the file system that each server gets for its data, or null for no limit.</summary>
    public int? DiskMegabytes { get; set; }

    // The firewall rules and the relays use IPv4.
    private bool IsRelayed => World is { IsMeasured: false, IsIPv6: false };

    public override async Task CreateAsync()
    {
        await PrepareWorkDirectoryAsync(IsRelayed && !World.IsRaft ? "Published/server.sh" : null);
        await Image.CreateRuntimeAsync();
        await (World.IsIPv6 ? Network.AddIPv6Async() : Task.CompletedTask);
        await PublishAsync(Product, Size!);
        foreach (var volume in DiskMegabytes is null ? [] : Servers.Select(Container.GetVolume))
        {
            await Processes.RunAsync("mount", "--mkdir", "-t", "tmpfs", "-o", $"size={DiskMegabytes}m", "none", volume);
        }

        await UpAsync();
    }

    public Container? GetContainer(string node) => _running.GetValueOrDefault(node);

    public override IPEndPoint? GetAddress(string node) => GetContainer(node)?.Address;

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
        _services = ReadServices(await product.PublishAsync(World.GetArguments(target)));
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

    /// <summary>Kills a node, and keeps it down.</summary>
    public Task KillAsync(string node)
    {
        Signal(node, Signals.Kill);
        return StopAsync(node);
    }

    /// <summary>Makes the names of all containers resolve, or none.</summary>
    public void SetNameResolution(bool isWorking)
    {
        lock (_lock)
        {
            _resolvesNames = isWorking;
            WriteHosts();
        }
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

        await Task.WhenAll(_running.Values.Select(container => container.KillAsync()));
        await Wait.UntilAsync(() => _running.IsEmpty, RecoveryTimeout);
    }

    protected virtual Dictionary<string, Service> ReadServices(string directory) => Service.ReadAll(directory);

    protected override int? GetProcessId(string node) => _running.GetValueOrDefault(node)?.ProcessId;

    protected override async Task LaunchAsync(string node)
    {
        // A container that has just been killed may still hold its address.
        await Wait.UntilAsync(() => !_running.ContainsKey(node) || GetProcessId(node) is not null, RecoveryTimeout, 5);
        Container container;
        CommandRelay? relay;
        lock (_lock)
        {
            if (_isDisposed || !ShouldRun(node) || _running.ContainsKey(node) || !Nodes.Contains(node))
            {
                return;
            }

            var number = ChooseNumber(node);
            var (address, service) = (Network.GetAddress(number, World.IsIPv6), _created.GetOrAdd(node, name => _services[name]));
            Log.Write($"starting {node} at {address}");
            container = new(node, service, address, Image.For(World, Product), IsRelayed, line => OnLogLine(node, line));
            relay = IsRelayed
                ? new(Network.GetRelayAddress(number), container.Address, (caller, command) =>
                    OnCommandAsync(FindNode($"{caller}", 0) ?? node, node, command))
                : null;
            (_running[node], _lastNumbers[node]) = (container, number);
            WriteHosts();
        }

        _ = SuperviseAsync(node, container, relay);
        await container.WaitForStartAsync();
    }

    /// <summary>Recreates the containers whose definition has changed, and starts all services.</summary>
    private async Task UpAsync()
    {
        await DownAsync([.. _services.Keys.Where(node => _created.GetValueOrDefault(node)?.HasSameDefinition(_services[node]) == false)]);
        await Task.WhenAll(_services.Keys.Select(StartAsync));
    }

    private int ChooseNumber(string node)
    {
        // Stock servers refer to each other by address, so the benchmark keeps the addresses fixed.
        if (World.IsMeasured)
        {
            return Network.Numbers.ElementAt(Array.IndexOf(Nodes, node));
        }

        int[] taken = [.. _running.Values.Select(other => other.Number)];
        return _reservedNumbers.Remove(node, out var reserved) && !taken.Contains(reserved)
            ? reserved
            : Network.Numbers.Except(taken).Except(_reservedNumbers.Values).First();
    }

    private async Task SuperviseAsync(string node, Container container, CommandRelay? relay)
    {
        await container.Exited;
        relay?.Dispose();
        lock (_lock)
        {
            _running.TryRemove(node, out _);
            WriteHosts();
        }

        OnExit(node);
        if (!container.IsEnding)
        {
            await Wait.ForAsync(RestartDelay);
            await LaunchAsync(node);
        }
    }

    private void WriteHosts() =>
        Network.WriteHosts(_running.Where(_ => _resolvesNames).Select(node => (node.Key, node.Value.Address.Address)));

    private async Task<(bool Succeeded, string Output)> ExecuteAsync(string node, Func<Service, string[]> command) =>
        _running.TryGetValue(node, out var container) && _created.TryGetValue(node, out var service)
            ? await container.ExecuteAsync(command(service))
            : (false, "it isn't running");
}
