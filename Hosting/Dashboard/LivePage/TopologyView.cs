using System.Globalization;
using RedisLib.Administration;
using RedisLib.Slots;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Network.Faults;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Describes a topology as the live page draws it.</summary>
/// <param name="Name">The resource name.</param>
/// <param name="Tagline">A phrase that says how the topology replicates and fails over.</param>
/// <param name="Status">The health, or the resource state if the topology isn't running.</param>
/// <param name="Severity">The style in which the status is shown.</param>
/// <param name="Problem">The reason that the topology isn't healthy, or null.</param>
/// <param name="Faults">The descriptions of the active faults.</param>
/// <param name="Nodes">The nodes, in name order.</param>
internal sealed record TopologyView(
    string Name,
    string Tagline,
    string Status,
    Severity Severity,
    string? Problem,
    IReadOnlyList<string> Faults,
    IReadOnlyList<NodeView> Nodes)
{
    /// <summary>Gets the reason that a restart of the primary can erase existing data, or null if it can't.</summary>
    public string? RestartRisk { get; init; }

    /// <summary>Gets the latest failovers that have a trace in the dashboard, newest first.</summary>
    public IReadOnlyList<FailoverView> Failovers { get; init; } = [];

    /// <summary>Combines the observations of a topology.</summary>
    /// <param name="plan">The plan of the topology.</param>
    /// <param name="state">The topology's resource state.</param>
    /// <param name="summary">The topology's summary in the dashboard, which contains the reason if it failed to start.</param>
    /// <param name="description">The watcher's latest observation, which can be a second older than the nodes'.</param>
    /// <param name="nodes">The observations of the nodes.</param>
    /// <param name="faults">The active faults.</param>
    public static TopologyView Create(
        TopologyPlan plan,
        string? state,
        string? summary,
        TopologyDescription? description,
        IReadOnlyList<NodeObservation> nodes,
        IReadOnlyList<NetworkFault> faults)
    {
        var primaries = nodes.Count(node => node.Current is { IsPrimary: true });
        var problem = description?.Problems is [var first, ..] ? first : null;
        var isImpaired = faults.Count > 0
            || nodes.Any(node => node.IsPartitioned || node.Condition is not (NodeCondition.Up or NodeCondition.Spare));
        var (status, severity, reason) = (description?.Health ?? TopologyHealth.Degraded) switch
        {
            _ when state == KnownResourceStates.FailedToStart => ("Failed to start", Severity.Error, summary),
            _ when !NodeStates.IsRunning(state) =>
                (state is null || state == KnownResourceStates.NotStarted ? "Not started" : state, Severity.Neutral, null),
            not TopologyHealth.Unhealthy when plan.Membership.ResizeStatus is { } step => ("Resizing", Severity.Neutral, step),
            _ when primaries > plan.Membership.Masters => ($"{primaries} primaries", Severity.Error, problem),
            TopologyHealth.Healthy when !isImpaired => ("Healthy", Severity.Success, null),
            TopologyHealth.Healthy or TopologyHealth.Degraded => ("Degraded", Severity.Warning, problem),
            _ => ("Unhealthy", Severity.Error, problem),
        };
        var lacksAppendOnlyFile = nodes.Any(node => node.Report is { LacksAppendOnlyFile: true })
            || (LiveProfile.For(plan.Resource).IsAsynchronous && ServerSettings.DisablesAppendOnlyFile(plan.Resource.Settings));
        return new TopologyView(
            plan.Name,
            NodeCommands.HasReplicas(plan) ? LiveProfile.For(plan.Resource).Tagline : "No replicas, no failover",
            status,
            severity,
            reason,
            [.. faults.Select(fault => fault.Description)],
            [.. nodes.Select(node => NodeView.Create(node, nodes, faults, LiveProfile.For(plan.Resource)))])
        {
            RestartRisk = lacksAppendOnlyFile
                ? "It has no append-only file (appendonly no). If no synchronized replica can take over, the primary restarts with at "
                    + "most its last snapshot."
                : null,
        };
    }
}

/// <summary>Describes a failover, and the address of its trace in the dashboard.</summary>
internal sealed record FailoverView(string OldPrimary, string NewPrimary, DateTimeOffset Time, string TraceUrl);

/// <summary>Specifies the style of a status or a verdict.</summary>
internal enum Severity
{
    Neutral,
    Success,
    Warning,
    Error,
}

/// <summary>Describes a node as the live page draws it. The role is null unless the node is up.</summary>
internal sealed record NodeView(
    string Name,
    bool IsSentinel,
    NodeCondition Condition,
    string? Role,
    bool IsPrimary,
    string? Detail,
    LinkView? Link,
    IReadOnlyList<SlotRange>? Slots,
    IReadOnlyList<string> Faults)
{
    public static NodeView Create(
        NodeObservation node, IReadOnlyList<NodeObservation> all, IReadOnlyList<NetworkFault> faults, LiveProfile profile) => new(
            node.Name,
            node.IsSentinel,
            node.Condition,
            node.Current?.Role,
            node.Current?.IsPrimary ?? false,
            node.Current?.Detail,
            all.FirstOrDefault(other => other.Name == node.Report?.Follows) is { } source
                ? LinkView.Create(source, node, faults, profile)
                : null,
            node.Current?.Slots,
            [
                .. faults.Where(fault => fault.Nodes.Contains(node.Name)).Select(GetLabel)
                    .Union(node.IsPartitioned ? ["partitioned"] : []),
            ]);

    private static string GetLabel(NetworkFault fault) => fault switch
    {
        NetworkFault.Partition => "partitioned",
        NetworkFault.OneWayCut => "one-way cut",
        NetworkFault.ClientCut => "no clients",
        NetworkFault.Latency => "latency",
        NetworkFault.ReplicationLag => "lagging",
        NetworkFault.BandwidthLimit => "throttled",
        NetworkFault.DropReply => "drops replies",
        _ => "fault",
    };
}

/// <summary>Describes the link from a node to the node that it follows.</summary>
/// <param name="Source">The name of the node that is followed.</param>
/// <param name="State">One of <c>up</c>, <c>slow</c>, <c>down</c> and <c>cut</c>.</param>
/// <param name="Label">The lag, or the reason that nothing is replicated.</param>
internal sealed record LinkView(string Source, string State, string Label)
{
    public static LinkView Create(NodeObservation source, NodeObservation node, IReadOnlyList<NetworkFault> faults, LiveProfile profile)
    {
        var data = NetworkFault.GetRule(faults, new Link(source.Name, node.Name, CanReplicate: !node.IsSentinel));
        var replies = NetworkFault.GetRule(faults, new Link(node.Name, source.Name));
        if (data.IsHeld || replies.IsHeld || (faults.Count == 0 && source.IsPartitioned != node.IsPartitioned))
        {
            return new(source.Name, "cut", "cut");
        }

        if (node.Current is not { IsLinkUp: true } follower || source.Current is not { } followed)
        {
            return new(source.Name, "down", "down");
        }

        var lag = profile.FormatLag(Math.Max(0, followed.Offset - follower.Offset));
        return data.Delay > TimeSpan.Zero
            ? new(source.Name, "slow", string.Create(CultureInfo.InvariantCulture, $"+{data.Delay.TotalMilliseconds:0} ms, {lag}"))
            : new(source.Name, data.Throttle is null ? "up" : "slow", lag);
    }
}
