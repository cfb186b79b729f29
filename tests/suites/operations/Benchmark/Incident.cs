using System.Net;
using System.Net.Sockets;
using Operations.Cases;
using Operations.Deployments;
using Operations.Deployments.Published;
using TestServers;

namespace Operations.Benchmark;

/// <summary>An event that the benchmark causes while the clients write to the scene's primary.</summary>
/// <param name="Name">The name of the event.</param>
/// <param name="Topologies">The topologies in which it's measured.</param>
/// <param name="RunAsync">Causes the event, or is null to measure an idle topology.</param>
internal sealed record Incident(string Name, string[] Topologies, Func<Scene, Task>? RunAsync)
{
    /// <summary>The size of a disk that the benchmark fills, in megabytes.</summary>
    private const int SmallDisk = 16;

    /// <summary>The time between two failures, in which the topology detects the first one.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(8);

    /// <summary>The time after which the connections that were used only to form the topology count as idle.</summary>
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan FullDiskTime = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan NetworkFailureTime = TimeSpan.FromSeconds(30);
    private static readonly string[] Automatic = ["sentinel", "cluster"];
    private static readonly string[] Any = [.. Automatic, "master-replica"];

    public static IReadOnlyList<Incident> All { get; } =
    [
        new("idle", Any, null),
        new("idle-24-nodes", ["cluster"], null) { Size = new(Replicas: 1, Shards: 12) },
        new("server-killed", Any, NodeFailures.CrashServerAsync),
        new("container-killed-and-restarted", Any, KillAndRestartAsync),
        new("container-killed", Automatic, scene => Of(scene).KillAsync(scene.Primary)),
        new("container-killed-later", Automatic, KillAfterQuietTimeAsync),
        new("primary-machine-gone", Automatic, scene => RemoveMachineAsync(scene, scene.Primary)),
        new("replica-machine-gone-then-crash", Any, scene => WithoutReplicaAsync(scene, KillAndRestartAsync)),
        new("replica-machine-gone-then-restart", Automatic, scene => WithoutReplicaAsync(scene, RestartPrimaryAsync)),
        new("only-replica-gone-then-restart", ["sentinel"], scene => WithoutReplicaAsync(scene, RestartPrimaryAsync)) { Size = new(1) },
        new("replica-restarting-then-killed", ["sentinel"], KillDuringReplicaRestartAsync),
        new("all-restart-without-replica", Automatic, scene => RestartAllExceptAsync(scene, scene.Replicas[0])),
        new("all-restart-without-primary", Automatic, scene => RestartAllExceptAsync(scene, scene.Primary)),
        new("primary-disk-full", Automatic, scene => FillDisksAsync(scene, scene.Primary)) { DiskMegabytes = SmallDisk },
        new("all-disks-full", ["sentinel"], scene => FillDisksAsync(scene, scene.Deployment.Servers)) { DiskMegabytes = SmallDisk },
        new("lookups-fail-then-gone", Automatic, RemovePrimaryWithoutDnsAsync),
        new("lookups-time-out-then-gone", Automatic, RemovePrimaryWithSilentDnsAsync),
        new("gone-right-after-sync", Automatic, scene => RemoveAfterSyncAsync(scene, TimeSpan.FromSeconds(0.1))) { Size = new(1) },
        new("gone-3s-after-sync", Automatic, scene => RemoveAfterSyncAsync(scene, TimeSpan.FromSeconds(3))) { Size = new(1) },
        new("partition", Automatic, PartitionAsync),
    ];

    /// <summary>Gets the size of the topology, or null for the default.</summary>
    public Size? Size { get; init; }

    public int? DiskMegabytes { get; init; }

    private static PublishedDeployment Of(Scene scene) => (PublishedDeployment)scene.Deployment;

    private static Task KillAndRestartAsync(Scene scene)
    {
        var exit = scene.Deployment.WaitForExitAsync(scene.Primary);
        scene.Deployment.Signal(scene.Primary, Signals.Kill);
        return exit;
    }

    private static async Task KillAfterQuietTimeAsync(Scene scene)
    {
        await Wait.ForAsync(QuietTime);
        await Of(scene).KillAsync(scene.Primary);
    }

    private static Task RestartPrimaryAsync(Scene scene) => RestartAsync(scene, scene.Primary);

    private static async Task RestartAsync(Scene scene, string node)
    {
        await scene.Deployment.StopAsync(node);
        await scene.Deployment.StartAsync(node);
    }

    /// <summary>Makes a server and one sentinel disappear without closing their connections.</summary>
    private static Task RemoveMachineAsync(Scene scene, string server) =>
        Task.WhenAll(scene.Deployment.Sentinels.TakeLast(1).Append(server).Select(async node =>
        {
            await scene.Deployment.RunInNetworkAsync(node, "ip", "link", "set", "eth0", "down");
            await Of(scene).KillAsync(node);
        }));

    private static async Task WithoutReplicaAsync(Scene scene, Func<Scene, Task> next)
    {
        await RemoveMachineAsync(scene, scene.Replicas[0]);
        await Wait.ForAsync(Interval);
        await next(scene);
    }

    private static async Task KillDuringReplicaRestartAsync(Scene scene)
    {
        await RestartAsync(scene, scene.Replicas[0]);
        await Of(scene).KillAsync(scene.Primary);
    }

    private static async Task RestartAllExceptAsync(Scene scene, string server)
    {
        await scene.Deployment.StopAsync(scene.Nodes);
        await Task.WhenAll(scene.Nodes.Except([server, .. scene.Deployment.Sentinels.TakeLast(1)]).Select(scene.Deployment.StartAsync));
    }

    /// <summary>Fills disks, restarts the primary, and then frees the space.</summary>
    private static async Task FillDisksAsync(Scene scene, params string[] nodes)
    {
        string[] files = [.. nodes.Select(node => $"{Container.GetVolume(node)}/filler")];
        var end = Wait.ForAsync(FullDiskTime);
        await Task.WhenAll(files.Select(file => Processes.TryRunAsync("dd", "if=/dev/zero", $"of={file}", "bs=4k")));
        await Wait.ForAsync(Interval);
        var restart = RestartPrimaryAsync(scene);
        await end;
        Array.ForEach(files, File.Delete);
        await restart;
    }

    private static async Task RemovePrimaryWithoutDnsAsync(Scene scene)
    {
        var end = Wait.ForAsync(NetworkFailureTime);
        Of(scene).SetNameResolution(isWorking: false);
        await Wait.ForAsync(Interval / 2);
        await RemoveMachineAsync(scene, scene.Primary);
        await end;
        Of(scene).SetNameResolution(isWorking: true);
    }

    private static async Task RemovePrimaryWithSilentDnsAsync(Scene scene)
    {
        if (File.ResolveLinkTarget("/etc/resolv.conf", returnFinalTarget: false) is not null)
        {
            throw new InvalidOperationException("The benchmark can't replace the name server, because /etc/resolv.conf is a link.");
        }

        using var nameServer = new UdpClient(new IPEndPoint(IPAddress.Parse(Network.Gateway), 53));
        await File.WriteAllTextAsync("/run/nsswitch.conf", "hosts: files dns\n");
        await RemovePrimaryWithoutDnsAsync(scene);
        await File.WriteAllTextAsync("/run/nsswitch.conf", "hosts: files\n");
    }

    private static async Task RemoveAfterSyncAsync(Scene scene, TimeSpan delay)
    {
        var replica = scene.Replicas[0];
        await RestartAsync(scene, replica);
        await Wait.UntilNoErrorAsync(
            async () => (await scene.Deployment.ReadInfoAsync(replica, "replication")).GetValueOrDefault("master_link_status") == "up"
                ? null
                : $"{replica} isn't replicating",
            Deployment.RecoveryTimeout,
            intervalMilliseconds: 20);
        await Wait.ForAsync(delay);
        await RemoveMachineAsync(scene, scene.Primary);
    }

    /// <summary>Cuts the primary off from the other nodes, but not from the clients, and then waits until it has been demoted.</summary>
    private static async Task PartitionAsync(Scene scene)
    {
        var (deployment, primary) = (scene.Deployment, scene.Primary);
        await deployment.RunInNetworkAsync(primary, "iptables", "-A", "OUTPUT", "-o", "eth0", "!", "-d", Network.Gateway, "-j", "DROP");
        await deployment.RunInNetworkAsync(primary, "iptables", "-A", "INPUT", "-i", "eth0", "!", "-s", Network.Gateway, "-j", "DROP");
        await Wait.ForAsync(NetworkFailureTime);
        await deployment.RunInNetworkAsync(primary, "iptables", "-F");
        await Wait.UntilNoErrorAsync(
            async () => await deployment.IsPrimaryAsync(primary) ? $"{primary} is still a primary" : null, Deployment.RecoveryTimeout);
    }
}
