using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Dashboard.Commands;

namespace RedisTopologies.Hosting.Topologies.Raft;

/// <summary>Implements the dashboard commands that are specific to Raft groups.</summary>
internal static class RaftCommands
{
    public const string TakeSnapshot = "take-snapshot";

    private static readonly RedisCommand HealCommand = RedisCommand.Create("RAFT.DEBUG", "CUTOFF");

    /// <summary>The maximum time to wait for a snapshot. Writing several gigabytes of data can take this long.</summary>
    private static readonly TimeSpan SnapshotTimeout = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(2);

    public static void AddToGroup(IResourceBuilder<RedisTopologyResource> builder, RunningTopology group) =>
        builder.AddCommand(TakeSnapshot, "Take snapshot", context => TakeSnapshotAsync(context, group), new CommandOptions
        {
            Description = "Takes a snapshot on every reachable node and compacts its Raft log.",
            IconName = "Camera",
            UpdateState = TopologyCommands.WhenRunning,
        });

    /// <inheritdoc cref="ICustomCommands.SelfPartition"/>
    public static Task<ExecuteCommandResult> SetPartitionedAsync(
        RunningTopology group, IRedisNodeResource node, bool isPartitioned, CancellationToken cancellationToken) =>
        isPartitioned ? PartitionAsync(group.Controller, node, cancellationToken) : HealAsync(group.Controller, node, cancellationToken);

    private static async Task<ExecuteCommandResult> TakeSnapshotAsync(ExecuteCommandContext context, RunningTopology group)
    {
        var controller = group.Controller;
        var nodes = group.Plan.DataNodes.Where(node =>
            controller.GetNodeDescription(node.Name) is { Role: not NodeRole.Unknown, Raft.Id: not 0 })
            .ToArray();
        var replies = await Task.WhenAll(nodes.Select(node =>
            controller.QueryAsync(node.Name, RedisCommand.Create("RAFT.SNAPSHOT"), SnapshotTimeout, context.CancellationToken)))
            .ConfigureAwait(false);
        var rows = replies.Select(reply => new[] { reply.Node, reply.Reply is null ? reply.Error : "taken" });
        var errors = replies.Where(reply => reply.Reply is null).Select(reply => $"{reply.Node}: {reply.Error}");
        return nodes.Length == 0 || replies.Any(reply => reply.Reply is null)
            ? CommandResults.Failure($"Not every node took a snapshot: {string.Join("; ", errors.DefaultIfEmpty("no node responded"))}")
            : CommandResults.Success(
                $"{nodes.Length} nodes took a snapshot", MarkdownTable.Write(["node", "snapshot"], rows), CommandResultFormat.Markdown);
    }

    /// <summary>
    /// Simulates a network partition between a node and its current peers. Nodes that join the group later can still reach the node.
    /// </summary>
    private static async Task<ExecuteCommandResult> PartitionAsync(
        TopologyController controller, IRedisNodeResource node, CancellationToken cancellationToken)
    {
        var info = await controller.QueryAsync(node.Name, RaftPeers.InfoCommand, NodeTimeout, cancellationToken)
            .ConfigureAwait(false);
        if (info.Reply is not { } reply)
        {
            return CommandResults.Failure($"{node.Name}: {info.Error}");
        }

        RedisArgument[] peers = [.. RaftPeers.GetPeerIds(ReplyFields.ParseInfo(reply)).Select(id => (RedisArgument)id)];
        if (peers.Length == 0)
        {
            return CommandResults.Failure($"{node.Name} can't be partitioned because it has no peers.");
        }

        var cut = await controller.QueryAsync(
            node.Name,
            RedisCommand.Create("RAFT.DEBUG", ["CUTOFF", .. peers]),
            NodeTimeout,
            cancellationToken).ConfigureAwait(false);
        if (cut.Reply is null)
        {
            return CommandResults.Failure($"{node.Name}: {cut.Error}");
        }

        await controller.ShowPartitionedAsync(node, isPartitioned: true).ConfigureAwait(false);
        controller.RecordFault(node.Name, "was partitioned");
        return CommandResults.Success($"{node.Name} is partitioned from its peers");
    }

    private static async Task<ExecuteCommandResult> HealAsync(
        TopologyController controller, IRedisNodeResource node, CancellationToken cancellationToken)
    {
        var healed = await controller.QueryAsync(node.Name, HealCommand, NodeTimeout, cancellationToken).ConfigureAwait(false);
        if (healed.Reply is null)
        {
            return CommandResults.Failure($"{node.Name}: {healed.Error}");
        }

        await controller.ShowPartitionedAsync(node, isPartitioned: false).ConfigureAwait(false);
        return CommandResults.Success($"{node.Name} is no longer partitioned from its peers");
    }
}
