using RaftNode.Tests;
using RedisLib.Administration;
using TestServers;

namespace RedisLib.IntegrationTests.Modes;

/// <summary>
/// Tests servers on which administrative commands have been renamed. The client must keep working and log each unavailable command at most
/// once.
/// </summary>
public sealed class RenamedCommandsTests
{
    private const string Hidden = "HIDDEN";

    /// <summary>
    /// Gets the test cases. Each case has the mode, the renamed command, and whether the client must log that the command is unavailable.
    /// </summary>
    public static TheoryData<RedisMode, string, bool> Renamed => new()
    {
        { RedisMode.MasterReplica, "ROLE", true },
        { RedisMode.MasterReplica, "INFO", false },
        { RedisMode.MasterReplica, "CONFIG", false },
        { RedisMode.MasterReplica, "CLIENT", false },
        { RedisMode.Sentinel, "ROLE", true },
        { RedisMode.Sentinel, "INFO", false },
        { RedisMode.Sentinel, "CONFIG", false },
        { RedisMode.Sentinel, "CLIENT", false },
        { RedisMode.Cluster, "ROLE", true },
        { RedisMode.Cluster, "INFO", false },
        { RedisMode.Cluster, "CONFIG", false },
        { RedisMode.Cluster, "CLIENT", false },
        { RedisMode.Cluster, "READONLY", true },
        { RedisMode.Raft, "ROLE", true },
        { RedisMode.Raft, "INFO", false },
        { RedisMode.Raft, "CONFIG", false },
        { RedisMode.Raft, "CLIENT", false },
    };

    [Theory]
    [MemberData(nameof(Renamed))]
    [Trait("Duration", "Long")]
    public async Task Writes_and_reads_succeed_and_the_renamed_command_is_logged_at_most_once(RedisMode mode, string command, bool isLogged)
    {
        await using var servers = await StartAsync(mode, command);
        using var logs = new RecordedLogs();
        await using var connection = RedisConnection.Create(
            servers.Options with { ClientName = "test", ReadFrom = ReadPreference.Replica }, logs);

        await Eventually.Is(async () => (await connection.WriteAsync("key", "value"u8.ToArray())).ServedBy == connection.MasterEndpoint);
        await Eventually.Is(async () =>
            await connection.ReadAsync("key") is { Text: "value" } read
                && read.ServedBy == connection.MasterEndpoint == (command == "READONLY"));

        // The client may still be connecting to a newly discovered replica when the master serves the read, so wait for the log entry.
        int CountLogEntries() => logs.Entries.Count(entry => Equals(entry.Fields.GetValueOrDefault("Command"), command));
        await Eventually.Is(() => CountLogEntries() > 0 || !isLogged);
        Assert.InRange(CountLogEntries(), 0, 1);
    }

    private static async Task<RunningTopology> StartAsync(RedisMode mode, string command)
    {
        if (mode == RedisMode.Raft)
        {
            var group = await InProcess.StartNodesAsync(3, "--rename-command", command, "");
            await FormAsync(group.Specification);
            return new RunningTopology(Raft.RaftGroup.OptionsFor(group), group);
        }

        var rename = $"rename-command {command} {Hidden}{command}";
        if (mode == RedisMode.Cluster)
        {
            var cluster = await ClusterServers.StartAsync(masters: 1, configLines: rename);
            await FormAsync(cluster.Specification);
            return new RunningTopology(FormedTopology.OptionsFor(cluster), cluster);
        }

        var master = await RedisProcess.StartAsync(rename);
        var replica = await RedisProcess.StartAsync(rename, $"replicaof {master.Endpoint.Host} {master.Endpoint.Port}");
        if (mode == RedisMode.MasterReplica)
        {
            return new RunningTopology(new RedisOptions { Mode = mode, Endpoints = [master.Endpoint, replica.Endpoint] }, master, replica);
        }

        var sentinel = await RedisProcess.StartAsync(new RedisProcessOptions
        {
            IsSentinel = true,
            ConfigLines =
            [
                $"sentinel monitor {SentinelServers.ServiceName} {master.Endpoint.Host} {master.Endpoint.Port} 1",
                $"sentinel rename-command {SentinelServers.ServiceName} {command} {Hidden}{command}",
            ],
        });
        return new RunningTopology(
            new RedisOptions { Mode = mode, Endpoints = [sentinel.Endpoint], ServiceName = SentinelServers.ServiceName },
            master,
            replica,
            sentinel);
    }

    private static async Task FormAsync(TopologySpecification specification)
    {
        await using var administrator = TopologyAdministrator.Create(specification);
        await administrator.FormAsync(CancellationToken.None);
    }

    /// <summary>Holds the servers of a running topology and the options for connecting to it.</summary>
    private sealed class RunningTopology(RedisOptions options, params IAsyncDisposable[] servers) : IAsyncDisposable
    {
        public RedisOptions Options { get; } = options;

        public async ValueTask DisposeAsync()
        {
            foreach (var server in servers)
            {
                await server.DisposeAsync();
            }
        }
    }
}
