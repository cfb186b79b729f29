using System.Collections.Concurrent;
using System.Net;
using TestServers;

namespace Operations.Deployments;

/// <summary>Runs the nodes of one topology. The subclasses publish them as containers, or run them under an AppHost.</summary>
internal abstract class Deployment(World world, Product product, Size size) : IAsyncDisposable
{
    /// <summary>The directory for volumes and scripts. Each worker mounts its own file system here.</summary>
    public const string Work = "/run/operations";

    /// <summary>The time after which a topology that hasn't recovered fails the test. A sentinel needs 30 seconds after a pause.</summary>
    public static readonly TimeSpan RecoveryTimeout = TimeSpan.FromSeconds(90);

    /// <summary>The timeout for a query. It allows for a busy machine.</summary>
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, Task> _absences = new();
    private readonly ConcurrentDictionary<string, bool> _isStopped = new();

    public World World => world;

    public Product Product { get; protected set; } = product;

    /// <summary>Gets or sets the size, which is null if an interrupted resize may or may not have changed it.</summary>
    public Size? Size { get; set; } = size;

    /// <summary>Gets or sets the callback that runs after each step, before its reply. It returns true to drop the reply.</summary>
    public Func<Step, Task<bool>>? OnStep { get; set; }

    /// <summary>Gets the time at which a node last reported its promotion.</summary>
    public TimeSpan LastPromotion { get; private set; }

    /// <summary>Gets the nodes that belong to the topology, in sorted order.</summary>
    public abstract string[] Nodes { get; }

    public string[] Servers => [.. Nodes.Where(node => !IsSentinel(node))];

    public string[] Sentinels => [.. Nodes.Where(IsSentinel)];

    public static bool IsSentinel(string node) => node.Contains("sentinel", StringComparison.Ordinal);

    /// <summary>Starts the topology for the first time.</summary>
    public abstract Task CreateAsync();

    /// <summary>Returns a node's address, or null if it isn't running.</summary>
    public abstract IPEndPoint? GetAddress(string node);

    /// <summary>Returns the reason why the product's own health check fails, or null.</summary>
    public abstract Task<string?> CheckHealthAsync(params string[] nodes);

    /// <summary>Changes the topology's size in the documented way, and waits for the result.</summary>
    public abstract Task ResizeAsync(Size target);

    /// <summary>Runs a command in the network namespace of a node.</summary>
    public abstract Task RunInNetworkAsync(string node, params string[] command);

    /// <summary>Stops a node gracefully without changing whether it should run, and waits until it has exited.</summary>
    public abstract Task TerminateAsync(string node);

    public abstract ValueTask DisposeAsync();

    public string? FindNode(string host, long port) => Array.Find(
        Nodes,
        node => node == host
            || (GetAddress(node) is { } address && (world.IsLocal ? address.Port == port : $"{address.Address}" == host)));

    /// <summary>Starts a node, as soon as no fault keeps it down.</summary>
    public async Task StartAsync(string node)
    {
        _isStopped[node] = false;
        await _absences.GetValueOrDefault(node, Task.CompletedTask);
        await LaunchAsync(node);
    }

    /// <summary>Stops nodes gracefully, at the same time.</summary>
    public Task StopAsync(params string[] nodes) => Task.WhenAll(nodes.Select(node =>
    {
        _isStopped[node] = true;
        return TerminateAsync(node);
    }));

    /// <summary>Keeps a node down while a fault runs. Afterward, the node starts again unless the operation has stopped it.</summary>
    public async Task KeepDownAsync(string node, Func<Task> fault)
    {
        var absence = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _absences[node] = absence.Task;
        try
        {
            await fault();
        }
        finally
        {
            absence.SetResult();
        }

        await LaunchAsync(node);
    }

    /// <summary>Sends a signal to all processes of a node or to the AppHost, and returns false if it isn't running.</summary>
    public bool Signal(string node, int signal)
    {
        if (GetProcessId(node) is not { } process)
        {
            return false;
        }

        Log.Write($"{signal switch { Signals.Kill => "killing", Signals.Stop => "pausing", _ => "resuming" }} {node}");
        if (node == Step.AppHost)
        {
            Processes.Signal(process, signal);
        }
        else
        {
            Processes.SignalTree(process, signal);
        }

        return true;
    }

    public bool IsRunning(string node) => GetProcessId(node) is not null;

    public Task WaitForExitAsync(string node) => GetProcessId(node) is { } process
        ? Wait.UntilAsync(() => GetProcessId(node) != process, RecoveryTimeout, intervalMilliseconds: 10)
        : Task.CompletedTask;

    /// <summary>Adds arguments to the command line of a node's server from its next start on, which simulates a slow machine.</summary>
    public static void SetServerArguments(string node, string arguments) => File.WriteAllText($"{Work}/shims/{node}.arguments", arguments);

    /// <summary>Returns the replies to a pipeline, or null if the node doesn't send them all.</summary>
    public async Task<object?[]?> QueryAllAsync(string node, IReadOnlyCollection<string[]> commands)
    {
        using var connection = await Connection.OpenAsync(GetAddress(node));
        return connection is null ? null : await connection.SendAsync(commands, QueryTimeout * (1 + (commands.Count / 1000)));
    }

    public async Task<object?> QueryAsync(string node, params string[] command) => (await QueryAllAsync(node, [command]))?[0];

    /// <summary>Starts a node if it should run and isn't running.</summary>
    protected abstract Task LaunchAsync(string node);

    protected abstract int? GetProcessId(string node);

    /// <summary>Returns false if the operation has stopped a node, or a fault keeps it down.</summary>
    protected bool ShouldRun(string node) =>
        !_isStopped.GetValueOrDefault(node) && _absences.GetValueOrDefault(node) is not { IsCompleted: false };

    /// <summary>Empties the work directory, and installs the script that stands in for the server, if there is one.</summary>
    protected static async Task PrepareWorkDirectoryAsync(string? script)
    {
        await Processes.RunAsync("sh", "-c", $"rm -rf {Work}/* && mkdir {Work}/shims");
        foreach (var program in script is null ? [] : new[] { "redis-server", "valkey-server" })
        {
            await Processes.RunAsync("install", $"{AppContext.BaseDirectory}Deployments/{script}", $"{Work}/shims/{program}");
        }
    }

    protected void OnLogLine(string node, string line)
    {
        Log.Write(line, node);
        if (Step.FromLogLine(node, line) is { } step)
        {
            LastPromotion = step.Name == Step.Promotion ? Wait.Now : LastPromotion;
            _ = OnStep?.Invoke(step);
        }
    }

    protected void OnExit(string node)
    {
        Log.Write($"{node} has exited");
        _ = OnStep?.Invoke(new(node, null, "exited"));
    }

    /// <summary>Reports a command that has run, and returns true if its reply must be dropped.</summary>
    protected async Task<bool> OnCommandAsync(string caller, string target, string[] command)
    {
        Log.Write($"-> {target}: {string.Join(' ', command.Take(10).Select(word => word[..Math.Min(word.Length, 80)]))}", caller);
        return OnStep is { } callback && await callback(Step.FromCommand(caller, target, command));
    }
}
