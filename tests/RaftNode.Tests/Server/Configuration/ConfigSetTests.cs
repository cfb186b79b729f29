using RaftNode.Tests.Commands;
using RedisLib.Resp;
using TestServers;

namespace RaftNode.Tests.Server.Configuration;

/// <summary>Tests that CONFIG SET applies multiple settings atomically, including settings that have immediate side effects.</summary>
public sealed class ConfigSetTests
{
    [Theory]
    [InlineData("CONFIG SET appendonly no maxmemory abc", "'maxmemory') - argument must be a memory value")]
    [InlineData("CONFIG SET appendonly no timeout 7 bind 192.0.2.1", "'bind') - Failed to bind to specified addresses.")]
    public void The_AOF_stays_enabled_when_another_setting_in_the_request_is_rejected(string request, string error)
    {
        using var server = new InProcessServer("appendonly yes");
        using var connection = server.Connect();

        var replies = ExecuteAll(connection, request, "INFO persistence", "CONFIG GET appendonly", "CONFIG GET timeout");

        Assert.Contains(error, replies[0].ToString(), StringComparison.Ordinal);
        Assert.Contains("aof_enabled:1", replies[1].AsString(), StringComparison.Ordinal);
        Assert.Contains("aof_rewrite_in_progress:0", replies[1].AsString(), StringComparison.Ordinal);
        Assert.Contains("aof_rewrite_scheduled:0", replies[1].AsString(), StringComparison.Ordinal);
        Assert.Equal("yes", replies[2].AsArray()[1].AsString());
        Assert.Equal("0", replies[3].AsArray()[1].AsString());
    }

    [Fact]
    public async Task The_AOF_is_created_in_the_directory_set_by_the_same_request()
    {
        using var folder = new TemporaryDirectory();
        using var server = new InProcessServer("enable-protected-configs yes");
        using var connection = server.Connect();

        Assert.Equal("OK", connection.Execute($"CONFIG SET appendonly yes dir {folder.Path}").AsString());

        await Eventually.Is(() => Task.FromResult(Directory.Exists(Path.Combine(folder.Path, "appendonlydir"))));
    }

    [Fact]
    public void A_setting_that_cannot_be_rolled_back_is_reported_in_the_error()
    {
        using var oldDirectory = new TemporaryDirectory();
        using var newDirectory = new TemporaryDirectory();
        var folder = Directory.CreateDirectory(Path.Combine(oldDirectory.Path, "data")).FullName;
        using var server = new InProcessServer("enable-protected-configs yes", $"dir {folder}");
        using var connection = server.Connect();
        Directory.Delete(folder);

        var reply = connection.Execute($"CONFIG SET timeout 7 dir {newDirectory.Path} bind 192.0.2.1").ToString();

        Assert.Contains(
            "CONFIG SET failed (possibly related to argument 'bind') - Failed to bind to specified addresses. "
            + "The change to 'dir' could not be rolled back: No such file or directory",
            reply,
            StringComparison.Ordinal);
        Assert.Equal("0", connection.Execute("CONFIG GET timeout").AsArray()[1].AsString());
        Assert.Equal(newDirectory.Path, connection.Execute("CONFIG GET dir").AsArray()[1].AsString());
    }

    [Theory]
    [InlineData("hz 20", "'hz') - background tasks always run ten times per second")]
    [InlineData("RDMA-port 6390", "'RDMA-port') - RDMA is not supported, so clients could not connect")]
    [InlineData("nosuch 1", "ERR Unknown option or number of arguments for CONFIG SET - 'nosuch'")]
    public void An_unsupported_Redis_setting_is_rejected_with_the_reason(string setting, string error)
    {
        using var server = new InProcessServer();
        using var connection = server.Connect();
        Assert.Contains(error, connection.Execute($"CONFIG SET timeout 7 {setting}").ToString(), StringComparison.Ordinal);
        Assert.Equal("0", connection.Execute("CONFIG GET timeout").AsArray()[1].AsString());
    }

    private static IReadOnlyList<RespValue> ExecuteAll(TestConnection connection, params string[] lines) =>
        connection.ExecuteAll([.. lines.Select(CommandRunner.Words)]);
}
