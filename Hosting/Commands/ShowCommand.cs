using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Lifecycle;

namespace RedisTopologies.Hosting.Commands;

/// <summary>Implements the command that queries the nodes of a topology and displays the replies in a <see cref="NodeTable"/>.</summary>
internal static class ShowCommand
{
    private static readonly TimeSpan NodePatience = TimeSpan.FromSeconds(2);

    public static async Task<ExecuteCommandResult> ExecuteAsync(ExecuteCommandContext context, RedisTopologyResource topology)
    {
        var controller = context.Services.GetRequiredKeyedService<TopologyController>(topology.Name);
        var table = topology.NodeTable;
        var question = table.QuestionTo(topology);
        var answers = await Task.WhenAll(table.NodesOf(topology).Select(node =>
            controller.AskAsync(node.Name, question, NodePatience, context.CancellationToken))).ConfigureAwait(false);
        return CommandResults.Success(
            $"Node status for {topology.Name}",
            table.Write(answers, controller.EndpointOf, controller.NameOf),
            CommandResultFormat.Markdown,
            displayImmediately: true);
    }
}
