using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Agents;
using RedisTopologies.Hosting.Control.Status;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>Adds the commands with which an operator replaces a master that no automatic failover will replace.</summary>
internal static class OperatorCommands
{
    public const string ForceFailOver = "force-fail-over";
    public const string Demote = "demote";

    private const string BestReplica = "The most up-to-date replica";

    public static void AddToTopology(IResourceBuilder<RedisTopologyResource> builder, RunningTopology topology)
    {
        if (!topology.Plan.Shape.HasReplicas)
        {
            return;
        }

        var loading = new InputLoadOptions { LoadCallback = context => LoadReplicasAsync(context, topology) };
        builder.AddCommand(ForceFailOver, "Force failover", context => ForceFailOverAsync(context, topology), new CommandOptions
        {
            Description = topology.Resource.NeedsOperator
                ? "Promotes a replica without involving the primary. Use it when the primary is partitioned or isn't responding."
                : "Promotes a replica in place of a primary that is down, even if the replica may be outdated.",
            ConfirmationMessage = $"Force a failover of {topology.Name}? Writes that haven't reached the promoted replica will be lost"
                + (topology.Resource.NeedsOperator ? ", and so will all writes that the old primary accepts from now on." : ".")
                + " Deleted keys can reappear.",
            IconName = "Warning",
            Arguments = [NodeArgument.Create(topology.Plan, "Replica to promote", BestReplica, loading)],
            UpdateState = TopologyCommands.WhenRunning,
        });
    }

    public static void AddToNode(IResourceBuilder<IRedisNodeResource> node, RunningTopology topology)
    {
        if (!topology.Plan.Shape.HasReplicas)
        {
            return;
        }

        node.AddCommand(Demote, "Demote to replica", context => DemoteAsync(context, topology, node.Resource), new CommandOptions
        {
            Description = "Makes this second primary a replica of the current primary and waits until it's synchronized.",
            ConfirmationMessage = $"Demote {node.Resource.Name}? All writes that only this node has will be permanently lost.",
            IconName = "ArrowDown",
            UpdateState = context =>
                IsSecondMaster(context.ResourceSnapshot) ? NodeCommands.WhenRunning(context) : ResourceCommandState.Hidden,
        });
    }

    /// <summary>
    /// Returns the options for the replica to promote by force. A replica must be responding and, in a topology that fails over
    /// automatically, its primary must be down.
    /// </summary>
    public static IReadOnlyList<KeyValuePair<string, string>> GetReplicaOptions(RunningTopology topology, TopologyDescription? observed)
    {
        var nodes = observed?.Nodes ?? [];
        var down = nodes.Where(node => node.Role == NodeRole.Unknown).Select(node => (RedisEndpoint?)node.Endpoint);
        return NodeArgument.GetOptions(
            BestReplica,
            from node in nodes
            where node.Role == NodeRole.Replica && (topology.Resource.NeedsOperator || down.Contains(node.MasterEndpoint))
            select topology.Controller.GetName(node.Endpoint));
    }

    /// <summary>Queries the nodes instead of using the last observation, because a script can kill the primary just before.</summary>
    private static async Task LoadReplicasAsync(LoadInputContext context, RunningTopology topology)
    {
        var controller = topology.Controller;
        var observed = controller.Description is null ? null : await controller.PollAsync(context.CancellationToken).ConfigureAwait(false);
        context.Input.Options = GetReplicaOptions(topology, observed);
    }

    private static bool IsSecondMaster(CustomResourceSnapshot snapshot) =>
        NodeCommands.GetProperty(snapshot, NodeStatus.ProblemProperty) is { } problem
        && problem.EndsWith(AgentHealth.DemoteRemedy, StringComparison.Ordinal);

    private static async Task<ExecuteCommandResult> ForceFailOverAsync(ExecuteCommandContext context, RunningTopology topology)
    {
        var controller = topology.Controller;
        var node = NodeArgument.GetValue(context);
        try
        {
            var result = await controller.ForceFailOverAsync(node, context.CancellationToken).ConfigureAwait(false);
            var (before, now) = (controller.GetName(result.OldMaster), controller.GetName(result.NewMaster));
            var message = !result.MayHaveLostWrites
                ? $"{now} is now the primary. No writes were lost, because {before} was reachable and handed over its role."
                : $"{now} is now the primary. It doesn't have the writes that {before} hadn't replicated."
                + (topology.Resource.NeedsOperator
                    ? $" If {before} is still running, it stays a second primary until you run '{Demote}' on it."
                    : string.Empty);

            // Also return the message as the command's result data, because the Aspire CLI doesn't print success messages.
            return CommandResults.Success(message, message, CommandResultFormat.Text);
        }
        catch (RedisException exception)
        {
            return CommandResults.Failure(controller.ReplaceAddresses(exception.Message));
        }
    }

    private static async Task<ExecuteCommandResult> DemoteAsync(
        ExecuteCommandContext context, RunningTopology topology, IRedisNodeResource node)
    {
        var controller = topology.Controller;
        try
        {
            await controller.DemoteAsync(node.Name, context.CancellationToken).ConfigureAwait(false);
            return CommandResults.Success($"{node.Name} is a replica and is synchronized with the primary");
        }
        catch (RedisException exception)
        {
            return CommandResults.Failure(controller.ReplaceAddresses(exception.Message));
        }
    }
}
