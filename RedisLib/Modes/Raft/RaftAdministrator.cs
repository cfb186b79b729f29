using RedisLib.Administration;
using RedisLib.Connections;

namespace RedisLib.Modes.Raft;

/// <summary>Forms a Raft group of RaftNode servers, and transfers leadership on request. The nodes elect leaders themselves.</summary>
internal sealed class RaftAdministrator(TopologySpecification specification, AdministeredNodes nodes) : INodeAdministrator
{
    /// <summary>
    /// How long to wait for an unresponsive node once all other nodes are voters. It is several times longer than reconnecting to a
    /// restarted node takes.
    /// </summary>
    private static readonly TimeSpan UnresponsiveTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Gets the timeout for forming the group, which must allow for the initial transfer of a large data set.</summary>
    internal TimeSpan Timeout { get; init; } = AdministeredNodes.StepTimeout;

    public async Task FormAsync(CancellationToken cancellationToken)
    {
        string? error = null;
        Deadline? unresponsiveDeadline = null;
        await AdministeredNodes.PollAsync(
            async token =>
            {
                var reports = await ReadAsync(token).ConfigureAwait(false);
                ThrowIfIncompatible(reports);
                if (RaftPlan.Next(reports) is { } step)
                {
                    error = await TryRunStepAsync(step, token).ConfigureAwait(false);
                    return error ?? "not all nodes have joined the group yet";
                }

                var description = RaftHealthEvaluator.Describe(reports);
                unresponsiveDeadline = RaftPlan.AreOnlyUnresponsiveLeft(reports)
                    ? unresponsiveDeadline ?? new Deadline(TimeProvider.System, UnresponsiveTimeout)
                    : null;
                return description.Health == TopologyHealth.Healthy || unresponsiveDeadline is { HasPassed: true } ? null
                    : error is null ? description.ProblemText
                    : $"{description.ProblemText}; {error}";
            },
            Timeout,
            "forming the Raft group",
            cancellationToken).ConfigureAwait(false);
        var formed = await DescribeAsync(cancellationToken).ConfigureAwait(false);
        nodes.Logger.Formed(ModeNames.Of(specification.Mode), string.Join(", ", formed.Masters));
    }

    public async Task<TopologyDescription> DescribeAsync(CancellationToken cancellationToken) =>
        RaftHealthEvaluator.Describe(await ReadAsync(cancellationToken).ConfigureAwait(false));

    public async Task<FailoverResult> FailOverAsync(RedisEndpoint? replica, CancellationToken cancellationToken)
    {
        var (leader, reports) = await WaitForLeaderAsync(cancellationToken).ConfigureAwait(false);
        var target = LeaderTransfer.Choose(reports, leader, replica);
        var step = new RaftStep(leader.Endpoint, RedisCommand.Create("RAFT.TRANSFER_LEADER", target.Info!.Id));
        _ = await nodes.RunAsync(step.Node, step.Command, cancellationToken).ConfigureAwait(false);
        await AdministeredNodes.PollAsync(
            async token => LeaderTransfer.GetPendingReason(await ReadAsync(token).ConfigureAwait(false), target.Endpoint),
            AdministeredNodes.FailoverTimeout,
            $"failover to {target.Endpoint}",
            cancellationToken).ConfigureAwait(false);
        nodes.Logger.FailedOver(ModeNames.Of(specification.Mode), leader.Endpoint, target.Endpoint);
        return new FailoverResult(leader.Endpoint, target.Endpoint);
    }

    public NodeConnection GetConnection(RedisEndpoint node) => nodes[node];

    public void SetDataNodes(IReadOnlyList<TopologyNode> dataNodes) => nodes.Replace([.. dataNodes.Select(node => node.Endpoint)]);

    public Task RefreshMembershipAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public ValueTask DisposeAsync() => nodes.DisposeAsync();

    private Task<RaftNodeReport[]> ReadAsync(CancellationToken cancellationToken) =>
        RaftNodeReport.ReadAsync(nodes.DataConnections, nodes.Roles, AdministeredNodes.ReplyTimeout, cancellationToken);

    /// <summary>
    /// Waits until the group has a leader that is ready, and returns it with the reports from all nodes. An election normally takes less
    /// than a second.
    /// </summary>
    private async Task<(RaftNodeReport Leader, RaftNodeReport[] Reports)> WaitForLeaderAsync(CancellationToken cancellationToken)
    {
        RaftNodeReport[] reports = [];
        await AdministeredNodes.PollAsync(
            async token =>
            {
                reports = await ReadAsync(token).ConfigureAwait(false);
                return RaftHealthEvaluator.FindLeader(reports) is { IsServing: true }
                    ? null
                    : RaftHealthEvaluator.Describe(reports).ProblemText;
            },
            AdministeredNodes.FailoverTimeout,
            "finding the primary",
            cancellationToken).ConfigureAwait(false);
        return (RaftHealthEvaluator.FindLeader(reports)!, reports);
    }

    /// <summary>
    /// Runs a step and returns its error message, or null on success. Errors can be transient, such as another membership change being in
    /// progress, so the caller plans again and retries.
    /// </summary>
    private async Task<string?> TryRunStepAsync(RaftStep step, CancellationToken cancellationToken)
    {
        try
        {
            _ = await nodes.RunAsync(step.Node, step.Command, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (RedisAdministrationException exception)
        {
            return exception.Message;
        }
    }

    /// <summary>
    /// Throws if a server rejects the credentials or doesn't support the Raft commands, because retrying can't fix either error.
    /// </summary>
    private static void ThrowIfIncompatible(RaftNodeReport[] reports)
    {
        if (Array.Find(reports, report => report.IsAuthFailure) is { } rejecting)
        {
            throw new RedisAdministrationException(rejecting.Error!);
        }

        if (Array.Find(
            reports, report => report.Error?.Contains("unknown command", StringComparison.OrdinalIgnoreCase) == true) is { } other)
        {
            throw new RedisAdministrationException(
                $"{other.Endpoint} does not support Raft. Use a RaftNode server with raft.enabled yes.");
        }
    }
}
