using RedisTopologies.Hosting.Control;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>Implements the command that queries the nodes of a topology and displays the replies in a <see cref="NodeTable"/>.</summary>
internal static class ShowCommand
{
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(2);

    public static async Task<ExecuteCommandResult> ExecuteAsync(ExecuteCommandContext context, RunningTopology topology)
    {
        var controller = topology.Controller;
        var table = ICustomCommands.For(topology.Resource).NodeTable;
        var query = table.GetQuery(topology.Resource);
        var replies = await Task.WhenAll(table.GetNodes(topology.Plan).Select(node =>
            controller.QueryAsync(node.Name, query, NodeTimeout, context.CancellationToken))).ConfigureAwait(false);
        return CommandResults.Success(
            $"Node status for {topology.Name}",
            table.Write(replies, controller.GetEndpoint, controller.GetName),
            CommandResultFormat.Markdown,
            displayImmediately: true);
    }
}
