using RedisLib;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.Files;
using TestServers;
using FreePorts = RedisTopologies.Hosting.Planning.LocalMachine.FreePorts;

namespace Hosting.Tests.Control;

/// <summary>Tests the data of version 0.7 and earlier, whose nodes have no records because the AppHost saved their roles.</summary>
[Trait("Duration", "Long")]
public sealed class EarlierDataTests : IDisposable
{
    private const string Key = "origin";

    private static readonly string[] Nodes = ["cache-1", "cache-2", "cache-3"];

    private readonly TemporaryDirectory _data = new();

    [Theory]
    [InlineData("cache-1", "cache-2", "cache-3")]
    [InlineData("cache-1", "cache-3")]
    public async Task The_saved_primary_or_else_a_current_replica_provides_the_data(params string[] withFiles)
    {
        await WriteAsync(withFiles);
        WriteState(RedisMode.MasterReplica, inSync: Nodes, current: ["cache-2", "cache-3"]);

        await using var application = await BeginAsync(RedisMode.MasterReplica);

        await application.WaitUntilHealthyAsync("cache");
        await AssertOriginAsync(application, withFiles.Contains("cache-2") ? "cache-2" : "cache-3", Nodes);
    }

    [Fact]
    public async Task A_later_failover_in_the_files_of_the_sentinels_takes_precedence()
    {
        await WriteAsync(Nodes);
        var ports = WriteState(RedisMode.Sentinel, inSync: Nodes, current: Nodes).Ports;
        await File.WriteAllLinesAsync(
            Path.Combine(Directory.CreateDirectory(Path.Combine(_data.Path, "cache-sentinel-1")).FullName, "redis.conf"),
            [$"sentinel monitor mymaster 127.0.0.1 {ports["cache-3"].Port} 2", "sentinel config-epoch mymaster 1"]);

        await using var application = await BeginAsync(RedisMode.Sentinel);

        await application.WaitUntilHealthyAsync("cache");
        await AssertOriginAsync(application, "cache-3", Nodes);
    }

    [Fact]
    public async Task A_second_primary_keeps_its_data_until_the_operator_discards_it()
    {
        await WriteAsync(Nodes);
        var ports = WriteState(RedisMode.MasterReplica, inSync: ["cache-2", "cache-3"], current: ["cache-2", "cache-3"]).Ports;

        await using var application = await BeginAsync(RedisMode.MasterReplica);

        await WaitForAdviceAsync(application, "'demote'");
        await AssertOriginAsync(application, "cache-1", "cache-1");
        await application.RunAsync("cache-1", "REPLICAOF", "127.0.0.1", ports["cache-2"].Port);
        await application.WaitUntilHealthyAsync("cache");
        await AssertOriginAsync(application, "cache-2", Nodes);
    }

    [Fact]
    public async Task A_primary_that_has_replaced_its_files_with_empty_ones_does_not_erase_a_replica()
    {
        await WriteAsync("cache-2", "cache-3");
        await File.WriteAllBytesAsync(Path.Combine(_data.Path, "cache-2", "appendonlydir", "appendonly.aof.1.incr.aof"), []);
        WriteState(RedisMode.MasterReplica, inSync: Nodes, current: ["cache-1", "cache-2"]);

        await using var application = await BeginAsync(RedisMode.MasterReplica);

        await application.WaitUntilHealthyAsync("cache");
        await AssertOriginAsync(application, "cache-3", Nodes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Without_the_state_file_the_operator_chooses_the_primary(bool isFirstRunInterrupted)
    {
        await WriteAsync("cache-1", "cache-2");
        if (isFirstRunInterrupted)
        {
            await using var interrupted = await TestApplication.BeginAsync(builder =>
            {
                builder.AddRedisReplication("cache").WithRuntime(RedisRuntime.Process).WithDataDirectory(_data.Path);
                builder.Eventing.Subscribe<BeforeResourceStartedEvent>((starting, _) =>
                    starting.Resource is IRedisNodeResource ? throw new IOException("The node can't start.") : Task.CompletedTask);
            });
            await Eventually.Is(() => File.Exists(Path.Combine(_data.Path, TopologyDirectory.StateFile)));
        }

        await using var application = await BeginAsync(RedisMode.MasterReplica);

        await WaitForAdviceAsync(application, "fail-over-to-this");
        await AssertOriginAsync(application, "cache-1", "cache-1");
        await application.ExecuteAsync("cache-2", "fail-over-to-this");
        await application.WaitUntilHealthyAsync("cache");
        await AssertOriginAsync(application, "cache-2", Nodes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Tier", "Nightly")]
    public async Task A_cluster_primary_outranks_its_predecessor(bool hasPredecessorSteppedDown)
    {
        const string ShardKey = "{bbb}origin";
        const string Successor = "cache-4";
        await using (var first = await BeginAsync(RedisMode.Cluster))
        {
            await first.WaitUntilHealthyAsync("cache");
            await first.RunAsync("cache-1", "SET", ShardKey, "old");
            await (hasPredecessorSteppedDown ? first.ExecuteAsync(Successor, "fail-over-to-this") : Task.CompletedTask);
            await first.ExecuteAsync("cache-1", CommandNames.Kill);
            await Eventually.Is(async () => (await first.RunAsync(Successor, "SET", ShardKey, "new")).AsString() == "OK");
        }

        string[] agentFiles = ["record-v1", "ballots-v1", "node-ids-v1", "shape", "whole"];
        agentFiles.SelectMany(name => Directory.GetFiles(_data.Path, name, SearchOption.AllDirectories)).ToList().ForEach(File.Delete);
        await using var second = await BeginAsync(RedisMode.Cluster);

        await second.WaitUntilHealthyAsync("cache");
        Assert.Equal("new", (await second.RunAsync(Successor, "GET", ShardKey)).AsString());
    }

    public void Dispose() => _data.Dispose();

    private static Task<string> WaitForAdviceAsync(TestApplication application, string command) => application.WaitForPropertyAsync(
        "cache-1", NodeStatus.ProblemProperty, text => text?.Contains(command, StringComparison.Ordinal) == true);

    private static async Task AssertOriginAsync(TestApplication application, string origin, params string[] nodes)
    {
        foreach (var node in nodes)
        {
            Assert.Equal(origin, (await application.RunAsync(node, "GET", Key)).AsString());
        }
    }

    private Task<TestApplication> BeginAsync(RedisMode mode) => TestApplication.BeginAsync(builder =>
        TestTopologies.Add(builder, mode).WithRuntime(RedisRuntime.Process).WithDataDirectory(_data.Path));

    /// <summary>Gives each node an append-only file in which a key has the node's name.</summary>
    private async Task WriteAsync(params string[] nodes)
    {
        foreach (var node in nodes)
        {
            var directory = Directory.CreateDirectory(Path.Combine(_data.Path, node, "appendonlydir")).FullName;
            await File.WriteAllBytesAsync($"{directory}/appendonly.aof.1.incr.aof", RedisCommand.Create("SET", Key, node).Wire);
            await File.WriteAllTextAsync($"{directory}/appendonly.aof.manifest", "file appendonly.aof.1.incr.aof seq 1 type i\n");
        }
    }

    /// <summary>Writes a state file in which <c>cache-2</c> is the primary.</summary>
    private PersistedState WriteState(RedisMode mode, string[] inSync, string[] current)
    {
        var ports = Nodes.ToDictionary(node => node, _ => new NodePorts(FreePorts.Take(1)[0], BusPort: null), StringComparer.Ordinal);
        var state = new PersistedState("cache", mode, RedisRuntime.Process, ports, "cache-2", inSync) { Current = current };
        File.WriteAllText(Path.Combine(_data.Path, TopologyDirectory.StateFile), state.ToJson());
        return state;
    }
}
