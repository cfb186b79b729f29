using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Dashboard.Commands;

namespace RedisTopologies.Hosting.Topologies.Raft;

/// <summary>Adds the commands that add nodes to a Raft group and remove them, under their Raft names.</summary>
internal static class MembershipCommands
{
    public const string AddNode = "add-node";
    public const string RemoveNode = "remove-node";

    public static void AddToGroup(IResourceBuilder<RedisTopologyResource> builder, RunningTopology group)
    {
        builder.AddCommand(AddNode, "Add node", context => ResizeCommands.ExecuteAsync(context, group, rules => rules.AddReplica()), new()
        {
            Description = "Starts the next spare node, adds it to the Raft group and waits until it becomes a voter.",
            IconName = "AddCircle",
            UpdateState = context => ResizeCommands.WhenResizable(context, group, spares: 1),
        });
        builder.AddAlias(ResizeCommands.AddReplica, AddNode);
    }

    public static void AddToNode(IResourceBuilder<IRedisNodeResource> node, RunningTopology group) =>
        node.AddCommand(RemoveNode, "Remove node", context => RemoveAsync(context, group, node.Resource.Name), new CommandOptions
        {
            Description =
                "Removes the node from the Raft group and stops it. A primary hands over its role first. You can add the node again later.",
            ConfirmationMessage =
                $"Remove {node.Resource.Name} from {group.Name}? The remaining nodes keep running, and no data is lost.",
            IconName = "SubtractCircle",
            UpdateState = _ =>
                group.Plan.Membership.Includes(node.Resource.Name) ? ResourceCommandState.Enabled : ResourceCommandState.Hidden,
        });

    private static Task<ExecuteCommandResult> RemoveAsync(ExecuteCommandContext context, RunningTopology group, string node) =>
        group.Plan.Membership.Includes(node)
            ? ResizeCommands.ExecuteAsync(context, group, rules => rules.RemoveReplica(node))
            : Task.FromResult(CommandResults.Failure($"{node} isn't part of the Raft group {group.Name}."));
}
