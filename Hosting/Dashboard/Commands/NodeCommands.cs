using RedisLib.Administration;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>
/// Adds the failover and fault injection commands (kill, pause and resume) to a node, alongside Aspire's start, stop and restart commands.
/// </summary>
internal static class NodeCommands
{
    /// <summary>
    /// The maximum time to wait for Aspire to report that a killed node has exited. This normally takes less than a second.
    /// </summary>
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(15);

    public static void Add(IResourceBuilder<IRedisNodeResource> node, RunningTopology topology)
    {
        if (!node.Resource.IsSentinel && topology.Plan.Shape.HasReplicas)
        {
            AddFailOver(node, topology);
        }

        ICustomCommands.For(topology.Resource).AddNodeCommands(node, topology);
        node.AddCommand(CommandNames.Kill, "Kill", context => KillAsync(context, topology, node.Resource), new CommandOptions
        {
            Description = KillOutcome.GetDescription(topology.Resource, HasReplicas(topology.Plan), node.Resource.IsSentinel),
            ConfirmationMessage = $"Kill {node.Resource.Name}? {topology.Resource.CrashWarning}",
            IconName = "Flash",
            UpdateState = WhenRunning,
        });
        node.AddCommand(CommandNames.Pause, "Pause", context => PauseAsync(context, topology, node.Resource), new CommandOptions
        {
            Description = "Suspends the server to simulate a hang. Connections stay open, but the server doesn't respond.",
            ConfirmationMessage = $"Pause {node.Resource.Name}? It won't respond until you resume it.",
            IconName = "Pause",
            UpdateState = context => NodeStatus.IsPaused(context.ResourceSnapshot) ? ResourceCommandState.Hidden : WhenRunning(context),
        });
        node.AddCommand(CommandNames.Resume, "Resume", context => ResumeAsync(context, topology, node.Resource), new CommandOptions
        {
            Description = "Resumes a paused server.",
            IconName = "PlayCircle",
            UpdateState = context =>
                NodeStatus.IsPaused(context.ResourceSnapshot) ? ResourceCommandState.Enabled : ResourceCommandState.Hidden,
        });
    }

    private static void AddFailOver(IResourceBuilder<IRedisNodeResource> node, RunningTopology topology)
    {
        var (command, roles) = (ICustomCommands.For(topology.Resource).Failover, topology.Resource.RoleNames);
        node.AddCommand(command.NodeCommandName, command.NodeDisplayName, context =>
            FailOverAsync(context, topology, node.Resource), new CommandOptions
        {
            Description = command.GetNodeDescription(roles),
            IconName = "ArrowSwap",
            UpdateState = context => GetProperty(context.ResourceSnapshot, NodeStatus.RoleProperty) == roles.Replica
                ? WhenRunning(context)
                : ResourceCommandState.Disabled,
        });
        node.AddAlias(FailoverCommand.Default.NodeCommandName, command.NodeCommandName);
    }

    private static async Task<ExecuteCommandResult> FailOverAsync(
        ExecuteCommandContext context, RunningTopology topology, IRedisNodeResource node)
    {
        var role = topology.Controller.GetNodeDescription(node.Name)?.Role;
        return role == NodeRole.Replica
            ? await TopologyCommands.FailOverAsync(context, topology, node.Name).ConfigureAwait(false)
            : CommandResults.Failure($"{node.Name} can't be promoted because it isn't currently a {topology.Resource.RoleNames.Replica}.");
    }

    private static async Task<ExecuteCommandResult> KillAsync(
        ExecuteCommandContext context, RunningTopology topology, IRedisNodeResource node)
    {
        var wasPrimary = topology.Controller.GetNodeDescription(node.Name)?.Role == NodeRole.Master;
        if (await NodeSignals.SendAsync(topology, node, NodeSignal.Kill, context.CancellationToken).ConfigureAwait(false) is { } error)
        {
            return CommandResults.Failure(error);
        }

        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        timeout.CancelAfter(ExitTimeout);
        var notifications = topology.Services.Notifications;
        await notifications.WaitForResourceAsync(node.Name, KnownResourceStates.TerminalStates, timeout.Token).ConfigureAwait(false);
        await topology.Controller.ClearFaultsAsync(node).ConfigureAwait(false);
        return CommandResults.Success(KillOutcome.GetResult(topology.Resource, HasReplicas(topology.Plan), node, wasPrimary));
    }

    private static async Task<ExecuteCommandResult> PauseAsync(
        ExecuteCommandContext context, RunningTopology topology, IRedisNodeResource node)
    {
        if (await NodeSignals.SendAsync(topology, node, NodeSignal.Pause, context.CancellationToken).ConfigureAwait(false) is { } error)
        {
            return CommandResults.Failure(error);
        }

        await topology.Controller.ShowPausedAsync(node, isPaused: true).ConfigureAwait(false);
        return CommandResults.Success($"{node.Name} is paused");
    }

    private static async Task<ExecuteCommandResult> ResumeAsync(
        ExecuteCommandContext context, RunningTopology topology, IRedisNodeResource node)
    {
        if (await NodeSignals.SendAsync(topology, node, NodeSignal.Resume, context.CancellationToken).ConfigureAwait(false) is { } error)
        {
            return CommandResults.Failure(error);
        }

        await topology.Controller.ShowPausedAsync(node, isPaused: false).ConfigureAwait(false);
        return CommandResults.Success($"{node.Name} has resumed");
    }

    /// <summary>Determines whether the topology has a replica now. Spares don't count.</summary>
    internal static bool HasReplicas(TopologyPlan plan) => plan.Membership.Members.Count - plan.Shape.Sentinels > plan.Membership.Masters;

    internal static string? GetProperty(CustomResourceSnapshot snapshot, string name) =>
        snapshot.Properties.FirstOrDefault(property => property.Name == name)?.Value as string;

    internal static ResourceCommandState WhenRunning(UpdateCommandStateContext context) =>
        NodeStates.IsRunning(context.ResourceSnapshot.State?.Text) ? ResourceCommandState.Enabled : ResourceCommandState.Disabled;
}
