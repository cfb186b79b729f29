using RedisLib;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Resizing;
using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>Adds the commands that resize a running topology.</summary>
internal static class ResizeCommands
{
    public const string AddReplica = "add-replica";
    public const string RemoveReplica = "remove-replica";
    public const string AddShard = "add-shard";
    public const string RemoveShard = "remove-shard";
    public const string Rebalance = "rebalance";
    public const string Cancel = "cancel-resize";

    public static void AddToTopology(IResourceBuilder<RedisTopologyResource> builder, RunningTopology topology)
    {
        var (membership, replica) = (topology.Plan.Membership, topology.Resource.RoleNames.Replica);
        if (topology.Plan.Shape.DataNodes == 1)
        {
            return;
        }

        void Add(string name, string display, int spares, Func<ResizeRules, string?, PendingResize> choose, CommandOptions options)
        {
            // Don't use a progress dialog. It would cover the Resize property, and dismissing it would cancel the resize.
            options.UpdateState = context => WhenResizable(context, topology, spares);
            builder.AddCommand(
                name, display, context => ExecuteAsync(context, topology, rules => choose(rules, NodeArgument.GetValue(context))), options);
        }

        // A Raft group has already added this name as an alias.
        if (!topology.Resource.VotesOnMembership)
        {
            Add(AddReplica, "Add replica", spares: 1, (rules, _) => rules.AddReplica(), new()
            {
                Description = "Starts a spare node and waits until it has a copy of the data.",
                IconName = "AddCircle",
            });
        }

        Add(RemoveReplica, $"Remove {replica}", spares: 0, (rules, node) => rules.RemoveReplica(node), new()
        {
            Description = "Removes a node and stops it. If the node is the primary, another node takes over first.",
            IconName = "SubtractCircle",
            Arguments = [NodeArgument.Create(topology.Plan, "Node to remove", $"The last {replica}")],
        });
        if (topology.Plan.Shape.Masters > 1)
        {
            Add(AddShard, "Add shard", spares: 1 + topology.Resource.AsyncReplicasPerMaster, (rules, _) => rules.AddShard(), new()
            {
                Description = "Starts spare nodes as a new shard, and moves an equal share of the slots to it.",
                IconName = "AddSquare",
            });
            Add(RemoveShard, "Remove shard", spares: 0, (rules, node) => rules.RemoveShard(node), new()
            {
                Description = "Moves the slots of a shard to the other shards, and then stops its nodes.",
                IconName = "SubtractSquare",
                Arguments = [NodeArgument.Create(topology.Plan, "Any node of the shard", "The last shard")],
            });
            Add(Rebalance, "Rebalance", spares: 0, (rules, _) => rules.Rebalance(), new()
            {
                Description = "Finishes interrupted slot moves, and divides the slots and replicas evenly among the shards.",
                IconName = "Scales",
            });
        }

        builder.AddCommand(Cancel, "Cancel resize", _ => CancelAsync(topology), new CommandOptions
        {
            Description = "Stops the resize. Nodes that were added and slots that were moved stay where they are.",
            IconName = "DismissCircle",
            UpdateState = _ => membership.Resize is null ? ResourceCommandState.Hidden : ResourceCommandState.Enabled,
        });
    }

    /// <summary>Enables a command while the topology is serving, isn't being resized, and has enough spare nodes.</summary>
    public static ResourceCommandState WhenResizable(UpdateCommandStateContext context, RunningTopology topology, int spares) =>
        topology.Plan.Membership is { Resize: null } membership && membership.Spares.Count >= spares
            ? TopologyCommands.WhenServing(context)
            : ResourceCommandState.Disabled;

    public static async Task<ExecuteCommandResult> ExecuteAsync(
        ExecuteCommandContext context, RunningTopology topology, Func<ResizeRules, PendingResize> choose)
    {
        try
        {
            using var lease = topology.Services.Leases.Acquire(Operation.Resize, topology.Name);
            return CommandResults.Success(await topology.Resizer.ResizeAsync(choose, context.CancellationToken).ConfigureAwait(false));
        }
        catch (Exception failure) when (failure is DistributedApplicationException or RedisException)
        {
            return new()
            {
                Success = false,
                Canceled = failure.InnerException is OperationCanceledException,
                Message = topology.Controller.ReplaceAddresses(failure.Message),
            };
        }
    }

    private static async Task<ExecuteCommandResult> CancelAsync(RunningTopology topology) =>
        CommandResults.Success(await topology.Resizer.CancelAsync().ConfigureAwait(false)
            ? $"The resize of {topology.Name} has stopped"
                + (topology.Plan.Shape.Masters > 1 ? ". To even out the slots, run 'rebalance'" : null)
            : $"{topology.Name} isn't being resized");
}
