using NodeAgent.Core.Messages;

namespace NodeAgent.Core.Nodes;

/// <summary>Runs the commands that an operator or a deployment sends to a node.</summary>
internal sealed class OperatorCommands(Node node, ServerRunner server, Resizer resizer, BackgroundTasks tasks)
{
    /// <summary>The time for a promotion, which may have to wait for several nodes that don't reply.</summary>
    private static readonly TimeSpan PromoteTimeout = TimeSpan.FromSeconds(30);

    public async Task<CommandResult> RunAsync(IReadOnlyList<string> command) => command switch
    {
        ["leave"] => await RunAsync(role => role.LeaveAsync(), ServerRunner.RoleTimeout),
        ["leave", var successor] => await RunAsync(role => role.HandOverAsync(successor), ServerRunner.RoleTimeout),
        ["demote"] => await RunAsync(role => Task.FromResult(role.Demote()), Node.ReplyTimeout),
        ["promote"] => await RunAsync(role => role.PromoteAsync(), PromoteTimeout),
        ["resized"] or ["resized", ""] => resizer.Check(shape: null),
        ["resized", var shape] => resizer.Check(shape),
        _ => new(false, $"unknown command: {string.Join(' ', command)}"),
    };

    private async Task<CommandResult> RunAsync(Func<Role, Task<CommandResult>> start, TimeSpan timeout)
    {
        if (!node.IsActive || server.Role is not { } role)
        {
            return new(false, node.IsStopping ? "the node is stopping" : "the server isn't running; see the node's log");
        }

        var command = start(role);
        tasks.Add(command);
        await node.Changed.WaitAsync(command, timeout);
        return command.IsCompleted
            ? await command
            : new(false, $"the command didn't finish within {timeout.TotalSeconds} seconds, and may still take effect; see the node's log");
    }
}
