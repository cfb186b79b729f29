using Microsoft.Extensions.DependencyInjection;
using RedisLib.Administration;
using RedisTopologies.Hosting.Dashboard;
using RedisTopologies.Hosting.Lifecycle;

namespace RedisTopologies.Hosting.Commands;

/// <summary>
/// Adds the failover and fault injection commands (kill, pause and resume) to a node, alongside Aspire's start, stop and restart commands.
/// </summary>
internal static class NodeCommands
{
    public const string Kill = "kill";
    public const string Pause = "pause";
    public const string Resume = "resume";

    /// <summary>
    /// The maximum time to wait for Aspire to report that a killed node has exited. This normally takes less than a second.
    /// </summary>
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(15);

    public static void Add(IResourceBuilder<IRedisNodeResource> node)
    {
        if (!node.Resource.IsSentinel && node.Resource.Topology.Shape.HasReplicas)
        {
            AddFailOver(node);
        }

        node.Resource.Topology.AddNodeCommands(node);
        node.AddCommand(Kill, "Kill", context => KillAsync(context, node.Resource), new CommandOptions
        {
            Description = "Kills the server immediately to simulate a crash.",
            ConfirmationMessage = $"Kill {node.Resource.Name}? {node.Resource.Topology.CrashWarning}",
            IconName = "Flash",
            UpdateState = WhenRunning,
        });
        node.AddCommand(Pause, "Pause", context => PauseAsync(context, node.Resource), new CommandOptions
        {
            Description = "Suspends the server to simulate a hang. Connections stay open, but the server doesn't respond.",
            ConfirmationMessage = $"Pause {node.Resource.Name}? It won't respond until you resume it.",
            IconName = "Pause",
            UpdateState = context => IsPaused(context.ResourceSnapshot) ? ResourceCommandState.Hidden : WhenRunning(context),
        });
        node.AddCommand(Resume, "Resume", context => ResumeAsync(context, node.Resource), new CommandOptions
        {
            Description = "Resumes a paused server.",
            IconName = "PlayCircle",
            UpdateState = context => IsPaused(context.ResourceSnapshot) ? ResourceCommandState.Enabled : ResourceCommandState.Hidden,
        });
    }

    private static void AddFailOver(IResourceBuilder<IRedisNodeResource> node)
    {
        var (command, roles) = (node.Resource.Topology.Failover, node.Resource.Topology.RoleNames);
        node.AddCommand(command.NodeCommandName, command.NodeDisplayName, context =>
            FailOverAsync(context, node.Resource), new CommandOptions
        {
            Description = command.GetNodeDescription(roles),
            IconName = "ArrowSwap",
            UpdateState = context => GetProperty(context.ResourceSnapshot, NodeStatus.RoleProperty) == roles.Replica
                ? WhenRunning(context)
                : ResourceCommandState.Disabled,
        });
        node.AddAlias(FailoverCommand.Default.NodeCommandName, command.NodeCommandName);
    }

    private static async Task<ExecuteCommandResult> FailOverAsync(ExecuteCommandContext context, IRedisNodeResource node)
    {
        var role = GetController(context, node).GetNodeDescription(node.Name)?.Role;
        return role == NodeRole.Replica
            ? await TopologyCommands.FailOverAsync(context, node.Topology, node.Name).ConfigureAwait(false)
            : CommandResults.Failure($"{node.Name} can't be promoted because it isn't currently a {node.Topology.RoleNames.Replica}.");
    }

    private static async Task<ExecuteCommandResult> KillAsync(ExecuteCommandContext context, IRedisNodeResource node)
    {
        if (await NodeSignals.SendAsync(context, node, NodeSignal.Kill).ConfigureAwait(false) is { } error)
        {
            return CommandResults.Failure(error);
        }

        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        timeout.CancelAfter(ExitTimeout);
        var notifications = context.Services.GetRequiredService<ResourceNotificationService>();
        await notifications.WaitForResourceAsync(node.Name, KnownResourceStates.TerminalStates, timeout.Token).ConfigureAwait(false);
        await GetController(context, node).ClearFaultsAsync(node).ConfigureAwait(false);
        return CommandResults.Success($"{node.Name} was killed");
    }

    private static async Task<ExecuteCommandResult> PauseAsync(ExecuteCommandContext context, IRedisNodeResource node)
    {
        if (await NodeSignals.SendAsync(context, node, NodeSignal.Pause).ConfigureAwait(false) is { } error)
        {
            return CommandResults.Failure(error);
        }

        await GetController(context, node).ShowPausedAsync(node, isPaused: true).ConfigureAwait(false);
        return CommandResults.Success($"{node.Name} is paused");
    }

    private static async Task<ExecuteCommandResult> ResumeAsync(ExecuteCommandContext context, IRedisNodeResource node)
    {
        if (await NodeSignals.SendAsync(context, node, NodeSignal.Resume).ConfigureAwait(false) is { } error)
        {
            return CommandResults.Failure(error);
        }

        await GetController(context, node).ShowPausedAsync(node, isPaused: false).ConfigureAwait(false);
        return CommandResults.Success($"{node.Name} has resumed");
    }

    internal static bool IsPaused(CustomResourceSnapshot snapshot) => GetProperty(snapshot, NodeStatus.PausedProperty) is not null;

    internal static string? GetProperty(CustomResourceSnapshot snapshot, string name) =>
        snapshot.Properties.FirstOrDefault(property => property.Name == name)?.Value as string;

    internal static ResourceCommandState WhenRunning(UpdateCommandStateContext context) =>
        NodeStates.IsRunning(context.ResourceSnapshot.State?.Text) ? ResourceCommandState.Enabled : ResourceCommandState.Disabled;

    internal static TopologyController GetController(ExecuteCommandContext context, IRedisNodeResource node) =>
        context.Services.GetRequiredKeyedService<TopologyController>(node.Topology.Name);
}
