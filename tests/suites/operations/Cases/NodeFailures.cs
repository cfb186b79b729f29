using Operations.Deployments;
using Operations.Deployments.Published;
using TestServers;

namespace Operations.Cases;

/// <summary>Breaks one part of a published node: its server, its agent, or its files.</summary>
internal static class NodeFailures
{
    /// <summary>The time within which the health check of a node with a frozen agent must fail.</summary>
    private static readonly TimeSpan DetectionTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The time between two health checks. A failing one starts a .NET process.</summary>
    private const int CheckIntervalMilliseconds = 1000;

    public static Task CrashServerAsync(Scene scene) => Faults.KillProcessAsync(scene, scene.Primary, container => container.ServerId);

    /// <summary>Kills the primary's agent. The server must not outlive it.</summary>
    public static async Task CrashAgentAsync(Scene scene)
    {
        var container = GetContainer(scene, scene.Primary);
        await Faults.KillProcessAsync(scene, scene.Primary, container => container.AgentId);
        await Wait.UntilNoErrorAsync(
            () => Task.FromResult(container is { Exited.IsCompleted: false } ? $"{scene.Primary} still runs without its agent" : null),
            Deployment.RecoveryTimeout);
    }

    /// <summary>Freezes the primary's agent for longer than a failover takes. Its server keeps running, so no loss is excused.</summary>
    public static async Task FreezeAgentAsync(Scene scene)
    {
        if (await FreezeUntilUnhealthyAsync(scene, scene.Primary) is { } agent)
        {
            await scene.AllowFailoverAsync();
            Log.Write($"resuming the agent of {scene.Primary}");
            Processes.Signal(agent, Signals.Continue);
        }
    }

    /// <summary>Freezes a replica's agent for good. The health checks must then end the container.</summary>
    public static async Task HangAgentAsync(Scene scene)
    {
        if (scene.Replicas is [var node, ..] && await FreezeUntilUnhealthyAsync(scene, node) is { } agent)
        {
            await Wait.UntilNoErrorAsync(
                async () =>
                {
                    await scene.Deployment.CheckHealthAsync(node);
                    return IsFrozen(agent) ? $"{node} still runs with a frozen agent" : null;
                },
                Deployment.RecoveryTimeout,
                CheckIntervalMilliseconds);
        }
    }

    /// <summary>Overwrites the start of a stopped replica's append-only files, so that its server can't load them.</summary>
    public static async Task DamageAofAsync(Scene scene)
    {
        await scene.Testbed.SettleAsync();
        foreach (var node in (await scene.Deployment.FindReplicasAsync(scene.Primary)).Take(1))
        {
            await scene.Deployment.StopAsync(node);
            Log.Write($"damaging the AOF of {node}");
            foreach (var path in Directory.GetFiles($"{Container.GetVolume(node)}/appendonlydir", "*.aof"))
            {
                using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write);
                await RandomAccess.WriteAsync(file, "damaged\r\n"u8.ToArray(), 0);
            }

            await scene.Deployment.StartAsync(node);
        }
    }

    private static Container? GetContainer(Scene scene, string node) => ((PublishedDeployment)scene.Deployment).GetContainer(node);

    /// <summary>Returns the ID of the frozen agent, or null if an earlier fault has already stopped the node.</summary>
    private static async Task<int?> FreezeUntilUnhealthyAsync(Scene scene, string node)
    {
        if (GetContainer(scene, node)?.AgentId is not { } agent)
        {
            return scene.Deployment.IsRunning(node) && await scene.Deployment.CheckHealthAsync(node) is null
                ? throw new InvalidOperationException($"The suite can't find the agent of {node}.")
                : null;
        }

        Log.Write($"freezing the agent of {node}");
        Processes.Signal(agent, Signals.Stop);

        // A fault can kill or resume the agent in the meantime.
        await Wait.UntilNoErrorAsync(
            async () => await scene.Deployment.CheckHealthAsync(node) is null && IsFrozen(agent)
                ? $"{node} passes its health check although its agent is frozen"
                : null,
            DetectionTimeout,
            CheckIntervalMilliseconds);
        return agent;
    }

    private static bool IsFrozen(int process) => Processes.ReadProcFile(process, "status").Contains("State:\tT", StringComparison.Ordinal);
}
