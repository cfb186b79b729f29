using RaftNode.Tests.Commands;
using RaftNode.Tests.Server.Features.Acl;
using TestServers;

namespace RaftNode.Tests.Server.Features.Replication.Master;

public sealed class GroupMasterTests
{
    /// <summary>Settings with a very long election timeout, so that the leader changes only when the test transfers leadership.</summary>
    private static readonly string[] StableLeader = ["--raft.election-timeout", "3600000", "--repl-ping-replica-period", "3600"];

    [Fact]
    public async Task Replicas_of_any_node_receive_only_Redis_commands_and_survive_a_leadership_transfer()
    {
        await using var group = await RaftGroupServers.FormAsync(2, StableLeader);
        await using var one = await RedisProcess.StartAsync();
        await using var two = await RedisProcess.StartAsync();
        using var leader = new TestConnection(group.Servers[0].Endpoint.Port);
        using var follower = new TestConnection(group.Servers[1].Endpoint.Port);
        using var leaderReplica = new TestConnection(one.Endpoint.Port);
        using var followerReplica = new TestConnection(two.Endpoint.Port);
        leader.Do("SCRIPT LOAD \"return 1\"", "SET a 1");
        await leaderReplica.FollowAsync(group.Servers[0].Endpoint.Port);
        await followerReplica.FollowAsync(group.Servers[1].Endpoint.Port);

        leader.SendRandomCommands(seed: 1, 1000);
        leader.WriteMegabytes(2);
        leader.Do("RAFT.ONCE 1 1 0 INCR once", "ACL SETUSER ann");
        Assert.Equal(("1", "1", "1"), (leader.Field("connected_slaves"), leader.Field("external_replicas"), leader.Text("WAIT 2 1")));
        leader.Do("RAFT.TRANSFER_LEADER");
        await follower.WaitForFieldAsync("role", "master");
        follower.Do("RAFT.ONCE 1 2 1 INCR once");

        foreach (var (replica, node) in new[] { (leaderReplica, leader), (followerReplica, follower) })
        {
            await replica.WaitForSameDataAsync(follower);
            Assert.Equal((1, 0), (node.Number("sync_full"), replica.Number("unexpected_error_replies")));
        }

        using var reader = new StreamClient(group.Servers[0].Endpoint.Port);
        follower.Do("FLUSHALL");
        await leader.WaitForSameDataAsync(follower);
        reader.Synchronize();
        follower.Do("MULTI", "SET a 1", "SET b 2", "EXEC");
        Assert.Equal(["SELECT 0", "MULTI", "SET a 1", "SET b 2", "EXEC"], reader.Next(5));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task An_uncommitted_write_of_a_deposed_leader_appears_in_no_stream_or_snapshot()
    {
        await using var group = await RaftGroupServers.FormAsync(3, StableLeader);
        await using var redis = await RedisProcess.StartAsync();
        var port = group.Servers[0].Endpoint.Port;
        using var deposed = new TestConnection(port);
        using var writer = new TestConnection(port);
        using var replica = new TestConnection(redis.Endpoint.Port);
        using var early = new StreamClient(port);
        using var late = new StreamClient(port);
        early.Synchronize();
        await replica.FollowAsync(port);
        var others = await Task.WhenAll(group.Servers.Skip(1).Select(other => RaftGroupServers.InfoAsync(other, "raft_node_id")));
        deposed.Do("SET before 1", "WAIT 2 0");
        deposed.Do($"RAFT.DEBUG CUTOFF {string.Join(' ', others)}");
        var offset = deposed.Number("external_repl_offset");

        writer.Send(CommandRunner.Words("SET uncommitted 1"));
        await Eventually.Is(() => deposed.Number("external_repl_offset") > offset);
        Assert.StartsWith("+FULLRESYNC", late.Execute("PSYNC ? -1"));
        await Task.WhenAll(group.Servers.Skip(1).Select(other => group.RestartAsync(other, "--raft.election-timeout", "600")));
        await Eventually.Is(
            async () => await RaftGroupServers.SendForTextAsync(await group.LeaderAsync(group.Servers[0]), "SET", "after", "1") == "OK",
            MasterConnections.WaitTimeout);
        deposed.Do("RAFT.DEBUG CUTOFF");

        Assert.DoesNotContain("uncommitted", early.ReadToEnd());
        Assert.Empty(late.ReadToEnd().Trim());
        await Eventually.Is(() => replica.Text("EXISTS before after") == "2", MasterConnections.WaitTimeout);
        await Eventually.Is(() => replica.Text("DBSIZE") == "2");
    }
}
