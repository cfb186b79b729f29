using RedisLib;
using RedisLib.Connections;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Dashboard.Migration;
using TestServers;

namespace Hosting.Tests.Dashboard.Migration;

[Trait("Duration", "Long")]
public sealed class MigrationRunTests
{
    [Fact]
    public async Task A_TLS_topology_migrates_to_Raft_stays_retired_after_a_restart_and_migrates_back()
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
    public async Task A_migrated_source_that_restarted_is_retired_before_later_handlers_can_write_to_it()
    {
        using var folder = new TemporaryDirectory();
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "migrated-from-old"), string.Empty);
        var seed = new TaskCompletionSource<string>();
        await using var application = await TestApplication.StartAsync(builder =>
        {
            var old = builder.AddRedisServer("old").WithRuntime(RedisRuntime.Process).WithPassword(null);
            var group = builder.AddRedisRaft("group", nodes: 1).WithDataDirectory(folder.Path).WithMigrationFrom(old);
            old.OnResourceReady(async (source, _, _) => seed.SetResult(
                await Tool.RunAsync("redis-cli", ["-p", $"{source.DataNodes[0].GetDirectEndpoint().Port}", "SET", "a", "b"])));
            return group;
        });

        Message.Names(await seed.Task.WaitAsync(application.Deadline), "READONLY");
    }

    [Fact]
    public async Task An_external_server_migrates_only_to_an_empty_group_and_apps_get_the_migration_target()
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
        Assert.Contains(
            "wasn't migrated", (await application.TryExecuteAsync("group", "migrate-back")).Message, StringComparison.Ordinal);
        await direct.SendAsync(RedisCommand.Create("REPLICAOF", "NO", "ONE"));
        await application.RunAsync("group-1", "SET", "own", 1);

        Assert.Contains("contains data", (await application.TryExecuteAsync("group", "migrate-in")).Message, StringComparison.Ordinal);
        Assert.Equal(1, (await application.RunAsync("group-1", "DEL", "own")).AsInt64());
        Assert.Contains("old is read-only", (await application.ExecuteAsync("group", "migrate-in")).Message, StringComparison.Ordinal);

        var seen = Path.Combine(folder.Path, "seen");
        await Eventually.Is(() => File.Exists(seen));
        Assert.Contains("Redis__old__MigrationTarget=group", await File.ReadAllLinesAsync(seen));
    }

    [Fact]
    public async Task A_migration_shows_progress_and_requires_a_user_decision_after_the_source_restarts()
    {
        await using var server = await RedisProcess.StartAsync("repl-diskless-sync-delay 3600");
        await using var application = await TestApplication.StartAsync(builder =>
        {
            builder.Configuration["ConnectionStrings:old"] = server.Endpoint.ToString();
            return builder.AddRedisRaft("group", nodes: 1).WithMigrationFrom(builder.AddConnectionString("old"));
        });
        await using var direct = RedisConnection.Create(new() { Mode = RedisMode.MasterReplica, Endpoints = [server.Endpoint] });
        await direct.WriteAsync("count", "1"u8.ToArray());

        var moving = application.ExecuteAsync("group", "migrate-in");
        await application.WaitForPropertyAsync(
            "group", HostedMigration.ProgressName, text => text == "Connecting: waiting for the link, 0 of 1 keys");
        await direct.ExecuteAsync(RedisCommand.Create("CONFIG", "SET", "repl-diskless-sync-delay", 0));
        await moving;

        await application.RunAsync("group-1", "REPLICAOF", "127.0.0.1", 0);
        await using (var retired = new NodeConnection(new() { Endpoint = server.Endpoint }))
        {
            await retired.ExecuteAsync(RedisCommand.Create("REPLICAOF", "NO", "ONE"));
            await retired.ExecuteAsync(RedisCommand.Create("CONFIG", "REWRITE"));
        }

        await application.RunAsync("group-1", "REPLICAOF", "127.0.0.1", server.Endpoint.Port);
        await Eventually.Is(async () =>
            (await application.RunAsync("group-1", "INFO", "replication")).AsString().Contains("streaming", StringComparison.Ordinal));
        await server.RestartAsync();

        Assert.Contains("migrate-keep-copy", (await application.TryExecuteAsync("group", "migrate-in")).Message, StringComparison.Ordinal);
        await application.ExecuteAsync("group", "migrate-keep-copy");
        Assert.Equal(2, (await application.RunAsync("group-1", "INCR", "count")).AsInt64());
        Assert.Contains("no unfinished", (await application.TryExecuteAsync("group", "migrate-cancel")).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Canceling_a_migration_makes_the_source_writable_after_the_target_loses_its_data()
    {
        await using var application = await TestApplication.StartAsync(builder => builder.AddRedisRaft("group", nodes: 1)
            .WithMigrationFrom(builder.AddRedisServer("old").WithRuntime(RedisRuntime.Process)));
        await application.WaitUntilHealthyAsync("old");
        await application.RunAsync("old-1", "INCR", "count");
        await application.RunAsync("old-1", "REPLICAOF", "127.0.0.1", 0);

        Assert.Contains("migrate-cancel", (await application.TryExecuteAsync("group", "migrate-in")).Message, StringComparison.Ordinal);
        await application.ExecuteAsync("group", "migrate-cancel");

        Assert.Equal(2, (await application.RunAsync("old-1", "INCR", "count")).AsInt64());
        await AssertReadOnlyAsync(application, "group-1");
    }

    private static async Task AssertReadOnlyAsync(TestApplication application, string node) =>
        Assert.Equal("READONLY", (await Assert.ThrowsAsync<RedisServerException>(() => application.RunAsync(node, "INCR", "count"))).Code);
}
