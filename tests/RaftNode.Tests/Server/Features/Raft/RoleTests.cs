using RedisLib.Resp;
using TestServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>
/// Tests that all commands that report a node's role agree with each other, because different clients use different commands.
/// </summary>
public sealed class RoleTests
{
    private const string Master = "master";
    private const string Replica = "replica";

    [Fact]
    public async Task All_commands_on_all_nodes_report_consistent_roles()
    {
        await using var group = await InProcess.FormGroupAsync(3, "--raft.election-timeout", "4000");
        await AssertRolesAsync(group, await group.LeaderAsync());
        var former = await group.LeaderAsync();

        await RaftGroupServers.SendAsync(former, "RAFT.TRANSFER_LEADER");

        await AssertRolesAsync(group, await group.LeaderAsync(except: former));
    }

    [Fact]
    public async Task A_server_without_a_group_reports_itself_as_a_replica_without_a_master()
    {
        await using var group = await InProcess.StartNodesAsync(1);
        using var connection = new TestConnection(group.Servers[0].Endpoint.Port);

        Assert.Equal(
            [(Replica, ""), (Replica, ""), (Replica, "")],
            GetReportedRoles(connection).Select(reported => (reported.Role, reported.Master.Trim(':', '0'))));
        Assert.Empty(connection.Execute("CLUSTER SLOTS").AsArray());
    }

    private static async Task AssertRolesAsync(RaftGroupServers group, RaftNodeProcess leader)
    {
        var expected = group.Servers.Select(server => (Address: $"{server.Endpoint}", Role: server == leader ? Master : Replica)).Order()
            .ToArray();
        foreach (var server in group.Servers)
        {
            using var connection = new TestConnection(server.Endpoint.Port);

            // A follower learns about a new leader shortly after the election.
            await Eventually.Is(() => connection.Execute("CLUSTER SLOTS").AsArray().Count == 1);

            var master = server == leader ? "" : $"{leader.Endpoint}";
            Assert.All(
                GetReportedRoles(connection),
                reported => Assert.Equal((server == leader ? Master : Replica, master), (reported.Role, reported.Master)));
            Assert.Equal(expected, Nodes(connection).Order());
            Assert.Equal(expected, Slots(connection).Order());
            Assert.Equal(expected, Shards(connection).Order());
        }
    }

    /// <summary>Returns the node's role and its master's address as reported by HELLO, INFO, and ROLE.</summary>
    private static IEnumerable<(string Role, string Master)> GetReportedRoles(TestConnection connection)
    {
        var hello = Map(connection.Execute("HELLO"));
        var role = connection.Execute("ROLE").AsArray();
        var info = connection.Execute("INFO replication server cluster").AsString().Split("\r\n")
            .Select(line => line.Split(':', 2)).Where(line => line.Length == 2).ToDictionary(line => line[0], line => line[1]);

        // The node reports standalone mode because the keyspace isn't sharded, but it also supports cluster clients.
        Assert.Equal(("standalone", "standalone", "1"), ($"{hello["mode"]}", info["redis_mode"], info["cluster_enabled"]));
        var master = info.TryGetValue("master_host", out var host) ? $"{host}:{info["master_port"]}" : "";
        yield return ($"{hello["role"]}", master);
        yield return (NormalizeRole(info["role"]), master);
        yield return (NormalizeRole($"{role[0]}"), $"{role[0]}" == Master ? "" : $"{role[1]}:{role[2]}");
    }

    private static IEnumerable<(string Address, string Role)> Nodes(TestConnection connection) =>
        from line in connection.Execute("CLUSTER NODES").AsString().Split('\n', StringSplitOptions.RemoveEmptyEntries)
        let fields = line.Split(' ')
        select (fields[1].Split('@')[0], NormalizeRole(fields[2].Replace("myself,", "", StringComparison.Ordinal)));

    /// <summary>Returns the address and role of each node in CLUSTER SLOTS. The first node of a slot range is the master.</summary>
    private static IEnumerable<(string Address, string Role)> Slots(TestConnection connection) =>
        connection.Execute("CLUSTER SLOTS").AsArray()[0].AsArray().Skip(2)
            .Select((node, index) => ($"{node.AsArray()[0]}:{node.AsArray()[1]}", index == 0 ? Master : Replica));

    private static IEnumerable<(string Address, string Role)> Shards(TestConnection connection) =>
        from node in Map(connection.Execute("CLUSTER SHARDS").AsArray()[0])["nodes"].AsArray()
        let fields = Map(node)
        select ($"{fields["ip"]}:{fields["port"]}", $"{fields["role"]}");

    private static string NormalizeRole(string role) => role == "slave" ? Replica : role;

    private static Dictionary<string, RespValue> Map(RespValue reply) =>
        reply.AsArray().Chunk(2).ToDictionary(pair => pair[0].AsString(), pair => pair[1]);
}
