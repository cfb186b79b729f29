using RedisTopologies.Hosting.Commands;

namespace Hosting.Tests.Commands;

public sealed class CommandFailuresTests
{
    [Theory]
    [InlineData("was canceled")]
    [InlineData("timed out")]
    [InlineData("failed (no room)")]
    [InlineData("failed")]
    public async Task A_failed_command_reports_what_happened_and_what_to_do(string outcome)
    {
        using var caller = new CancellationTokenSource();
        var builder = TestApplication.NewBuilder();
        var topology = builder.AddRedisServer("cache");
        topology.AddCommand("probe", "Probe", FailAsync, new CommandOptions());
        await using var application = builder.Build();

        var result = await application.ResourceCommands.ExecuteCommandAsync(topology.Resource, "probe", caller.Token);

        Assert.Equal((false, caller.IsCancellationRequested), (result.Success, result.Canceled));
        Assert.StartsWith(
            $"The command probe on cache {outcome} and may have partially completed. Check", result.Message, StringComparison.Ordinal);

        async Task<ExecuteCommandResult> FailAsync(ExecuteCommandContext context)
        {
            await (outcome == "was canceled" ? caller.CancelAsync() : Task.CompletedTask);
            return outcome switch
            {
                "failed" => CommandResults.Failure(""),
                "failed (no room)" => throw new IOException("no room"),
                _ => throw new OperationCanceledException(context.CancellationToken),
            };
        }
    }

    [Fact]
    public void All_commands_of_all_topologies_and_nodes_explain_their_failures()
    {
        var commands =
            from mode in Enum.GetValues<RedisLib.RedisMode>()
            let topology = TestTopologies.Add(TestApplication.NewBuilder(), mode).WithRuntime(RedisRuntime.Process).Resource
            from resource in topology.Nodes.Append<IResource>(topology)
            from command in resource.Annotations.OfType<ResourceCommandAnnotation>()
            select command.ExecuteCommand.Method.DeclaringType!.DeclaringType;

        Assert.Equal(typeof(CommandFailures), Assert.Single(commands.Distinct()));
    }
}
