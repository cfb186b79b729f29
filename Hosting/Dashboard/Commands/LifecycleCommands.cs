using RedisLib.Administration;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Lifecycle;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>
/// Implements the commands that stop and start all nodes of a topology by running Aspire's stop and start commands on each node.
/// </summary>
internal static class LifecycleCommands
{
    /// <summary>
    /// The maximum time to wait for the topology to become healthy. Formation takes a few seconds, and the rest allows for loading
    /// persisted data.
    /// </summary>
    private static readonly TimeSpan HealthyTimeout = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Adds Aspire's standard <c>start</c>, <c>stop</c> and <c>restart</c> commands to a topology. A topology that requires an explicit
    /// start also gets a start button in the dashboard.
    /// </summary>
    public static void AddStandardCommands(IResourceBuilder<RedisTopologyResource> builder, RunningTopology topology)
    {
        if (topology.Resource.HasAnnotationOfType<ExplicitStartupAnnotation>())
        {
            builder.AddCommand(KnownResourceCommands.StartCommand, "Start", context => StartAllAsync(context, topology), new()
            {
                Description = "Starts all nodes and waits until the topology is healthy.",
                IconName = "Play",
                IsHighlighted = true,
                UpdateState = context =>
                    NodeStates.IsRunning(context.ResourceSnapshot.State?.Text) ? ResourceCommandState.Hidden : ResourceCommandState.Enabled,
            });
        }

        builder.AddAlias(KnownResourceCommands.StartCommand, TopologyCommands.StartAll);
        builder.AddAlias(KnownResourceCommands.StopCommand, TopologyCommands.StopAll);
        builder.AddAlias(KnownResourceCommands.RestartCommand, TopologyCommands.RestartAll);
    }

    /// <summary>
    /// Stops all nodes of a topology. Masters are stopped last so that no replica is promoted and the roles are unchanged after a restart.
    /// </summary>
    public static async Task<ExecuteCommandResult> StopAllAsync(ExecuteCommandContext context, RunningTopology topology)
    {
        var controller = topology.Controller;
        var isMaster = topology.Plan.Nodes.ToLookup(node => controller.GetNodeDescription(node.Name)?.Role == NodeRole.Master);
        return await NodeStep.Stop.RunAsync(topology.Services, isMaster[false], context.CancellationToken).ConfigureAwait(false)
            ?? await NodeStep.Stop.RunAsync(topology.Services, isMaster[true], context.CancellationToken).ConfigureAwait(false)
            ?? CommandResults.Success($"All nodes of {topology.Name} are stopped");
    }

    /// <summary>
    /// Starts all nodes of a topology and waits for it to become healthy. Sentinels are started last so that they don't mark the master as
    /// down while it is still starting.
    /// </summary>
    public static async Task<ExecuteCommandResult> StartAllAsync(ExecuteCommandContext context, RunningTopology topology)
    {
        var controller = topology.Controller;
        await controller.SkipWaitsAsync().ConfigureAwait(false);
        var dataNodes = topology.Plan.Members.Where(node => !node.IsSentinel);
        var failure = await NodeStep.Start.RunAsync(topology.Services, dataNodes, context.CancellationToken).ConfigureAwait(false)
            ?? await NodeStep.Start.RunAsync(topology.Services, topology.Plan.Sentinels, context.CancellationToken).ConfigureAwait(false);
        if (failure is not null)
        {
            return failure;
        }

        var isHealthy = await controller.WaitForStateAsync(
            now => now.Health == TopologyHealth.Healthy, HealthyTimeout, context.CancellationToken).ConfigureAwait(false);
        await controller.PublishAsync().ConfigureAwait(false);
        return isHealthy
            ? CommandResults.Success($"All nodes of {topology.Name} are running and the topology is healthy")
            : CommandResults.Failure(
                $"The nodes of {topology.Name} started, but the topology didn't become healthy within {HealthyTimeout.TotalSeconds} s. "
                + "Check its console log for details.");
    }

    public static async Task<ExecuteCommandResult> RestartAllAsync(ExecuteCommandContext context, RunningTopology topology)
    {
        var stopped = await StopAllAsync(context, topology).ConfigureAwait(false);
        return stopped.Success ? await StartAllAsync(context, topology).ConfigureAwait(false) : stopped;
    }
}
