using System.Diagnostics;
using TestServers;

namespace RaftNode.Tests.Server.Features.Persistence.AppendOnly;

/// <summary>
/// Tests AOF behavior when the disk is full. A file size limit simulates the full disk: one write is partial, and later writes fail.
/// </summary>
public sealed class DiskFailureTests
{
    private const string WriteError = "MISCONF Errors writing to the AOF file: ";

    private static readonly byte[][] LargeRequest = ["SET"u8.ToArray(), "k"u8.ToArray(), new byte[100_000]];

    [Fact]
    public async Task Writes_are_rejected_until_the_disk_recovers_and_partial_writes_are_truncated()
    {
        await using var server = await RaftNodeProcess.StartAsync("--appendonly", "yes");
        using var connection = new TestConnection(server.Endpoint.Port);
        connection.Execute("SET a 1");
        var length = new FileInfo(GetIncrementPath(server)).Length;

        LimitFileSize(server, length + 1000);
        connection.Execute(LargeRequest);

        await Eventually.Is(() => connection.Execute("SET b 1").ToString()!.Contains(WriteError, StringComparison.Ordinal));
        Assert.Contains(WriteError, connection.Execute("PING").ToString(), StringComparison.Ordinal);
        Assert.Equal("1", connection.Execute("GET a").AsString());
        Assert.Equal(length, new FileInfo(GetIncrementPath(server)).Length);

        LimitFileSize(server, long.MaxValue);
        await Eventually.Is(() => !connection.Execute("SET b 1").IsError);
        await server.RestartAsync("--appendonly", "yes");
        using var again = new TestConnection(server.Endpoint.Port);
        Assert.Equal(LargeRequest[2].Length, again.Execute("STRLEN k").AsInt64());
        Assert.Equal("1", again.Execute("GET b").AsString());
    }

    [Fact]
    public async Task Keys_that_expire_during_a_disk_failure_are_hidden_without_growing_the_AOF_buffer()
    {
        await using var server = await RaftNodeProcess.StartAsync("--appendonly", "yes");
        using var connection = new TestConnection(server.Endpoint.Port);
        foreach (var key in Enumerable.Range(0, 100))
        {
            connection.Execute($"SET key{key} v PX 2000");
        }

        LimitFileSize(server, new FileInfo(GetIncrementPath(server)).Length + 1000);
        connection.Execute(LargeRequest);
        await Eventually.Is(() => connection.Execute("SET b 1").IsError);
        var waiting = GetAofBufferLength(connection);

        await Eventually.Is(() => Enumerable.Range(0, 100).All(key => connection.Execute($"GET key{key}").IsNull));

        Assert.Equal(waiting, GetAofBufferLength(connection));
        Assert.Equal(101, connection.Execute("DBSIZE").AsInt64());
        LimitFileSize(server, long.MaxValue);
        await Eventually.Is(() => connection.Execute("DBSIZE").AsInt64() == 1);
    }

    [Fact]
    public async Task A_write_error_stops_the_server_when_appendfsync_is_always()
    {
        await using var server = await RaftNodeProcess.StartAsync("--appendonly", "yes", "--appendfsync", "always");
        using var connection = new TestConnection(server.Endpoint.Port);
        connection.Execute("SET a 1");

        LimitFileSize(server, new FileInfo(GetIncrementPath(server)).Length + 1000);

        Assert.ThrowsAny<IOException>(() => connection.Execute(LargeRequest));
        await Eventually.Is(() => !server.IsRunning);
        Assert.Equal(1, server.ExitCode);
        Assert.Contains(
            "Can't recover from AOF write error when the AOF fsync policy is 'always'", server.Errors, StringComparison.Ordinal);
        await server.RestartAsync("--appendonly", "yes");
        using var again = new TestConnection(server.Endpoint.Port);
        Assert.Equal("1", again.Execute("GET a").AsString());
        Assert.True(again.Execute("GET k").IsNull);
    }

    private static string GetAofBufferLength(TestConnection connection) =>
        connection.Execute("INFO persistence").AsString()!.Split("aof_buffer_length:")[1].Split('\r')[0];

    private static string GetIncrementPath(RaftNodeProcess server) =>
        Path.Combine(server.DataDirectory, "appendonlydir", "appendonly.aof.1.incr.aof");

    private static void LimitFileSize(RaftNodeProcess server, long length)
    {
        using var limit = Process.Start(
            "prlimit", ["--pid", $"{server.ProcessId}", $"--fsize={(length == long.MaxValue ? "unlimited" : $"{length}")}:unlimited"]);
        limit.WaitForExit();
        Assert.Equal(0, limit.ExitCode);
    }
}
