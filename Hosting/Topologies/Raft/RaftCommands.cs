using Microsoft.Extensions.DependencyInjection;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Commands;
using RedisTopologies.Hosting.Dashboard;
using RedisTopologies.Hosting.Figures;
using RedisTopologies.Hosting.Lifecycle;

namespace RedisTopologies.Hosting.Topologies.Raft;

/// <summary>Implements the dashboard commands that are specific to Raft groups.</summary>
internal static class RaftCommands
{
    public const string TakeSnapshot = "take-snapshot";
    public const string Partition = "partition";
    public const string Heal = "heal";

    private static readonly RedisCommand HearAll = RedisCommand.Create("RAFT.DEBUG", "CUTOFF");

    /// <summary>The maximum time to wait for a snapshot. Writing several gigabytes of data can take this long.</summary>
    private static readonly TimeSpan SnapshotPatience = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan NodePatience = TimeSpan.FromSeconds(2);

    public static void AddToGroup(IResourceBuilder<RedisTopologyResource> group) =>
        group.AddCommand(TakeSnapshot, "Take snapshot", context => TakeSnapshotAsync(context, group.Resource), new CommandOptions
        {
            Description = "Takes a snapshot on every reachable node and compacts its Raft log.",
            IconName = "Camera",
            UpdateState = TopologyCommands.WhenRunning,
        });

    public static void AddToNode(IResourceBuilder<IRedisNodeResource> node)
    {
        node.AddCommand(Partition, "Partition from peers", context => PartitionAsync(context, node.Resource), new CommandOptions
        {
            Description = "Simulates a network partition between this node and its peers. Clients can still connect to the node.",
            ConfirmationMessage =
                $"Partition {node.Resource.Name} from its peers? Without a quorum, the node can't serve reads or writes.",
            IconName = "PlugDisconnected",
            UpdateState = context =>
                IsPartitioned(context.ResourceSnapshot) ? ResourceCommandState.Hidden : NodeCommands.WhenRunning(context),
        });
        node.AddCommand(Heal, "Heal", context => HealAsync(context, node.Resource), new CommandOptions
        {
            Description = "Ends the simulated network partition and reconnects the node to its peers.",
            IconName = "PlugConnected",
            UpdateState = context => IsPartitioned(context.ResourceSnapshot) ? ResourceCommandState.Enabled : ResourceCommandState.Hidden,
        });
    }

    private static async Task<ExecuteCommandResult> TakeSnapshotAsync(ExecuteCommandContext context, RedisTopologyResource group)
    {
        var controller = context.Services.GetRequiredKeyedService<TopologyController>(group.Name);
        var nodes = group.DataNodes.Where(node => controller.DescriptionOf(node.Name) is { Role: not NodeRole.Unknown, Raft.Id: not 0 })
            .ToArray();
        var answers = await Task.WhenAll(nodes.Select(node =>
            controller.AskAsync(node.Name, RedisCommand.Create("RAFT.SNAPSHOT"), SnapshotPatience, context.CancellationToken)))
            .ConfigureAwait(false);
        var rows = answers.Select(answer => new[] { answer.Node, answer.Reply is null ? answer.Problem : "taken" });
        var problems = answers.Where(answer => answer.Reply is null).Select(answer => $"{answer.Node}: {answer.Problem}");
        return nodes.Length == 0 || answers.Any(answer => answer.Reply is null)
            ? CommandResults.Failure($"Not every node took a snapshot: {string.Join("; ", problems.DefaultIfEmpty("no node responded"))}")
            : CommandResults.Success(
                $"{nodes.Length} nodes took a snapshot", MarkdownTable.Write(["node", "snapshot"], rows), CommandResultFormat.Markdown);
    }

    /// <summary>
    /// Simulates a network partition between a node and its current peers. Nodes that join the group later can still reach the node.
    /// </summary>
    private static async Task<ExecuteCommandResult> PartitionAsync(ExecuteCommandContext context, IRedisNodeResource node)
    {
        var controller = NodeCommands.Controller(context, node);
        var said = await controller.AskAsync(node.Name, RaftMembers.Question, NodePatience, context.CancellationToken)
            .ConfigureAwait(false);
        if (said.Reply is not { } reply)
        {
            return CommandResults.Failure($"{node.Name}: {said.Problem}");
        }

        RedisArgument[] peers = [.. RaftMembers.PeerIds(ReplyFields.OfInfo(reply)).Select(id => (RedisArgument)id)];
        if (peers.Length == 0)
        {
            return CommandResults.Failure($"{node.Name} can't be partitioned because it has no peers.");
        }

        var cut = await controller.AskAsync(
            node.Name,
            RedisCommand.Create("RAFT.DEBUG", ["CUTOFF", .. peers]),
            NodePatience,
            context.CancellationToken).ConfigureAwait(false);
        if (cut.Reply is null)
        {
            return CommandResults.Failure($"{node.Name}: {cut.Problem}");
        }

        await controller.ShowPartitionedAsync(node, isPartitioned: true).ConfigureAwait(false);
        return CommandResults.Success($"{node.Name} is partitioned from its peers");
    }

    private static async Task<ExecuteCommandResult> HealAsync(ExecuteCommandContext context, IRedisNodeResource node)
    {
        var controller = NodeCommands.Controller(context, node);
        var healed = await controller.AskAsync(node.Name, HearAll, NodePatience, context.CancellationToken).ConfigureAwait(false);
        if (healed.Reply is null)
        {
            return CommandResults.Failure($"{node.Name}: {healed.Problem}");
        }

        await controller.ShowPartitionedAsync(node, isPartitioned: false).ConfigureAwait(false);
        return CommandResults.Success($"{node.Name} is no longer partitioned from its peers");
    }

    private static bool IsPartitioned(CustomResourceSnapshot snapshot) =>
        NodeCommands.Property(snapshot, NodeStatus.PartitionedProperty) is not null;
}
