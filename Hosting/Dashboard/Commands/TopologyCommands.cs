using System.Diagnostics;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Lifecycle;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>
/// Adds the commands of a topology to the dashboard and the Aspire CLI. Each command returns only after its change is complete.
/// </summary>
/// <remarks>
/// A command that is disabled in the dashboard can still be invoked through the API, so handlers must not assume that the topology is
/// running or healthy.
/// </remarks>
internal static class TopologyCommands
{
    public const string Fill = "fill";
    public const string StopAll = "stop-all";
    public const string StartAll = "start-all";
    public const string RestartAll = "restart-all";

    /// <summary>Adds all commands of a topology and its nodes.</summary>
    public static void Add(IDistributedApplicationBuilder application, RunningTopology topology)
    {
        var builder = application.CreateResourceBuilder(topology.Resource);
        if (topology.Plan.Shape.HasReplicas)
        {
            AddFailOver(builder, topology);
        }

        ICustomCommands.For(topology.Resource).AddCommands(builder, topology);
        builder.AddCommand(Fill, "Fill with test data", context => FillCommand.ExecuteAsync(context, topology), new CommandOptions
        {
            Description = $"Writes {FillCommand.Count:N0} test keys and shows how many were stored on each primary.",
            IconName = "DatabaseArrowUp",
            UpdateState = WhenServing,
        });
        builder.AddCommand(
            ICustomCommands.For(topology.Resource).NodeTable.Name,
            ICustomCommands.For(topology.Resource).NodeTable.DisplayName,
            context => ShowCommand.ExecuteAsync(context, topology),
            new CommandOptions
            {
                Description = "Queries each node and shows its status.",
                IconName = "TextBulletListSquare",
                UpdateState = WhenRunning,
            });
        AddLifecycle(builder, topology);
        ReplCommand.AddToTopology(builder, topology);
        LifecycleCommands.AddStandardCommands(builder, topology);
        FaultCommands.AddToTopology(builder, topology);
        ResizeCommands.AddToTopology(builder, topology);
        foreach (var node in topology.Plan.Nodes.Select(application.CreateResourceBuilder))
        {
            NodeCommands.Add(node, topology);
            FaultCommands.AddToNode(node, topology);
            ReplCommand.AddToNode(node, topology);
        }
    }

    /// <summary>
    /// Fails over to the specified node, or to an automatically selected node if none is specified, and reports the old and new master.
    /// </summary>
    public static async Task<ExecuteCommandResult> FailOverAsync(ExecuteCommandContext context, RunningTopology topology, string? node)
    {
        var controller = topology.Controller;
        var start = Stopwatch.GetTimestamp();
        try
        {
            var result = await controller.FailOverAsync(node, context.CancellationToken).ConfigureAwait(false);
            var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
            var (before, now) = (controller.GetName(result.OldMaster), controller.GetName(result.NewMaster));
            var loss = result.MayHaveLostWrites
                ? $"Any writes that {before} acknowledged but hadn't replicated to {now} were lost"
                : "No writes were lost";
            var replica = topology.Resource.RoleNames.Replica;
            var next = controller.GetNodeDescription(before)?.Role == NodeRole.Replica
                ? $"{before} is now a {replica}"
                : $"If {before} is stopped, use Start to bring it back as a {replica}";
            return CommandResults.Success($"{now} is now the primary. {loss}. {next}.", $"""
                | | node | address |
                | --- | --- | --- |
                | previous primary | {before} | {result.OldMaster} |
                | new primary | {now} | {result.NewMaster} |

                The failover completed on all nodes in {seconds:0.0} s. {loss}.
                """, CommandResultFormat.Markdown, displayImmediately: true);
        }
        catch (RedisException exception)
        {
            return CommandResults.Failure(controller.ReplaceAddresses(exception.Message));
        }
    }

    private static void AddFailOver(IResourceBuilder<RedisTopologyResource> builder, RunningTopology topology)
    {
        var command = ICustomCommands.For(topology.Resource).Failover;
        builder.AddCommand(
            command.Name, command.DisplayName, context => FailOverAsync(context, topology, node: null), new CommandOptions
            {
                Description = command.GetDescription(topology.Resource.RoleNames),
                IconName = "ArrowSwap",
                IsHighlighted = true,
                UpdateState = command.RequiresMaster ? WhenServing : WhenRunning,
            });
        builder.AddAlias(FailoverCommand.Default.Name, command.Name);
    }

    private static void AddLifecycle(IResourceBuilder<RedisTopologyResource> builder, RunningTopology topology)
    {
        builder.AddCommand(
            StopAll, "Stop all nodes", context => LifecycleCommands.StopAllAsync(context, topology), new CommandOptions
            {
                Description = "Stops every node of the topology.",
                ConfirmationMessage = $"Stop every node of {topology.Name}? It will be unavailable until you start it again.",
                IconName = "Stop",
                UpdateState = WhenRunning,
            });
        builder.AddCommand(
            StartAll, "Start all nodes", context => LifecycleCommands.StartAllAsync(context, topology), new CommandOptions
            {
                Description = "Starts the nodes that are not running and waits until the topology is healthy.",
                IconName = "Play",
                UpdateState = context => context.ResourceSnapshot.HealthStatus == HealthStatus.Healthy
                    ? ResourceCommandState.Disabled
                    : ResourceCommandState.Enabled,
            });
        builder.AddCommand(
            RestartAll, "Restart all nodes", context => LifecycleCommands.RestartAllAsync(context, topology), new CommandOptions
            {
                Description = "Stops every node, starts them again, and waits until the topology is healthy.",
                ConfirmationMessage = $"Restart every node of {topology.Name}? It will be unavailable during the restart.",
                IconName = "ArrowCounterclockwise",
                UpdateState = WhenRunning,
            });
    }

    internal static ResourceCommandState WhenRunning(UpdateCommandStateContext context) =>
        NodeStates.IsRunning(context.ResourceSnapshot.State?.Text) ? ResourceCommandState.Enabled : ResourceCommandState.Disabled;

    internal static ResourceCommandState WhenServing(UpdateCommandStateContext context) =>
        context.ResourceSnapshot.HealthStatus is HealthStatus.Healthy or HealthStatus.Degraded
            ? ResourceCommandState.Enabled
            : ResourceCommandState.Disabled;
}
