using Operations.Deployments;
using Operations.Deployments.Local;
using Operations.Deployments.Published;
using static Operations.Cases.Conditions;

namespace Operations.Cases;

/// <summary>An operation on a topology, such as a restart or a resize. All nodes are started when it ends.</summary>
/// <param name="Name">The name of the operation.</param>
/// <param name="RunAsync">Runs the operation, given the scene and the product under test.</param>
/// <param name="Conditions">The conditions that affect the operation, in addition to none.</param>
internal sealed record Operation(string Name, Func<Scene, Product, Task> RunAsync, params string[] Conditions)
{
    public const string Upgrade = "upgrade";

    /// <summary>The time between two stops, during which the remaining nodes accept more writes.</summary>
    private static readonly TimeSpan StopInterval = TimeSpan.FromSeconds(1);

    public static IReadOnlyList<Operation> All { get; } =
    [
        new("restart-primary", (scene, _) => RestartAsync(scene, scene.Primary), Lag, SlowLoad) { KeepsACopy = true },
        new("restart-replica", (scene, _) => RestartAsync(scene, scene.Shuffle(scene.Replicas).Take(1).ToArray())) { KeepsACopy = true },
        new("restart-sentinel", (scene, _) => RestartAsync(scene, scene.Shuffle(scene.Deployment.Sentinels)[0]))
        {
            AppliesTo = world => world.HasSentinels,
        },
        new("stop-primary", (scene, _) => StopPrimaryAsync(scene), Lag) { KeepsACopy = true },
        new("crash-primary", (scene, _) => Faults.KillAsync(scene, scene.Primary, () => Task.CompletedTask), Lag) { KeepsACopy = true },
        Published("crash-server", NodeFailures.CrashServerAsync, Lag) with { KeepsACopy = true },
        Published("crash-agent", NodeFailures.CrashAgentAsync, Lag) with { KeepsACopy = true },
        Published("freeze-agent", NodeFailures.FreezeAgentAsync),
        Published("hang-agent", NodeFailures.HangAgentAsync),
        Published("damage-aof", NodeFailures.DamageAofAsync) with { AppliesTo = world => world is { IsLocal: false, IsRaft: false } },
        new("fail-over", (scene, _) => FailOverAsync(scene), Lag) { AppliesTo = world => world.IsLocal, KeepsACopy = true },
        new("rolling-update", (scene, _) => UpdateAsync(scene, scene.Nodes), SlowRewrite),
        new("update-replicas-first", (scene, _) => UpdateAsync(scene, [.. scene.Replicas, scene.Primary]), SlowRewrite),
        new(Upgrade, UpgradeAsync) { AppliesTo = world => !world.IsLocal, GetInitialSize = size => size },
        new("down-up", (scene, _) => DownUpAsync(scene), Lag, SlowLoad),
        new("down-up-late-primary", (scene, _) => DownUpWithLatePrimaryAsync(scene)),
        new("down-up-late-replicas", (scene, _) => DownUpWithLateReplicasAsync(scene)),
        new("restart-apphost", (scene, _) => RestartAsync(scene, Step.AppHost), Lag) { AppliesTo = world => world.IsLocal },
        new("erase-primary", (scene, _) => EraseAsync(scene, scene.Primary, [scene.Primary])) { AppliesTo = world => !world.IsLocal },
        new("down-up-erased-primary", (scene, _) => EraseAsync(scene, scene.Primary, scene.Nodes)) { AppliesTo = world => !world.IsLocal },
        Resize("add-replica", size => size, size => size with { Replicas = size.Replicas + 1 }),
        Resize("remove-replica", size => size with { Replicas = size.Replicas + 1 }, size => size),
        Resize("add-shard", size => size, size => size with { Shards = 4 }) with { AppliesTo = world => world.IsCluster },
        Resize("remove-shard", size => size with { Shards = 4 }, size => size) with { AppliesTo = world => world.IsCluster },
        new("add-shard-erase-first", (scene, _) => AddShardAndEraseFirstNodeAsync(scene))
        {
            AppliesTo = world => world is { IsLocal: false, IsCluster: true },
            GetInitialSize = size => size,
        },
        new("replica-to-shard", (scene, _) => TurnReplicaIntoShardAsync(scene))
        {
            AppliesTo = world => world is { IsLocal: false, IsCluster: true },
            GetInitialSize = _ => new(Replicas: 2),
        },
        new("add-replicas-and-update", (scene, _) => AddReplicasAndUpdateAsync(scene), SlowLoad)
        {
            AppliesTo = world => world is { IsLocal: false, IsCluster: false, IsRaft: false },
            GetInitialSize = _ => new(Replicas: 1),
        },
    ];

    public Func<World, bool> AppliesTo { get; init; } = _ => true;

    /// <summary>Gets a value indicating whether a running node has the data at all times, which a topology without an AOF needs.</summary>
    public bool KeepsACopy { get; init; }

    /// <summary>Gets the function that maps the default size to the size that the operation starts from, or null for any size.</summary>
    public Func<Size, Size>? GetInitialSize { get; init; }

    /// <summary>Returns the operation with the given name.</summary>
    /// <exception cref="FormatException">There's no such operation.</exception>
    public static Operation Find(string name) =>
        All.FirstOrDefault(operation => operation.Name == name) ?? throw new FormatException($"'{name}' isn't an operation.");

    private static Operation Published(string name, Func<Scene, Task> run, params string[] conditions) =>
        new(name, (scene, _) => run(scene), conditions) { AppliesTo = world => !world.IsLocal };

    private static Operation Resize(string name, Func<Size, Size> from, Func<Size, Size> to) =>
        new(name, (scene, _) => scene.Deployment.ResizeAsync(to(scene.Deployment.World.DefaultSize))) { GetInitialSize = from };

    /// <summary>Stops nodes at the same time, and removes their containers if they have any.</summary>
    private static Task DownAsync(Scene scene, params string[] nodes) =>
        scene.Deployment is PublishedDeployment published ? published.DownAsync(nodes) : scene.Deployment.StopAsync(nodes);

    private static Task UpAsync(Scene scene, params IEnumerable<string> nodes) =>
        Task.WhenAll(scene.Shuffle(nodes).Select(scene.Deployment.StartAsync));

    private static async Task RestartAsync(Scene scene, params string[] nodes)
    {
        await scene.Deployment.StopAsync(nodes);
        await UpAsync(scene, nodes);
    }

    private static async Task StopPrimaryAsync(Scene scene)
    {
        await DownAsync(scene, scene.Primary);
        await scene.AllowFailoverAsync();
        await UpAsync(scene, scene.Primary);
    }

    private static Task FailOverAsync(Scene scene) => scene.Deployment.World.IsCluster && scene.Replicas is [var replica, ..]
        ? ((LocalDeployment)scene.Deployment).ChangeAsync("fail-over-to-this", replica)
        : ((LocalDeployment)scene.Deployment).ChangeAsync("fail-over");

    /// <summary>Recreates one node at a time, and waits for its health check.</summary>
    private static async Task UpdateAsync(Scene scene, string[] nodes)
    {
        foreach (var node in nodes)
        {
            await DownAsync(scene, node);
            await UpAsync(scene, node);
            await Wait.UntilNoErrorAsync(() => scene.Deployment.CheckHealthAsync(node), Deployment.RecoveryTimeout);
        }
    }

    /// <summary>Recreates all nodes together, because nodes from before version 0.8 can't work with later ones.</summary>
    private static async Task UpgradeAsync(Scene scene, Product product)
    {
        await ((PublishedDeployment)scene.Deployment).PublishAsync(product, scene.Deployment.Size!);
        await DownUpAsync(scene);
    }

    private static async Task DownUpAsync(Scene scene)
    {
        await DownAsync(scene, scene.Nodes);
        await UpAsync(scene, scene.Nodes);
    }

    /// <summary>The replicas stop first, and start long before the primary. In the meantime, another node takes its address.</summary>
    private static async Task DownUpWithLatePrimaryAsync(Scene scene)
    {
        var primaries = await scene.Deployment.FindPrimariesAsync();
        await DownInOrderAsync(scene, [.. scene.Deployment.Servers.Except(primaries)], primaries);
        var others = scene.Shuffle(scene.Nodes.Except([scene.Primary]));
        var usurper = others.Intersect(primaries).Concat(others.Except(scene.Replicas)).FirstOrDefault(others[0]);
        (scene.Deployment as PublishedDeployment)?.ReuseAddress(usurper, scene.Primary);
        await UpAsync(scene, others.Except([usurper]));
        await Wait.ForAsync(Scene.Lateness / 2);
        await UpAsync(scene, usurper);
        await Wait.ForAsync(Scene.Lateness);
        await UpAsync(scene, scene.Primary);
    }

    /// <summary>The primary stops first, and starts long before the replica that replaced it.</summary>
    private static async Task DownUpWithLateReplicasAsync(Scene scene)
    {
        await DownInOrderAsync(scene, [scene.Primary], scene.Replicas);
        await UpAsync(scene, scene.Nodes.Except(scene.Replicas));
        await Wait.ForAsync(Scene.Lateness);
        await UpAsync(scene, scene.Replicas);
    }

    private static async Task DownInOrderAsync(Scene scene, string[] first, string[] second)
    {
        await DownAsync(scene, first);
        await Wait.ForAsync(StopInterval);
        await DownAsync(scene, second);
        await DownAsync(scene, scene.Nodes);
    }

    /// <summary>Replaces a node's disk while the given nodes are down. Its replicas have every write.</summary>
    private static async Task EraseAsync(Scene scene, string erased, string[] stopped)
    {
        await scene.Testbed.ReplicateAllAsync();
        if (stopped.Length == 1)
        {
            await Faults.KillAsync(scene, erased, () => PublishedDeployment.EraseAsync(erased));
        }
        else
        {
            await DownAsync(scene, stopped);
            await PublishedDeployment.EraseAsync(erased);
            await UpAsync(scene, stopped);
        }

        Array.ForEach(scene.Testbed.Writers, writer => writer.Start());
    }

    /// <summary>Replaces the disk of the node that coordinates a resize, after the first slot has moved.</summary>
    private static async Task AddShardAndEraseFirstNodeAsync(Scene scene)
    {
        const int Shards = 4;
        var (deployment, first) = (scene.Deployment, scene.Deployment.Servers[0]);
        await scene.Testbed.ReplicateAllAsync();
        var resize = deployment.ResizeAsync(deployment.World.DefaultSize with { Shards = Shards });
        await Wait.UntilAsync(
            async () => resize.IsCompleted || (await deployment.CountSlotsAsync(first)).Length == Shards, Deployment.RecoveryTimeout, 10);
        await DownAsync(scene, first);
        await PublishedDeployment.EraseAsync(first);
        await UpAsync(scene, first);
        await resize;
        Array.ForEach(scene.Testbed.Writers, writer => writer.Start());
        await Wait.UntilNoErrorAsync(
            async () => await deployment.CountSlotsAsync(first) is var counts && counts.Length == Shards && counts.Distinct().Count() == 1
                ? null
                : $"the shards have {string.Join(", ", counts)} slots",
            Deployment.RecoveryTimeout);
    }

    /// <summary>Adds a shard without adding nodes. The restart shows whether the former replica's files still have its keys.</summary>
    private static async Task TurnReplicaIntoShardAsync(Scene scene)
    {
        await scene.Deployment.ResizeAsync(new(Replicas: 1, Shards: 4));
        await DownUpAsync(scene with { Nodes = scene.Deployment.Nodes });
    }

    /// <summary>One <c>docker compose up</c> adds two replicas and recreates all containers, as a new image tag would.</summary>
    private static async Task AddReplicasAndUpdateAsync(Scene scene)
    {
        await DownAsync(scene, scene.Nodes);
        await scene.Deployment.ResizeAsync(new(Replicas: 3));
    }
}
