using Microsoft.Extensions.Logging.Abstractions;
using RaftNode.Server;
using RaftNode.Server.Configuration;
using RaftNode.Tests.Commands;
using TestServers;

namespace RaftNode.Tests.Server.Features.Replication.Replica;

/// <summary>
/// Tests a replica while it is loading a snapshot. The test runs the replica's event loop manually so that it can send commands during the
/// load.
/// </summary>
public sealed class LoadingTests
{
    [Fact]
    public async Task A_loading_replica_rejects_reads_and_resumes_without_a_full_resync_after_a_disconnect()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var master = new TestConnection(redis.Endpoint.Port);
        using var folder = new TemporaryDirectory();
        master.Do("DEBUG POPULATE 200000");
        var port = FreePorts.Next();
        string[] lines =
            [$"port {port}", "bind 127.0.0.1", $"dir {folder.Path}", "save \"\"", $"replicaof 127.0.0.1 {redis.Endpoint.Port}"];
        var setup = ServerSetup.Read(new CommandLine(null, [.. lines.Select(line => (line, "test"))]));
        using var server = RedisServer.Create(setup, TimeProvider.System, NullLogger.Instance);
        server.Open();
        using var replica = new TestConnection(port);

        RunUntil(server, () => server.Context.IsLoading);
        replica.SendAll([CommandRunner.Words("GET key:1"), CommandRunner.Words("INFO"), CommandRunner.Words("CLIENT KILL TYPE master")]);
        RunUntil(server, () => server.Context.Sessions.All.Any(session => session.LastCommand == "client|kill"));

        Assert.Equal("LOADING", replica.Receive().ErrorCode);
        Assert.Contains("\nloading:1", replica.Receive().AsString(), StringComparison.Ordinal);
        master.Do("SET later 1");
        RunUntil(server, () => server.Context.Databases[0].Count == 200_001);
        Assert.Equal(("1", "1"), (master.InfoField("sync_full"), master.InfoField("sync_partial_ok")));
    }

    private static void RunUntil(RedisServer server, Func<bool> condition)
    {
        using var deadline = new CancellationTokenSource(2 * Eventually.DefaultDeadline);
        while (!condition())
        {
            deadline.Token.ThrowIfCancellationRequested();
            server.RunOnce();
        }
    }
}
