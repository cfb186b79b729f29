using Operations.Deployments;

namespace Operations.Cases;

/// <summary>The roles that the nodes have when an operation begins. In a cluster, the operation concerns one shard.</summary>
internal sealed record Scene(Testbed Testbed, Random Random, string Primary, string[] Replicas, string[] Nodes)
{
    /// <summary>The time for which a node stays away if it isn't replaced. It's longer than an automatic failover takes.</summary>
    private static readonly TimeSpan Absence = TimeSpan.FromSeconds(6);

    /// <summary>The time that clients get to write to a new primary before the old one returns.</summary>
    private static readonly TimeSpan TimeAfterFailover = TimeSpan.FromSeconds(2);

    /// <summary>The delay of a late node. It's longer than any grace period that a node would reasonably wait for its peers.</summary>
    public static readonly TimeSpan Lateness = TimeSpan.FromSeconds(14);

    public Deployment Deployment => Testbed.Deployment;

    public static async Task<Scene> CreateAsync(Testbed testbed, Random random)
    {
        var deployment = testbed.Deployment;
        string[] primaries = [];
        await Wait.UntilNoErrorAsync(
            async () => (primaries = await deployment.FindPrimariesAsync()).Length > 0 ? null : "there's no primary",
            Deployment.RecoveryTimeout);
        var primary = primaries[random.Next(primaries.Length)];
        return new(testbed, random, primary, await deployment.FindReplicasAsync(primary), deployment.Nodes);
    }

    public string GetRole(string node) =>
        node == Step.AppHost ? node
        : node == Primary ? "primary"
        : Replicas.Contains(node) ? "replica"
        : Deployment.IsSentinel(node) ? "sentinel"
        : Nodes.Contains(node) ? "other" : "new";

    public string[] Shuffle(IEnumerable<string> nodes) => [.. nodes.OrderBy(_ => Random.Next())];

    /// <summary>Waits long enough for the topology to replace a node that is away.</summary>
    public async Task AllowFailoverAsync()
    {
        var start = Wait.Now;
        await Wait.UntilAsync(() => Deployment.LastPromotion > start, Deployment.World.HasAutomaticFailover ? Absence : TimeAfterFailover);
        await Wait.ForAsync(TimeAfterFailover);
    }
}
