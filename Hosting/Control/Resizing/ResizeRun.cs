using System.Collections.Concurrent;
using System.Globalization;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Control.Telemetry.Tracing;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Control.Resizing;

/// <summary>Makes one attempt at a resize. Every step checks the current state first, so a failed attempt can be repeated.</summary>
internal sealed class ResizeRun(TopologyPlan plan, PendingResize resize, TopologyController controller, AppHostServices services)
    : IProgress<ReshardProgress>
{
    /// <summary>The time that new nodes have to respond or to copy the data before the attempt is reported as failed.</summary>
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The time that a former master keeps redirecting clients before it's stopped. RedisLib refreshes its view every second.
    /// </summary>
    private static readonly TimeSpan RedirectTime = TimeSpan.FromSeconds(2);

    private readonly TimeProvider _time = services.Time;
    private readonly Membership _membership = plan.Membership;
    private readonly ConcurrentQueue<string> _warnings = new();

    /// <summary>The nodes to remove. After a rollback, these are the nodes that had joined.</summary>
    private IReadOnlyList<string> _leaving = resize.Leaving;

    /// <summary>The roles at the previous check for failovers, including the failovers that the resize itself has started since.</summary>
    private TopologyDescription? _expected;

    /// <summary>Gets the failovers, evictions, and other events in all attempts that the result has to mention.</summary>
    public IReadOnlyList<string> Warnings => [.. _warnings.Distinct(StringComparer.Ordinal)];

    /// <summary>Gets or sets the trace in which each step is recorded as a span.</summary>
    public OperationTrace? Trace { get; set; }

    private IRedisNodeResource[] Leaving => [.. plan.Members.Where(node => _leaving.Contains(node.Name))];

    /// <summary>Adds the new nodes, moves slots and roles, and removes the leaving nodes.</summary>
    /// <exception cref="RedisException">A step failed, and may succeed later.</exception>
    /// <exception cref="DistributedApplicationException">A new node failed to start.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        _expected ??= await controller.PollAsync(cancellationToken).ConfigureAwait(false);
        await StartNodesAsync(cancellationToken).ConfigureAwait(false);
        if (resize.Shards is { } shards)
        {
            await DetectFailoversAsync(cancellationToken).ConfigureAwait(false);
            await ReshardAsync(shards, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            await SynchronizeAsync(cancellationToken).ConfigureAwait(false);
            await DetectFailoversAsync(cancellationToken).ConfigureAwait(false);
            await ReplaceMastersAsync(cancellationToken).ConfigureAwait(false);
        }

        await RemoveNodesAsync(cancellationToken).ConfigureAwait(false);
        await DetectFailoversAsync(CancellationToken.None).ConfigureAwait(false);
    }

    public void Report(ReshardProgress value)
    {
        foreach (var warning in value.Warnings.Select(controller.ReplaceAddresses).Except(_warnings, StringComparer.Ordinal))
        {
            _warnings.Enqueue(warning);
        }

        _membership.ResizeStep = controller.ReplaceAddresses(value.Step) + (value.TotalSlots > 0
            ? string.Create(CultureInfo.InvariantCulture, $" ({value.MovedSlots:N0} of {value.TotalSlots:N0} slots moved)")
            : null);
    }

    /// <summary>Stops the nodes that have been removed.</summary>
    public async Task StopNodesAsync()
    {
        var removed = plan.Nodes.Where(node => _leaving.Contains(node.Name)).Except(plan.Members);
        if (await NodeStep.Stop.RunAsync(services, removed, CancellationToken.None).ConfigureAwait(false) is { } failure)
        {
            throw new RedisAdministrationException(failure.Message!);
        }
    }

    private void BeginStep(string step)
    {
        _membership.ResizeStep = step;
        Trace?.BeginStep(step);
    }

    /// <summary>Records the unplanned failovers since the previous check. A Raft group loses nothing when its leader changes.</summary>
    private async Task DetectFailoversAsync(CancellationToken cancellationToken)
    {
        var observed = await controller.PollAsync(cancellationToken).ConfigureAwait(false);

        // A node that didn't respond to the previous check may have been a master all along.
        var promoted = plan.Resource.VotesOnMembership || _expected is not { Masters: [_, ..] } ? [] : observed.Masters
            .Except(_expected.Masters)
            .Except(_expected.Nodes.Where(node => node.Role == NodeRole.Unknown).Select(node => node.Endpoint));
        foreach (var master in promoted)
        {
            _warnings.Enqueue($"{controller.GetName(master)} took over in a failover during the resize. Recent writes may be lost.");
        }

        _expected = observed.Masters.Count > 0 ? observed : _expected;
    }

    private async Task RemoveNodesAsync(CancellationToken cancellationToken)
    {
        foreach (var node in Leaving)
        {
            await RemoveAsync(node, cancellationToken).ConfigureAwait(false);
        }

        // Removed nodes must not keep running or stay in the other nodes' lists, so these steps can't be canceled.
        await StopNodesAsync().ConfigureAwait(false);
        BeginStep("updating the node lists");
        await RefreshMembershipAsync(CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Updates the nodes' lists of each other. Agents do that by themselves.</summary>
    private Task RefreshMembershipAsync(CancellationToken cancellationToken) => controller.ChangeAsync<IResizableAdministrator>(
        administrator => plan.Resource.HasLocalAgents
            ? controller.WaitForSentinelsAsync(cancellationToken)
            : administrator.RefreshMembershipAsync(cancellationToken),
        cancellationToken);

    private async Task StartNodesAsync(CancellationToken cancellationToken)
    {
        IRedisNodeResource[] nodes = [.. plan.Nodes.Where(node => resize.Joining.Contains(node.Name)).Except(plan.Members)];
        BeginStep(resize.Joining.Count > 0 ? $"starting {string.Join(", ", resize.Joining)}" : "checking the nodes");
        var failure = await NodeStep.Start.RunAsync(services, nodes, cancellationToken).ConfigureAwait(false);
        var failed = Array.FindAll(nodes, node => !NodeStates.IsRunning(services.GetState(node.Name)?.State?.Text));
        if (failed is [var first, ..])
        {
            Array.ForEach(failed, node => _membership.Leave(node.Name));
            throw new DistributedApplicationException(
                failure?.Message ?? $"{first.Name} failed to start. See its console log for details.");
        }

        // Save the new members before they get any data.
        await controller.PublishAsync().ConfigureAwait(false);
        await WaitForNodesAsync(nodes.Select(node => node.Name), node => node.Role != NodeRole.Unknown, cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task ReshardAsync(int shards, CancellationToken cancellationToken)
    {
        RedisEndpoint[] leaving = [.. Leaving.Select(node => controller.GetEndpoint(node.Name))];

        // Resharding creates masters, and reports the failovers that happen meanwhile.
        _expected = null;
        BeginStep("moving slots");
        try
        {
            await controller.ChangeAsync<IClusterAdministrator>(
                administrator => administrator.ReshardAsync(shards, leaving, this, cancellationToken),
                cancellationToken).ConfigureAwait(false);
        }
        catch (RedisAdministrationException failure) when (failure.IsPermanent && resize.Joining.Count > 0)
        {
            // Complete the rollback by removing the new nodes, unless they may still have keys.
            var observed = await controller.PollAsync(cancellationToken).ConfigureAwait(false);
            if (observed is { Health: not TopologyHealth.Unhealthy, OpenSlots: [] }
                && !resize.Joining.Select(controller.GetEndpoint).Intersect(observed.Masters).Any())
            {
                _leaving = resize.Joining;
                await RemoveNodesAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            throw;
        }

        _membership.Masters = shards;
        _expected = await controller.PollAsync(CancellationToken.None).ConfigureAwait(false);
        await (leaving.Length > 0 ? WaitForClientsAsync(cancellationToken) : Task.CompletedTask).ConfigureAwait(false);
    }

    /// <summary>Waits until the new nodes have a copy of the data.</summary>
    private async Task SynchronizeAsync(CancellationToken cancellationToken)
    {
        if (resize.Joining.Count == 0)
        {
            return;
        }

        // A node that persists its role starts without one. Other nodes start as replicas.
        BeginStep($"copying the data to {string.Join(", ", resize.Joining)}");
        await (plan.Resource.PersistsRoles
            ? controller.ChangeAsync<ITopologyAdministrator>(administrator => administrator.FormAsync(cancellationToken), cancellationToken)
            : Task.CompletedTask).ConfigureAwait(false);
        await WaitForNodesAsync(resize.Joining, node => node is { Role: not NodeRole.Unknown, Problem: null }, cancellationToken)
            .ConfigureAwait(false);

        // Sentinels can promote a new replica only after they have discovered it.
        await RefreshMembershipAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Fails over each master that is leaving. A Raft group transfers leadership as part of the removal instead.</summary>
    private async Task ReplaceMastersAsync(CancellationToken cancellationToken)
    {
        foreach (var node in plan.Resource.VotesOnMembership ? [] : Leaving)
        {
            var observed = await controller.PollAsync(cancellationToken).ConfigureAwait(false);
            if (observed.Health == TopologyHealth.Unhealthy)
            {
                throw new RedisAdministrationException($"{node.Name} may have the only copy of some data: {observed.ProblemText}");
            }

            if (observed.Masters.Contains(controller.GetEndpoint(node.Name)))
            {
                var successor = new ResizeRules(plan, observed, controller.GetEndpoint).FindSuccessor(node.Name, resize.Leaving)
                    ?? throw new RedisAdministrationException($"No synchronized replica can take over from {node.Name}.");
                BeginStep($"failing over to {successor}");
                _expected = observed with { Masters = [.. observed.Masters, controller.GetEndpoint(successor)] };
                await controller.FailOverAsync(successor, cancellationToken).ConfigureAwait(false);
                await WaitForClientsAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task RemoveAsync(IRedisNodeResource node, CancellationToken cancellationToken)
    {
        BeginStep($"removing {node.Name}");
        await controller.RemoveMemberAsync(node.Name, cancellationToken).ConfigureAwait(false);
        await controller.Faults.HealAsync(node.Name).ConfigureAwait(false);
        await controller.ClearFaultsAsync(node).ConfigureAwait(false);
    }

    private Task WaitForClientsAsync(CancellationToken cancellationToken)
    {
        BeginStep("waiting for clients to switch");
        return Task.Delay(RedirectTime, _time, cancellationToken);
    }

    private async Task WaitForNodesAsync(
        IEnumerable<string> nodes, Func<NodeDescription, bool> isReady, CancellationToken cancellationToken)
    {
        var start = _time.GetTimestamp();
        while (nodes.FirstOrDefault(node => !isReady(controller.GetNodeDescription(node)!)) is { } waiting)
        {
            if (_time.GetElapsedTime(start) > JoinTimeout)
            {
                throw new RedisAdministrationException(
                    $"{waiting} isn't ready after {JoinTimeout.TotalSeconds} s: {controller.GetNodeDescription(waiting)!.Problem}");
            }

            await controller.Observer.NextAsync(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }
}
