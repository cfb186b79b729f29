using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using TestServers;

namespace Operations.Deployments.Published;

/// <summary>One run of a service, in its own network, mount and PID namespaces.</summary>
internal sealed class Container
{
    /// <summary>The time that a container gets to set up its namespaces and signal handlers.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10);

    private static int _links;

    private readonly Service _service;
    private readonly string[] _environment;
    private readonly Process _process;
    private int? _firstProcess;

    /// <summary>Starts a container.</summary>
    /// <param name="node">The name of the service.</param>
    /// <param name="service">The definition of the service.</param>
    /// <param name="address">The container's IP address.</param>
    /// <param name="image">The stand-in for the image.</param>
    /// <param name="isRelayed">Whether the agent's connections to servers are redirected to their relays.</param>
    /// <param name="onLine">Receives the container's output.</param>
    public Container(string node, Service service, IPAddress address, Image image, bool isRelayed, Action<string> onLine)
    {
        (_service, Number) = (service, address.GetAddressBytes()[^1]);
        Address = new(address, Deployment.IsSentinel(node) ? Network.SentinelPort : Network.ServerPort);
        _environment = ["env", "-i", "-C", "/data", .. image.Variables, .. service.Environment.Select(pair => $"{pair.Key}={pair.Value}")];
        var prefixLength = address.AddressFamily == AddressFamily.InterNetwork ? 24 : 64;
        var link = $"veth{Interlocked.Increment(ref _links)}";
        var volumes = service.Volumes.Select(volume => volume.Split(':'))
            .Select(parts => $"{(parts[0].StartsWith('.') ? $"{service.Directory}/{parts[0]}" : CreateVolume(parts[0]))}:{parts[1]}");
        _process = Processes.Start(
            [
                "unshare", "--net", "--mount", "--pid", "--fork", "sh", $"{AppContext.BaseDirectory}Deployments/Published/container.sh",
                GetRoot(node), link, $"02:42:0a:63:00:{Number:x2}", $"{address}/{prefixLength}", service.User, $"{CommandRelay.Group}",
                isRelayed ? Network.GetRedirections(Number) : "",
                .. image.Mounts, .. volumes, "--", .. _environment, .. service.Entrypoint,
            ],
            onLine);
        Exited = CleanUpAsync(link);
    }

    public int Number { get; }

    public IPEndPoint Address { get; }

    public Task Exited { get; }

    /// <summary>Gets a value indicating whether the suite has stopped this container, which suspends its restart policy.</summary>
    public bool IsEnding { get; private set; }

    /// <summary>Gets the ID of the container's first process, or null if there's none.</summary>
    public int? ProcessId =>
        _process.HasExited ? null : _firstProcess ??= Processes.GetChildren(_process.Id) is [var first, ..] ? first : null;

    /// <summary>Gets the ID of the agent's process, which is a child of the entry point, or null if it isn't running.</summary>
    public int? AgentId => Find(ProcessId is { } first ? Processes.GetChildren(first) : [], "dotnet");

    /// <summary>Gets the ID of the server's process, or null if it isn't running.</summary>
    public int? ServerId => Find(ProcessId is { } first ? Processes.GetTree(first) : [], "redis-server", "valkey-server", "RaftNode");

    public static string GetRoot(string node) => $"{Deployment.Work}/roots/{node}";

    public static string GetVolume(string name) => $"{Deployment.Work}/volumes/{name}";

    /// <summary>Waits until the entry point handles SIGTERM. Until then, the first process of a namespace ignores that signal.</summary>
    public Task WaitForStartAsync() => Wait.UntilAsync(
        () => _process.HasExited || (ProcessId is { } first && Processes.ReadProcFile(first, "status").Split('\n').Any(HandlesTermination)),
        StartTimeout,
        intervalMilliseconds: 10);

    /// <summary>Stops the container as Docker does: with SIGTERM, and with SIGKILL after the grace period.</summary>
    public async Task StopAsync()
    {
        IsEnding = true;
        await WaitForStartAsync();
        Signal(Signals.Terminate);
        if (!await Wait.UntilAsync(() => Exited.IsCompleted, TimeSpan.FromSeconds(int.Parse(_service.StopGracePeriod.TrimEnd('s'))), 10))
        {
            Log.Write("the grace period has expired");
            await KillAsync();
        }
    }

    public async Task KillAsync()
    {
        IsEnding = true;
        await Wait.UntilAsync(() => _process.HasExited || ProcessId is not null, StartTimeout, intervalMilliseconds: 10);
        Signal(Signals.Kill);
        await Exited;
    }

    /// <summary>Runs a command as <c>docker compose exec</c> does.</summary>
    public Task<(bool Succeeded, string Output)> ExecuteAsync(string[] command) => Processes.TryRunAsync(
    [
        "nsenter", $"--target={ProcessId}", "--net", "--mount", "--pid", "--root", $"--setuid={_service.User}", $"--setgid={_service.User}",
        .. _environment, "timeout", "20", .. command,
    ]);

    private static int? Find(int[] processes, params string[] names) =>
        processes.Cast<int?>().FirstOrDefault(process => names.Contains(Processes.ReadProcFile(process!.Value, "comm").TrimEnd()));

    private static bool HandlesTermination(string status) =>
        status.Split('\t') is ["SigCgt:", var mask] && (Convert.ToUInt64(mask, 16) & (1UL << (Signals.Terminate - 1))) != 0;

    private static string CreateVolume(string name)
    {
        var path = Directory.CreateDirectory(GetVolume(name)).FullName;
        if (OperatingSystem.IsLinux())
        {
            File.SetUnixFileMode(path, (UnixFileMode)Convert.ToInt32("777", 8));
        }

        return path;
    }

    private void Signal(int signal)
    {
        if (ProcessId is { } first)
        {
            Processes.Signal(first, signal);
        }
    }

    private async Task CleanUpAsync(string link)
    {
        await _process.WaitForExitAsync();

        // Sockets with unsent data keep the namespace and its address alive.
        await Processes.TryRunAsync("ip", "link", "delete", link);
    }
}
