using NodeAgent.Core.Messages;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control.Agents;

/// <summary>Passes an operator's requests to the agents, and waits until the nodes have their new roles.</summary>
/// <remarks>Each method throws <see cref="RedisAdministrationException"/> if the request is rejected or fails.</remarks>
internal sealed class AgentFailover(
    TopologyPlan plan, AgentClient client, AgentMonitor monitor, TopologyObserver observer, TimeProvider time)
{
    /// <summary>How long to wait for the other nodes after a promotion. One that needs a full synchronization can take longer.</summary>
    private static readonly TimeSpan FollowTimeout = TimeSpan.FromSeconds(10);

    /// <summary>How long to wait for a demoted node, which copies all data.</summary>
    private static readonly TimeSpan SynchronizationTimeout = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);

    public required Func<string, RedisEndpoint> GetEndpoint { get; init; }

    public required Func<RedisEndpoint, string> GetName { get; init; }

    /// <summary>Gets a function that returns whether the orchestrator reports that a node has exited.</summary>
    public required Func<string, bool> HasExited { get; init; }

    /// <summary>Gets a function that returns whether an injected fault separates two nodes.</summary>
    public required Func<string, string, bool> IsCut { get; init; }

    private bool IsSharded => plan.Shape.Masters > 1;

    /// <summary>Returns whether a node is a primary that has a running replica to hand over to.</summary>
    public bool CanHandOver(TopologyDescription observed, string node) => observed.Masters.Contains(GetEndpoint(node))
        && observed.Nodes.Any(replica => replica.Role == NodeRole.Replica && replica.MasterEndpoint == GetEndpoint(node)
            && monitor[GetName(replica.Endpoint)] is { IsStopping: false, Copy: null or { IsLinked: true, Priority: > 0 } });

    /// <summary>Performs a planned failover if the primary is running, or promotes a replica if the primary has exited.</summary>
    /// <param name="node">The replica to promote, or null to let the agents choose. A named replica is promoted even if it's stale.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    public async Task<FailoverResult> FailOverAsync(string? node, CancellationToken cancellationToken)
    {
        // A Raft group can't promote a node by force, but usually elects a leader within a second.
        if (plan.Resource.VotesOnMembership
            && !await WaitAsync(now => now.Masters is [_], FollowTimeout, cancellationToken).ConfigureAwait(false))
        {
            throw new RedisAdministrationException($"{observer.Description!.ProblemText}.");
        }

        var observed = await observer.PollAsync(cancellationToken).ConfigureAwait(false);
        if (FindPrimary(observed, node) is { } primary)
        {
            return await HandOverAsync(primary, node, cancellationToken).ConfigureAwait(false);
        }

        var replica = ChooseReplica(observed, node);
        var error = plan.Resource.NeedsOperator && replica.Copy!.Source is { } source && !HasExited(source)
            && observed.Nodes.Any(one => one.Endpoint == GetEndpoint(source) && one.Role == NodeRole.Unknown)
                ? $"{source} isn't responding, but is still running and may accept writes again. To replace it, run 'force-fail-over'."
            : node is null && !replica.Copy!.SawExit
                ? $"{plan.Name} is {new TopologyWait([replica.Copy.Source ?? "its primary"]).Describe(plan.Name)}."
            : null;
        return error is null
            ? await PromoteAsync(replica, cancellationToken).ConfigureAwait(false)
            : throw new RedisAdministrationException(error);
    }

    /// <summary>Promotes a replica without the primary. If the replica can still reach the primary, that hands over its role.</summary>
    /// <param name="node">The replica to promote, or null for the one that has the best copy.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    public async Task<FailoverResult> ForceAsync(string? node, CancellationToken cancellationToken)
    {
        var observed = await observer.PollAsync(cancellationToken).ConfigureAwait(false);
        var primary = FindPrimary(observed, node);
        if (primary is not null && !plan.Resource.NeedsOperator)
        {
            throw new RedisAdministrationException(
                $"{plan.Name} fails over automatically, so only a running replica of a primary that is down can be promoted by force.");
        }

        var replica = ChooseReplica(observed, node);
        return await (primary is null || IsCut(primary, replica.Name)
            ? PromoteAsync(replica, cancellationToken)
            : HandOverAsync(primary, replica.Name, cancellationToken)).ConfigureAwait(false);
    }

    /// <summary>Lets a second primary discard its own writes, and waits until it has synchronized.</summary>
    public async Task DemoteAsync(string node, CancellationToken cancellationToken)
    {
        // Wait for the new primary. The old one tells the user to run 'demote' as soon as it learns of the promotion, which can be
        // before the promotion is complete.
        IReadOnlyList<RedisEndpoint> primaries = [];
        await WaitAsync(now => (primaries = now.Masters) is [_], FollowTimeout / 2, cancellationToken).ConfigureAwait(false);
        if (primaries is not [var primary] || GetName(primary) == node)
        {
            throw new RedisAdministrationException($"{node} can't be demoted, because it is the current primary, or there is none.");
        }

        await RunAsync(node, ["demote"], cancellationToken).ConfigureAwait(false);
        if (!await WaitAsync(now => Follows(now, node, primary), SynchronizationTimeout, cancellationToken).ConfigureAwait(false))
        {
            throw new RedisAdministrationException(
                $"{node} hasn't synchronized within {SynchronizationTimeout.TotalSeconds} s: {monitor[node]?.Problem}");
        }
    }

    /// <summary>Returns the primary of a replica's shard, or null if that shard has none.</summary>
    /// <remarks>If no replica is named, a shard without a primary is chosen first, and then one that has a healthy replica.</remarks>
    private string? FindPrimary(TopologyDescription observed, string? node)
    {
        if (!IsSharded)
        {
            return observed.Masters is [var only] ? GetName(only) : null;
        }

        var replicas = observed.Nodes
            .Where(one => one.Role == NodeRole.Replica && (node is null || one.Endpoint == GetEndpoint(node))).ToList();
        return replicas is [] || replicas.Exists(replica => !HasPrimary(observed, replica.Endpoint))
            ? null
            : GetName(replicas.MinBy(replica => replica.Problem is not null)!.MasterEndpoint!.Value);
    }

    private static bool HasPrimary(TopologyDescription observed, RedisEndpoint replica) => observed.Nodes.Any(
        node => node.Endpoint == replica && node.MasterEndpoint is { } primary && observed.Masters.Contains(primary));

    private NodeStatus ChooseReplica(TopologyDescription observed, string? node) =>
        monitor.GetReplicas(observed)
            .FirstOrDefault(agent => node is null ? !IsSharded || !HasPrimary(observed, GetEndpoint(agent.Name)) : node == agent.Name)
        ?? throw new RedisAdministrationException(node is null
            ? $"{plan.Name} has no running replica to promote."
            : $"{node} can't be promoted, because it isn't a running replica.");

    /// <summary>Performs a planned failover to <paramref name="successor"/>.</summary>
    /// <remarks>If <paramref name="successor"/> is null, the primary chooses the replica.</remarks>
    public async Task<FailoverResult> HandOverAsync(string primary, string? successor, CancellationToken cancellationToken)
    {
        // The primary would choose another replica if the requested one can't take over.
        if (successor is not null
            && !await WaitAsync(now => Follows(now, successor, GetEndpoint(primary)), FollowTimeout / 2, cancellationToken)
                .ConfigureAwait(false))
        {
            throw new RedisAdministrationException(
                $"{successor} can't be promoted: {monitor[successor]?.Problem ?? "it isn't a running replica"}.");
        }

        var shard = GetShard(primary);
        await RunAsync(primary, successor is null ? ["leave"] : ["leave", successor], cancellationToken).ConfigureAwait(false);
        var promoted = await WaitForRolesAsync(shard, primary, isPlanned: true, cancellationToken).ConfigureAwait(false);
        return new(GetEndpoint(primary), promoted);
    }

    private async Task<FailoverResult> PromoteAsync(NodeStatus replica, CancellationToken cancellationToken)
    {
        var source = replica.Copy!.Source;
        var previous = source != replica.Name && plan.DataNodes.Any(node => node.Name == source) ? source! : replica.Name;
        var shard = GetShard(replica.Name);
        await RunAsync(replica.Name, ["promote"], cancellationToken).ConfigureAwait(false);
        var promoted = await WaitForRolesAsync(shard, previous == replica.Name ? null : previous, isPlanned: false, cancellationToken)
            .ConfigureAwait(false);
        return new(GetEndpoint(previous), promoted, MayHaveLostWrites: true);
    }

    private async Task RunAsync(string node, string[] command, CancellationToken cancellationToken)
    {
        if (await client.RunAsync(node, command, cancellationToken).ConfigureAwait(false) is { IsSuccess: false } result)
        {
            throw new RedisAdministrationException($"{result.Message.TrimEnd('.')}.");
        }
    }

    /// <summary>Returns the nodes that share a primary with a node, including that primary and any sentinels.</summary>
    private List<RedisEndpoint> GetShard(string node)
    {
        var nodes = observer.Description!.Nodes;
        var primary = nodes.FirstOrDefault(one => one.Endpoint == GetEndpoint(node))?.MasterEndpoint ?? GetEndpoint(node);
        return [.. nodes.Where(one => !IsSharded || (one.MasterEndpoint ?? one.Endpoint) == primary).Select(one => one.Endpoint)];
    }

    /// <summary>Waits until a shard has a new primary.</summary>
    /// <remarks>It then waits a short time for the nodes that can reach the new primary to replicate from it.</remarks>
    private async Task<RedisEndpoint> WaitForRolesAsync(
        List<RedisEndpoint> shard, string? previous, bool isPlanned, CancellationToken cancellationToken)
    {
        RedisEndpoint? promoted = null;
        await WaitAsync(IsComplete, FollowTimeout, cancellationToken).ConfigureAwait(false);
        return promoted ?? throw new RedisAdministrationException(
            $"{plan.Name} has no new primary after {FollowTimeout.TotalSeconds} s: {observer.Description!.ProblemText}");

        bool IsComplete(TopologyDescription now) =>
            (promoted = now.Masters.Intersect(shard).ToList() is [var only] && GetName(only) != previous ? only : promoted) is { } primary
            && monitor[GetName(primary)]?.Copy is not { IsOpen: false }
            && now.Nodes.Where(node => node.Role != NodeRole.Unknown && node.Endpoint != primary && shard.Contains(node.Endpoint))
                .Select(node => GetName(node.Endpoint))
                .Where(node => (isPlanned || node != previous) && !IsCut(node, GetName(primary)))
                .All(node => Follows(now, node, primary));
    }

    private bool Follows(TopologyDescription observed, string node, RedisEndpoint primary) =>
        observed.Nodes.FirstOrDefault(one => one.Endpoint == GetEndpoint(node)) is { } seen && seen.MasterEndpoint == primary
        && seen is { Role: NodeRole.Sentinel } or { Role: NodeRole.Replica, Problem: null };

    private async Task<bool> WaitAsync(Func<TopologyDescription, bool> condition, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        var observed = await observer.PollAsync(cancellationToken).ConfigureAwait(false);
        while (!condition(observed))
        {
            if (time.GetElapsedTime(start) > timeout)
            {
                return false;
            }

            observed = await observer.NextAsync(PollInterval, cancellationToken).ConfigureAwait(false);
        }

        return true;
    }
}
