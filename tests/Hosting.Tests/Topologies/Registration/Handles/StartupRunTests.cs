using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Hosting.Tests.Network.Relay;
using RedisLib;
using RedisTopologies.Hosting.Dashboard.Commands;
using TestServers;

// These tests use Aspire's experimental lifetime and terminal APIs.
#pragma warning disable ASPIREPERSISTENCE001, ASPIRETERMINAL001

namespace Hosting.Tests.Topologies.Registration.Handles;

public sealed class StartupRunTests
{
    [Fact]
    [Trait("Duration", "Long")]
    public async Task Nodes_honor_explicit_start_and_dependencies_and_events_reach_the_Redis_resource()
    {
        var events = new ConcurrentQueue<string>();
        Task Record(string name)
        {
            events.Enqueue(name);
            return Task.CompletedTask;
        }

        await using var application = await TestApplication.BeginAsync(builder =>
        {
            builder.AddRedisServer("usual").WithRuntime(RedisRuntime.Process);
            builder.AddRedisServer("manual").WithRuntime(RedisRuntime.Process).WithExplicitStart();
            var seed = builder.AddExecutable("seed", "true", ".").WithExplicitStart();
            TestTopologies.Upgrade(builder.AddRedis("seeded").WaitForCompletion(seed), RedisMode.MasterReplica)
                .WithUrl($"http://localhost/{builder.AddParameter("page", "own")}")
                .OnConnectionStringAvailable((_, _, _) => Record("connection string"))
                .OnBeforeResourceStarted((_, _, _) => Record("starting"))
                .OnResourceReady((_, _, _) => Record("ready"))
                .OnResourceStopped((_, _, _) => Record("stopped"));
        });

        await application.WaitUntilHealthyAsync("usual");
        Assert.Equal(KnownResourceStates.NotStarted, await application.StateAsync("manual"));
        Assert.Equal(KnownResourceStates.Waiting, await application.StateAsync("seeded"));
        await Assert.ThrowsAnyAsync<RedisException>(() => application.RunAsync("manual-1", "PING"));
        await Assert.ThrowsAnyAsync<RedisException>(() => application.RunAsync("seeded-1", "PING"));

        await application.ExecuteAsync("seed", KnownResourceCommands.StartCommand);
        await application.ExecuteAsync("manual", KnownResourceCommands.StartCommand);
        await application.WaitUntilHealthyAsync("seeded");
        await application.WaitForAsync("seeded", row => row.Urls.Any(url => url is { Url: "http://localhost/own", IsInactive: false }));
        await application.ExecuteAsync("seeded", KnownResourceCommands.StopCommand);
        await Eventually.Is(() => events.Count == 4);
        Assert.Equal(["connection string", "starting", "ready", "stopped"], events);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_topology_whose_dependency_failed_can_be_started_after_the_fix()
    {
        using var directory = new TemporaryDirectory();
        await using var application = await TestApplication.BeginAsync(builder => builder.AddRedisServer("cache")
            .WithRuntime(RedisRuntime.Process).WaitForCompletion(builder.AddExecutable("seed", "test", directory.Path, "-e", "fixed")));
        await application.WaitForStateAsync("cache-1", KnownResourceStates.FailedToStart);

        await File.WriteAllTextAsync(Path.Combine(directory.Path, "fixed"), "");
        await application.ExecuteAsync("seed", KnownResourceCommands.StartCommand);
        await application.WaitForAsync("seed", row => row.ExitCode == 0);
        await application.ExecuteAsync("cache", KnownResourceCommands.StartCommand);
    }

    [Theory]
    [Trait("Duration", "Long")]
    [InlineData(RedisMode.Sentinel)]
    [InlineData(RedisMode.Raft)]
    [Trait("Tier", "Nightly")]
    public async Task Persistent_nodes_outlive_the_AppHost_and_restart_when_a_setting_changes(RedisMode mode)
    {
        using var directory = new TemporaryDirectory();
        var name = $"c{Guid.NewGuid():N}"[..12];
        var runs = new List<int[]>();
        try
        {
            foreach (var memory in (string[])["100mb", "100mb", "200mb"])
            {
                await using var application = await TestApplication.BeginAsync(builder =>
                {
                    // An AppHost saves generated secrets in user secrets. Tests have no user secrets, so set fixed values.
                    builder.Configuration[$"Parameters:{name}-password"] = TestApplication.Password;
                    builder.Configuration[$"Parameters:{name}-raft-secret"] = TestApplication.Password;
                    TestTopologies.Upgrade(builder.AddRedis(name), mode).WithPersistentLifetime().WithArgs("--maxmemory", memory)
                        .AsTopology().WithTls().WithDataDirectory(directory.Path);
                });
                await application.WaitUntilHealthyAsync(name);
                var topology = application.Resource<RedisTopologyResource>(name);
                var nodes = topology.DataNodes.Concat(topology.Sentinels);
                runs.Add(await Task.WhenAll(nodes.Select(node => application.ProcessIdAsync(node.Name))));
                await using var client = await PlainClient.ConnectAsync(topology);
                Assert.Equal(runs.Count, (await client.ExecuteAsync(RedisCommand.Create("INCR", "runs"))).AsInt64());
                await application.ExecuteAsync(name, "fail-over");
            }

            Assert.Equal(runs[0], runs[1]);
            Assert.Empty(runs[2][..3].Intersect(runs[1]));
        }
        finally
        {
            Kill(runs.SelectMany(ids => ids));
        }
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Writes_after_a_failover_without_the_AppHost_survive_a_reboot()
    {
        using var directory = new TemporaryDirectory();
        var name = $"c{Guid.NewGuid():N}"[..12];
        var (processes, ports) = (new List<int>(), new List<string>());
        async Task<TestApplication> StartAsync()
        {
            var application = await TestApplication.BeginAsync(builder => builder.AddRedisSentinel(name, replicas: 1, sentinels: 1)
                .WithRuntime(RedisRuntime.Process).WithPassword(null).WithPersistentLifetime().WithDataDirectory(directory.Path));
            await application.WaitUntilHealthyAsync(name);
            var topology = application.Resource<RedisTopologyResource>(name);
            processes.AddRange(await Task.WhenAll(topology.Nodes.Select(node => application.ProcessIdAsync(node.Name))));
            ports.AddRange(topology.DataNodes.Select(node => $"{topology.CreatePlan().GetPorts(node.Name).Port}"));
            return application;
        }

        try
        {
            await (await StartAsync()).DisposeAsync();
            await Tool.RunAsync("redis-cli", ["-p", ports[0], "set", "key", "before"]);
            Signals.Send(processes[0], Signals.Kill);
            await Eventually.Is(async () => (await Tool.RunAsync("redis-cli", ["-p", ports[1], "set", "key", "after"])).Trim() == "OK");
            await Eventually.Is(async () => (await File.ReadAllTextAsync($"{directory.Path}/{name}-sentinel-1/redis.conf"))
                .Contains($"monitor mymaster 127.0.0.1 {ports[1]}", StringComparison.Ordinal));
            Kill(processes);

            // Wait until the killed processes are reaped, as they would be after a reboot. Otherwise, the orchestrator would adopt them.
            await Eventually.Is(() => !processes.Exists(id => Directory.Exists($"/proc/{id}")));
            await using var restarted = await StartAsync();
            Assert.Equal("after", (await restarted.RunAsync($"{name}-1", "GET", "key")).AsString());
        }
        finally
        {
            Kill(processes);
        }
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public async Task A_persistent_server_whose_port_was_in_use_becomes_healthy_when_it_is_started_again()
    {
        using var directory = new TemporaryDirectory();
        var name = $"c{Guid.NewGuid():N}"[..12];
        var port = FreePorts.Next();
        using var other = new TcpListener(IPAddress.Loopback, port);
        other.Start();
        await using var application = await TestApplication.BeginAsync(builder => builder.AddRedisServer(name)
            .WithRuntime(RedisRuntime.Process).WithPorts(port).WithPersistentLifetime().WithDataDirectory(directory.Path));
        await application.Notifications.WaitForResourceAsync(name, KnownResourceStates.FailedToStart, application.Deadline);

        other.Stop();
        var node = application.Resource<IRedisNodeResource>($"{name}-1");
        await application.ExecuteAsync(node.Name, KnownResourceCommands.StartCommand);
        try
        {
            await application.Notifications.WaitForResourceAsync(name, KnownResourceStates.Running, application.Deadline);
            await application.WaitUntilHealthyAsync(name);
        }
        finally
        {
            Kill([await application.ProcessIdAsync(node.Name)]);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Duration", "Long")]
    public async Task The_repl_command_line_connects_and_authenticates(bool tls)
    {
        await using var application = await TestApplication.StartAsync(builder => builder.AddRedisServer("cache").WithTls(tls).WithRepl());
        var options = await ReplCommand.GetLaunchOptionsAsync(
            application.Services.Running("cache"), application.Resource<IRedisNodeResource>("cache-1"), application.Deadline);

        string[] variables = [.. options.EnvironmentVariables.Select(variable => $"{variable.Key}={variable.Value}")];
        Assert.Equal(
            "OK", (await Tool.RunAsync("env", [.. variables, options.Executable, .. options.Arguments], input: "set a b\n")).Trim());
        await application.ExecuteAsync("cache", "repl");
    }

    [Fact]
    public async Task A_start_handler_of_a_node_runs_after_its_configuration_is_written()
    {
        string[] files = [];
        await using var application = await TestApplication.BeginAsync(builder =>
        {
            var server = builder.AddRedisServer("cache").WithRuntime(RedisRuntime.Process);
            builder.CreateResourceBuilder((RedisNodeProcessResource)server.Resource.DataNodes[0]).OnBeforeResourceStarted((node, _, _) =>
            {
                files = Directory.GetFiles(node.WorkingDirectory, "*.conf");
                return Task.CompletedTask;
            });
        });
        await application.WaitUntilHealthyAsync("cache");

        Assert.Single(files);
    }

    private static void Kill(IEnumerable<int> processes)
    {
        foreach (var id in processes.Distinct().Where(id => Directory.Exists($"/proc/{id}")))
        {
            Signals.Send(id, Signals.Kill);
        }
    }
}
