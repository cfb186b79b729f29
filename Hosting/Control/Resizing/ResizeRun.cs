using System.Collections.Concurrent;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Control.Telemetry.Tracing;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Control.Resizing;

/// <summary>Starts and stops the nodes of a resize, and waits for the agents to apply it. A failed attempt can be repeated.</summary>
internal sealed class ResizeRun(TopologyPlan plan, PendingResize resize, TopologyController controller, AppHostServices services)
{
    /// <summary>The time that new nodes have to respond or to copy the data before the attempt is reported as failed.</summary>
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan ForgetTimeout = TimeSpan.FromMinutes(1);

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
    private SlotMoveWatcher? _moves;

    /// <summary>Gets the failovers, evictions, and other events in all attempts that the result has to mention.</summary>
    public IReadOnlyList<string> Warnings => [.. _warnings.Union(_moves?.Warnings ?? [], StringComparer.Ordinal)];

    /// <summary>Gets or sets the trace in which each step is recorded as a span.</summary>
    public OperationTrace? Trace { get; set; }

    private IRedisNodeResource[] Leaving => [.. plan.Members.Where(node => _leaving.Contains(node.Name))];

    /// <summary>Adds the new nodes, moves slots and roles, and removes the leaving nodes.</summary>
    /// <exception cref="RedisException">A step failed, and may succeed later.</exception>
    /// <exception cref="DistributedApplicationException">A new node failed to start.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        _expected ??= await controller.PollAsync(cancellationToken).ConfigureAwait(false);

        // Send the request before the new nodes start, or the agents would make them replicas of the existing shards.
        _moves ??= resize.Shards is null ? null : new(controller.Agents, resize, _time);
        await StartNodesAsync(cancellationToken).ConfigureAwait(false);
        if (_moves is not null)
        {
            await MoveSlotsAsync(_moves, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            await SynchronizeAsync(cancellationToken).ConfigureAwait(false);
            DetectFailovers(await controller.PollAsync(cancellationToken).ConfigureAwait(false));
            await ReplaceMastersAsync(cancellationToken).ConfigureAwait(false);
            await WaitForVoteAsync(cancellationToken).ConfigureAwait(false);
        }

        await RemoveNodesAsync(cancellationToken).ConfigureAwait(false);
        DetectFailovers(await controller.PollAsync(CancellationToken.None).ConfigureAwait(false));
    }

    /// <summary>Makes the agents return to the topology's current members, and waits until no slot is moving.</summary>
    public Task WithdrawRequestAsync()
    {
        controller.Agents.Request(resize: null);
        return _moves?.WaitUntilStoppedAsync() ?? Task.CompletedTask;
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
    private void DetectFailovers(TopologyDescription observed)
    {
        // A node that didn't respond to the previous check may have been a master all along.
        var promoted = plan.Resource.VotesOnMembership || _expected is not { Masters: [_, ..] } ? [] : _expected.Nodes
            .Where(node => node.Role != NodeRole.Unknown && (_moves is null || !IsPlannedPromotion(node, observed)))
            .Select(node => node.Endpoint)
            .Intersect(observed.Masters.Except(_expected.Masters));
        foreach (var master in promoted)
        {
            _warnings.Enqueue($"{controller.GetName(master)} took over in a failover during the resize. Recent writes may be lost.");
        }

        _expected = observed.Masters.Count > 0 ? observed : _expected;
    }

    /// <summary>Returns whether the agents would promote a cluster node, for a new shard or in place of a primary that leaves.</summary>
    private bool IsPlannedPromotion(NodeDescription before, TopologyDescription observed) =>
        before.MasterEndpoint is not { } former || observed.Masters.Contains(former)
        || (_leaving.Contains(controller.GetName(former)) && !_leaving.Contains(controller.GetName(before.Endpoint)));

    /// <summary>Removes the nodes in <see cref="Leaving"/> from the topology and stops them.</summary>
    /// <remarks>The nodes are stopped even if the operation is canceled. Cancellation only skips the wait for CLUSTER FORGET.</remarks>
    private async Task RemoveNodesAsync(CancellationToken cancellationToken)
    {
        foreach (var node in Leaving)
        {
            BeginStep($"removing {node.Name}");
            _membership.Leave(node.Name);
            await controller.PollAsync(CancellationToken.None).ConfigureAwait(false);
            await controller.PublishAsync().ConfigureAwait(false);
            await controller.Faults.HealAsync(node.Name).ConfigureAwait(false);
            await controller.ClearFaultsAsync(node).ConfigureAwait(false);
        }

        await StopNodesAsync().ConfigureAwait(false);
        BeginStep("updating the node lists");
        await controller.WaitForSentinelsAsync(CancellationToken.None).ConfigureAwait(false);
        if (plan.Shape.Masters > 1 && _leaving is [_, ..])
        {
            await WaitUntilForgottenAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Waits a limited time for the cluster to forget the removed nodes.</summary>
    /// <remarks>The cluster forgets nodes only while all members are running, so the wait also ends if a member is down.</remarks>
    private async Task WaitUntilForgottenAsync(CancellationToken cancellationToken)
    {
        var start = _time.GetTimestamp();
        while (!cancellationToken.IsCancellationRequested && controller.Description!.Nodes.All(node => node.Role != NodeRole.Unknown)
            && await controller.Agents.AskAsync(controller.Agents.Coordinator).ConfigureAwait(false) is not { Resize.IsSuccess: true })
        {
            if (_time.GetElapsedTime(start) > ForgetTimeout)
            {
                _warnings.Enqueue(
                    $"The cluster still lists {string.Join(", ", _leaving)}. See the console log of {controller.Agents.Coordinator}.");
                return;
            }

            await Task.Delay(PollInterval, _time, CancellationToken.None).ConfigureAwait(false);
        }
    }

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

    private async Task MoveSlotsAsync(SlotMoveWatcher moves, CancellationToken cancellationToken)
    {
        BeginStep("moving slots");
        try
        {
            await moves.WaitAsync(Report, cancellationToken).ConfigureAwait(false);
        }
        catch (RedisAdministrationException failure) when (failure.IsPermanent && resize.Joining.Count > 0)
        {
            // Complete the rollback by removing the new nodes, unless they may still have keys.
            var observed = await controller.PollAsync(cancellationToken).ConfigureAwait(false);
            if (observed is { Health: not TopologyHealth.Unhealthy, OpenSlots: [] }
                && !resize.Joining.Select(controller.GetEndpoint).Intersect(observed.Masters).Any())
            {
                _leaving = resize.Joining;
                controller.Agents.Request(new([], _leaving, Shards: null));
                await RemoveNodesAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            throw;
        }

        await (Leaving is [] ? Task.CompletedTask : WaitForClientsAsync(cancellationToken)).ConfigureAwait(false);

        void Report(string step)
        {
            _membership.ResizeStep = controller.ReplaceAddresses(step);
            DetectFailovers(controller.Description!);
        }
    }

    /// <summary>Waits until the new nodes have a copy of the data.</summary>
    private async Task SynchronizeAsync(CancellationToken cancellationToken)
    {
        if (resize.Joining.Count == 0)
        {
            return;
        }

        BeginStep($"copying the data to {string.Join(", ", resize.Joining)}");
        await WaitForNodesAsync(resize.Joining, node => node is { Role: not NodeRole.Unknown, Problem: null }, cancellationToken)
            .ConfigureAwait(false);

        // Sentinels can promote a new replica only after they have discovered it.
        await controller.WaitForSentinelsAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Fails over each master that is leaving.</summary>
    private async Task ReplaceMastersAsync(CancellationToken cancellationToken)
    {
        foreach (var node in Leaving)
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

    /// <summary>Waits until the Raft group has removed the leaving nodes.</summary>
    /// <remarks>The leaving nodes keep running until then, because the group might need their votes to commit the removal.</remarks>
    private async Task WaitForVoteAsync(CancellationToken cancellationToken)
    {
        if (plan.Resource.VotesOnMembership && Leaving is [_, ..] nodes)
        {
            BeginStep($"removing {string.Join(", ", nodes.Select(node => node.Name))} from the group");
            controller.Agents.Request(resize);

            // A partitioned node would keep running, because it wouldn't learn of its removal.
            await Task.WhenAll(nodes.Select(node => controller.Faults.HealAsync(node.Name))).ConfigureAwait(false);
            bool IsRemoved(TopologyDescription now) => now.Nodes.All(node => !_leaving.Contains(controller.GetName(node.Endpoint)));
            if (!await controller.WaitForStateAsync(IsRemoved, JoinTimeout, cancellationToken).ConfigureAwait(false))
            {
                throw new RedisAdministrationException(
                    $"The group hasn't removed {nodes[0].Name} after {JoinTimeout.TotalSeconds} s: {controller.Description!.ProblemText}");
            }
        }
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
