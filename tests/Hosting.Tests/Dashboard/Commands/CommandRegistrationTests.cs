using RedisTopologies.Hosting.Dashboard.Commands;

namespace Hosting.Tests.Dashboard.Commands;

public sealed class CommandRegistrationTests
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
        Message.Names(result.Message, "probe", "cache", outcome, "partially completed");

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
    public async Task All_commands_of_all_topologies_and_nodes_explain_their_failures()
    {
        var builder = TestApplication.NewBuilder();
        builder.AddRedisReplication("replication").WithFaultInjection();
        builder.AddRedisSentinel("sentinel").WithRepl();
        builder.AddRedisCluster("cluster");
        builder.AddRedisRaft("raft");
        await using var application = await builder.PrepareAsync();
        var commands =
            from resource in builder.Resources
            where resource is RedisTopologyResource or IRedisNodeResource
            from command in resource.Annotations.OfType<ResourceCommandAnnotation>()
            select command.ExecuteCommand.Method.DeclaringType!.DeclaringType;

        Assert.Equal(typeof(CommandRegistration), Assert.Single(commands.Distinct()));
    }
}
