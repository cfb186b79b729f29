using TestServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests that the nodes of a Raft group support the CLUSTER subcommands that Redis Cluster clients and operators expect.</summary>
public sealed class ClusterCommandTests
{
    [Fact]
    public async Task Every_node_supports_CLUSTER_REPLICAS_GETKEYSINSLOT_and_HELP()
    {
        await using var group = await InProcess.FormGroupAsync(3);
        var leader = await group.LeaderAsync();
        using var atLeader = new TestConnection(leader.Endpoint.Port);
        Assert.Equal("OK", atLeader.Execute("MSET {a}1 1 {a}2 2 b 3").AsString());
        var id = atLeader.Execute("CLUSTER MYID").AsString();
        var others = group.Servers.Where(server => server != leader).Select(server => $"{server.Endpoint}").Order().ToArray();

        foreach (var server in group.Servers)
        {
            using var connection = new TestConnection(server.Endpoint.Port);
            await Eventually.Is(() => $"{connection.Execute("EXISTS b")}" == "1");

            Assert.Equal(
                others, connection.Execute($"CLUSTER REPLICAS {id}").AsArray().Select(line => line.AsString().Split(' ', '@')[1]).Order());
            var keysInSlot = connection.Execute("CLUSTER GETKEYSINSLOT 15495 10").AsArray().Select(key => key.AsString()).Order();
            Assert.Equal("[{a}1, {a}2]", $"[{string.Join(", ", keysInSlot)}]");
            Assert.Single(connection.Execute("CLUSTER GETKEYSINSLOT 15495 1").AsArray());
            Assert.StartsWith("CLUSTER <subcommand>", $"{connection.Execute("CLUSTER HELP").AsArray()[0]}", StringComparison.Ordinal);
        }
    }
}
