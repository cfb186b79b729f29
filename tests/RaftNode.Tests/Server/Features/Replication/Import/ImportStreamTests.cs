using RaftNode.Tests.Server.Features.Acl;
using TestServers;

namespace RaftNode.Tests.Server.Features.Replication.Import;

/// <summary>Tests that a group imports the stream state that Redis 8 added.</summary>
public sealed class ImportStreamTests
{
    private const string OlderWrite = "XADD stream 1-1 field value";
    private const string NewerWrite = "XCFGSET stream IDMP-MAXSIZE 7";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Imported_producer_limits_survive_a_restart(bool isInSnapshot)
    {
        using var server = new InProcessServer("repl-diskless-sync-delay 0");
        using var master = server.Connect();
        await using var group = await InProcess.FormGroupAsync(1, "--raft.election-timeout", "300");
        var node = group.Servers[0];
        master.Do(isInSnapshot ? [OlderWrite, NewerWrite] : [OlderWrite]);

        Assert.Equal("OK", ImportServers.Execute(node, $"REPLICAOF 127.0.0.1 {server.Port}"));
        await Eventually.Is(() => ImportServers.Execute(node, "XLEN stream") == "1");
        if (!isInSnapshot)
        {
            master.Do(NewerWrite);
        }

        await Eventually.Is(() => HasNewerData(node));

        Assert.Equal("OK", ImportServers.Execute(node, "REPLICAOF NO ONE"));
        await group.RestartAsync(node);
        await Eventually.Is(() => HasNewerData(group.Servers[0]));
    }

    private static bool HasNewerData(RaftNodeProcess node) =>
        ImportServers.Execute(node, "XINFO STREAM stream").Contains("idmp-maxsize, 7", StringComparison.Ordinal);
}
