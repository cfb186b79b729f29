using RedisLib;
using RedisLib.Connections;
using RedisTopologies.Hosting.Dashboard;
using TestServers;

namespace Hosting.Tests.Migration;

[Trait("Duration", "Long")]
public sealed class MigrationRunTests
{
    [Fact]
    public async Task A_topology_with_TLS_moves_into_a_group_stays_retired_through_a_restart_and_moves_back()
    {
        await using var application = await TestApplication.StartAsync(builder => builder.AddRedisRaft("group", nodes: 1).WithTls()
            .WithMigrationFrom(builder.AddRedisReplication("old", replicas: 1).WithRuntime(RedisRuntime.Process).WithTls()));
        await application.WaitUntilHealthyAsync("old");
        await application.RunAsync("old-1", "INCR", "count");

        await application.ExecuteAsync("group", "migrate-in");

        Assert.Equal(2, (await application.RunAsync("group-1", "INCR", "count")).AsInt64());
        await application.ExecuteAsync("old", "restart-all");
        await application.WaitForPropertyAsync("old", NodeStatus.TopologyProperty, text => text == "2 of 2 up, retired by a migration");
        Assert.False((await application.TryExecuteAsync("old", "fail-over")).Success);
        await AssertReadOnlyAsync(application, "old-1");

        await application.ExecuteAsync("group", "migrate-back");

        Assert.Equal(3, (await application.RunAsync("old-1", "INCR", "count")).AsInt64());
        await AssertReadOnlyAsync(application, "group-1");
    }

    [Fact]
    public async Task A_connection_string_moves_into_a_group_once_that_is_empty_and_programs_with_both_sides_are_told()
    {
        using var folder = new TemporaryDirectory();
        await using var server = await RedisProcess.StartAsync("repl-diskless-sync no");
        await using var application = await TestApplication.StartAsync(builder =>
        {
            builder.Configuration["ConnectionStrings:old"] = server.Endpoint.ToString();
            var old = builder.AddConnectionString("old");
            var group = builder.AddRedisRaft("group", nodes: 1).WithMigrationFrom(old);
            builder.AddExecutable("program", "sh", folder.Path, "-c", "env > part && mv part seen").WithReference(old).WithReference(group);
            return group;
        });
        await using var direct = new NodeConnection(new() { Endpoint = server.Endpoint });
        await direct.WaitUntilConnectedAsync();
        await direct.SendAsync(RedisCommand.Create("REPLICAOF", "127.0.0.1", 0));
        Assert.Contains("did not come", (await application.TryExecuteAsync("group", "migrate-back")).Message, StringComparison.Ordinal);
        await direct.SendAsync(RedisCommand.Create("REPLICAOF", "NO", "ONE"));
        await application.RunAsync("group-1", "SET", "own", 1);

        Assert.Contains("holds data", (await application.TryExecuteAsync("group", "migrate-in")).Message, StringComparison.Ordinal);
        Assert.Equal(1, (await application.RunAsync("group-1", "DEL", "own")).AsInt64());
        Assert.Contains("old is read-only", (await application.ExecuteAsync("group", "migrate-in")).Message, StringComparison.Ordinal);

        var seen = Path.Combine(folder.Path, "seen");
        await Eventually.Is(() => File.Exists(seen));
        Assert.Contains("Redis__old__MigrationTarget=group", await File.ReadAllLinesAsync(seen));
    }

    private static async Task AssertReadOnlyAsync(TestApplication application, string node) =>
        Assert.Equal("READONLY", (await Assert.ThrowsAsync<RedisServerException>(() => application.RunAsync(node, "INCR", "count"))).Code);
}
