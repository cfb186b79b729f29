using Operations.Clients;
using Operations.Deployments;
using Operations.Deployments.Published;
using TestServers;

namespace Operations.Cases;

/// <summary>Kills and pauses nodes, and records which writes Redis itself may lose as a result.</summary>
internal static class Faults
{
    /// <summary>Closes the connection instead of delivering the step's reply.</summary>
    public const string Drop = "drop";

    /// <summary>Kills the participant, which starts again at once.</summary>
    public const string Bounce = "bounce";

    /// <summary>Kills the participant, which starts again after the topology has had time to replace it.</summary>
    public const string Kill = "kill";

    /// <summary>Kills the participant. The other servers stop later, and it starts long before them.</summary>
    public const string Strand = "strand";

    /// <summary>Kills only the server of a published node. Its agent starts it again.</summary>
    public const string Crash = "crash";

    /// <summary>Pauses the participant until the topology has had time to replace it.</summary>
    public const string Pause = "pause";

    /// <summary>The time after a pause within which a promotion still counts as the paused primary's replacement.</summary>
    private static readonly TimeSpan ElectionTime = TimeSpan.FromSeconds(3);

    /// <summary>Starts a fault, and returns a task that completes when the fault has ended.</summary>
    public static async Task<Task> StartAsync(string action, Scene scene, string node)
    {
        var isPrimary = action != Drop && await CanLoseWritesAsync(scene, node);
        return action switch
        {
            Drop => Task.CompletedTask,
            Bounce => KillAsync(scene, node, isPrimary, () => Task.CompletedTask),
            Kill => KillAsync(scene, node, isPrimary, scene.AllowFailoverAsync),
            Strand => StrandAsync(scene, node, isPrimary),
            Crash => KillProcessAsync(scene, node, isPrimary, container => container.ServerId),
            Pause => PauseAsync(scene, node, isPrimary),
            _ => throw new FormatException($"'{action}' isn't a fault."),
        };
    }

    /// <summary>Kills a node, and starts it again after an action.</summary>
    public static async Task KillAsync(Scene scene, string node, Func<Task> whileDown) =>
        await KillAsync(scene, node, await CanLoseWritesAsync(scene, node), whileDown);

    /// <summary>Kills one process of a published node.</summary>
    public static async Task KillProcessAsync(Scene scene, string node, Func<Container, int?> select) =>
        await KillProcessAsync(scene, node, await CanLoseWritesAsync(scene, node), select);

    // A Raft leader acknowledges only replicated writes, so no loss is allowed.
    private static async Task<bool> CanLoseWritesAsync(Scene scene, string node) =>
        !scene.Deployment.World.IsRaft && scene.Deployment.Servers.Contains(node) && await scene.Deployment.IsPrimaryAsync(node);

    private static Task KillAsync(Scene scene, string node, bool isPrimary, Func<Task> whileDown) =>
        scene.Deployment.KeepDownAsync(node, async () =>
        {
            var exit = scene.Deployment.WaitForExitAsync(node);
            if (scene.Deployment.Signal(node, Signals.Kill) && isPrimary)
            {
                await scene.Testbed.Ledger.ExcuseUnreplicatedAsync(node);
            }

            await exit;
            await whileDown();
        });

    private static async Task KillProcessAsync(Scene scene, string node, bool isPrimary, Func<Container, int?> select)
    {
        if (((PublishedDeployment)scene.Deployment).GetContainer(node) is { } container && select(container) is { } process)
        {
            Log.Write($"killing {Processes.ReadProcFile(process, "comm").TrimEnd()} in {node}");
            Processes.Signal(process, Signals.Kill);
            await (isPrimary ? scene.Testbed.Ledger.ExcuseUnreplicatedAsync(node) : Task.CompletedTask);
        }
    }

    private static async Task StrandAsync(Scene scene, string node, bool isPrimary)
    {
        var deployment = scene.Deployment;
        var others = new List<Task>();
        await KillAsync(scene, node, isPrimary, async () =>
        {
            await scene.AllowFailoverAsync();
            var stops = new List<Task>();
            foreach (var other in deployment.Servers.Except([node]))
            {
                others.Add(deployment.KeepDownAsync(other, async () =>
                {
                    stops.Add(deployment.TerminateAsync(other));
                    await stops[^1];
                    await Wait.ForAsync(Scene.Lateness);
                }));
            }

            await Task.WhenAll(stops);
        });
        await Task.WhenAll(others);
    }

    private static async Task PauseAsync(Scene scene, string node, bool isPrimary)
    {
        var (deployment, ledger, start) = (scene.Deployment, scene.Testbed.Ledger, Wait.Now);
        var (end, isReplaced) = (TimeSpan.MaxValue, false);
        if (deployment.Signal(node, Signals.Stop) && isPrimary)
        {
            // A primary that was replaced while it was paused accepts writes until it learns of that, and none of them is replicated.
            ledger.Add(new Excuse(node, start, write => isReplaced && write.Time > start && write.Time < end));
            await ledger.ExcuseUnreplicatedAsync(node);
        }

        await scene.AllowFailoverAsync();
        deployment.Signal(node, Signals.Continue);
        isReplaced = isPrimary && deployment.World.HasAutomaticFailover
            && await Wait.UntilAsync(() => deployment.LastPromotion > start, ElectionTime);
        if (isReplaced)
        {
            await Wait.UntilAsync(async () => !await deployment.IsPrimaryAsync(node), Scene.Lateness * 2);
            end = Wait.Now + ElectionTime;
        }
    }
}
