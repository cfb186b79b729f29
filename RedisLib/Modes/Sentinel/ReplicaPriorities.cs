using RedisLib.Administration;
using RedisLib.Administration.Replication;

namespace RedisLib.Modes.Sentinel;

/// <summary>Makes the sentinels prefer the successor in a planned failover, by ranking the other replicas behind it.</summary>
/// <remarks>
/// If the caller exits before the sentinels learn of the promotion, they eventually start their own failover. They must then select the
/// node that is already the master. The other replicas stay eligible, so a priority that is left behind is harmless.
/// </remarks>
internal static class ReplicaPriorities
{
    /// <summary>The amount that is added to a priority. The lowest nonzero priority wins.</summary>
    private const int Penalty = 1_000_000_000;

    /// <summary>The highest priority that gets the penalty. The limit lets a leftover penalty be recognized.</summary>
    private const int MaxPriority = 1_000_000;

    private const string Setting = "replica-priority";

    public static bool HasPenalty(long priority) => priority is > Penalty and <= Penalty + MaxPriority;

    /// <summary>Chooses the requested replica or, as a sentinel would, the most up-to-date one of the best priority.</summary>
    /// <exception cref="RedisAdministrationException">No replica is eligible, or the requested replica can't be promoted.</exception>
    public static RedisEndpoint Choose(
        IReadOnlyList<DataNodeReport> roles, IReadOnlyDictionary<RedisEndpoint, long> priorities, RedisEndpoint? requested)
    {
        var best = roles.Where(report => report.IsInSync).Select(report => priorities.GetValueOrDefault(report.Endpoint))
            .Where(priority => priority > 0).DefaultIfEmpty(-1).Min();
        return ReplicaSelection.Choose(roles, requested, priorities.Where(one => one.Value != best).Select(one => one.Key).ToHashSet());
    }

    /// <summary>Adds the penalty to every replica except the successor, and returns the replicas that were changed.</summary>
    /// <exception cref="RedisAdministrationException">A replica rejected the setting or didn't respond.</exception>
    public static async Task<IReadOnlyList<RedisEndpoint>> PreferAsync(
        AdministeredNodes nodes, IReadOnlyDictionary<RedisEndpoint, long> priorities, RedisEndpoint successor)
    {
        var others = priorities.Where(one => one.Key != successor && one.Value is > 0 and <= MaxPriority).ToList();
        foreach (var (replica, priority) in others)
        {
            await nodes.RunAsync(replica, RedisCommand.Create("CONFIG", "SET", Setting, priority + Penalty), CancellationToken.None)
                .ConfigureAwait(false);
        }

        return [.. others.Select(one => one.Key)];
    }

    /// <summary>Removes the penalty from every node that responds. A failure is logged, and formation tries again.</summary>
    public static Task RestoreAsync(AdministeredNodes nodes) => Task.WhenAll(nodes.DataNodes.Select(async node =>
    {
        try
        {
            if (await nodes.TryGetSettingAsync(node, Setting).ConfigureAwait(false) is { } priority && HasPenalty(priority))
            {
                await nodes.RunAsync(node, RedisCommand.Create("CONFIG", "SET", Setting, priority - Penalty), CancellationToken.None)
                    .ConfigureAwait(false);
                await nodes.SaveConfigurationAsync(node, CancellationToken.None).ConfigureAwait(false);
            }
        }
        catch (RedisAdministrationException failure)
        {
            nodes.Logger.PriorityNotRestored(node, failure.Message);
        }
    }));
}
