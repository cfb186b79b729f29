using Microsoft.Extensions.DependencyInjection;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Commands;
using RedisTopologies.Hosting.Lifecycle;

namespace RedisTopologies.Hosting.Topologies.Raft;

/// <summary>
/// Implements the dashboard commands that add nodes to a Raft group and remove them. Aspire can't add resources after startup, so only a
/// declared spare node or a previously removed node can be added.
/// </summary>
internal static class MembershipCommands
{
    public const string AddNode = "add-node";
    public const string RemoveNode = "remove-node";

    /// <summary>
    /// The maximum time to wait for a new node to become a voter. This normally takes under two seconds, but takes longer if the node must
    /// first copy gigabytes of data.
    /// </summary>
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromMinutes(1);

    public static void AddToGroup(IResourceBuilder<RedisTopologyResource> group) =>
        group.AddCommand(AddNode, "Add node", context => AddAsync(context, group.Resource), new CommandOptions
        {
            Description = "Starts the next spare node, adds it to the Raft group and waits until it becomes a voter.",
            IconName = "AddCircle",
            UpdateState = context =>
                group.Resource.Plan!.Membership.HasSpare ? TopologyCommands.WhenServing(context) : ResourceCommandState.Disabled,
        });

    public static void AddToNode(IResourceBuilder<IRedisNodeResource> node) =>
        node.AddCommand(RemoveNode, "Remove node", context => RemoveAsync(context, node.Resource), new CommandOptions
        {
            Description =
                "Removes the node from the Raft group and stops it. A leader transfers leadership first. You can add the node again later.",
            ConfirmationMessage =
                $"Remove {node.Resource.Name} from {node.Resource.Topology.Name}? The remaining nodes keep running, and no data is lost.",
            IconName = "SubtractCircle",
            UpdateState = _ => IsMember(node.Resource) ? ResourceCommandState.Enabled : ResourceCommandState.Hidden,
        });

    private static async Task<ExecuteCommandResult> AddAsync(ExecuteCommandContext context, RedisTopologyResource group)
    {
        var controller = context.Services.GetRequiredKeyedService<TopologyController>(group.Name);
        if (controller.Description is not { Masters.Count: > 0 })
        {
            return CommandResults.Failure($"Can't add a node because {group.Name} has no leader. Start or heal its nodes first.");
        }

        var membership = group.Plan!.Membership;
        if (membership.TakeSpare() is not { } name)
        {
            return CommandResults.Failure(
                $"{group.Name} has no spare nodes. Declare some with AddRedisRaft(name, nodes, spareNodes), or remove a node first.");
        }

        var node = group.DataNodes.First(one => one.Name == name);
        if (await TryStartAsync(context, node).ConfigureAwait(false) is { } error)
        {
            membership.Leave(name);
            return CommandResults.Failure(error);
        }

        return await controller.WaitForStateAsync(
            _ => IsVoting(controller.GetNodeDescription(name)), JoinTimeout, context.CancellationToken)
            .ConfigureAwait(false)
            ? CommandResults.Success($"{name} joined {group.Name}, which now has {membership.Members.Count} nodes")
            : CommandResults.Failure(
                $"{name} started, but didn't become a voter within {JoinTimeout.TotalSeconds} seconds: "
                + $"{controller.GetNodeDescription(name)?.Problem ?? "see its console log for details"}");
    }

    /// <summary>Starts a node. Returns null if the node is running, or an error message if it failed to start.</summary>
    private static async Task<string?> TryStartAsync(ExecuteCommandContext context, IRedisNodeResource node)
    {
        if (await LifecycleCommands.RunOnNodesAsync(context, [node], LifecycleCommands.Start).ConfigureAwait(false) is { } failure)
        {
            return failure.Message;
        }

        var notifications = context.Services.GetRequiredService<ResourceNotificationService>();
        var now = await notifications.WaitForResourceAsync(node.Name, _ => true, context.CancellationToken).ConfigureAwait(false);
        return NodeStates.IsRunning(now.Snapshot.State?.Text) ? null : $"{node.Name} failed to start. See its console log for details.";
    }

    private static async Task<ExecuteCommandResult> RemoveAsync(ExecuteCommandContext context, IRedisNodeResource node)
    {
        if (!IsMember(node))
        {
            return CommandResults.Failure($"{node.Name} isn't part of the Raft group {node.Topology.Name}.");
        }

        var controller = NodeCommands.GetController(context, node);
        try
        {
            await controller.RemoveMemberAsync(node.Name, context.CancellationToken).ConfigureAwait(false);
        }
        catch (RedisException exception)
        {
            return CommandResults.Failure(controller.ReplaceAddresses(exception.Message));
        }

        await controller.ClearFaultsAsync(node).ConfigureAwait(false);
        return await LifecycleCommands.RunOnNodesAsync(context, [node], LifecycleCommands.Stop).ConfigureAwait(false)
            ?? CommandResults.Success($"{node.Name} was removed from {node.Topology.Name} and stopped. No writes were lost.");
    }

    private static bool IsMember(IRedisNodeResource node) => node.Topology.Plan!.Membership.Includes(node.Name);

    private static bool IsVoting(NodeDescription? node) => node is { Problem: null, Raft: { IsVoting: true, State: "up" } };
}
