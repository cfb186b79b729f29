using RaftNode.Tests.Commands;
using RaftNode.Tests.Server.Features.Acl;
using TestServers;

namespace RaftNode.Tests.Server.Features.Replication.Master;

public sealed class WaitAofTests
{
    [Fact]
    public async Task A_write_counts_only_once_it_is_synced()
    {
        await using var server = await InProcess.StartAsync("--appendonly", "yes", "--appendfsync", "no");
        using var client = new TestConnection(server.Endpoint.Port);
        using var admin = new TestConnection(server.Endpoint.Port);
        Assert.Equal((1, 0), Counts(client, "WAITAOF 1 0 0"));

        client.Do("SET a 1");
        Assert.Equal((0, 0), Counts(client, "WAITAOF 1 0 20"));

        client.Send(CommandRunner.Words("WAITAOF 1 0 0"));
        admin.Do("CONFIG SET appendfsync everysec");
        Assert.Equal(1, client.Receive().AsArray()[0].AsInt64());

        client.Do("CONFIG SET appendfsync always", "BGREWRITEAOF", "SET a 2");
        Assert.Equal((1, 0), Counts(client, "WAITAOF 1 0 0"));
    }

    [Fact]
    public async Task A_newly_enabled_AOF_counts_once_its_base_is_written()
    {
        await using var server = await InProcess.StartAsync();
        using var client = new TestConnection(server.Endpoint.Port);
        client.Do("SET a 1", "CONFIG SET appendonly yes");

        Assert.Equal((1, 0), Counts(client, "WAITAOF 1 0 0"));
        Assert.Equal(1, client.Number("aof_rewrites"));
    }

    [Fact]
    public async Task A_replica_counts_only_if_it_has_synced_its_own_file()
    {
        await using var server = await InProcess.StartAsync();
        await using var other = await InProcess.StartAsync("--appendfsync", "no");
        using var master = new TestConnection(server.Endpoint.Port);
        using var replica = new TestConnection(other.Endpoint.Port);
        await replica.FollowAsync(server.Endpoint.Port);
        master.Do("SET a 1", "WAIT 1 0");
        Assert.Equal((0, 0), Counts(master, "WAITAOF 0 1 20"));
        Assert.Contains("replica instances", replica.Text("WAITAOF 0 0 0"));

        replica.Do("CONFIG SET appendonly yes");
        Assert.Equal((0, 1), Counts(master, "WAITAOF 0 1 0"));
        master.Do("SET a 2", "WAIT 1 0");
        Assert.Equal((0, 0), Counts(master, "WAITAOF 0 1 20"));

        replica.Do("CONFIG SET appendfsync always");
        Assert.Equal((0, 1), Counts(master, "WAITAOF 0 1 0"));
    }

    [Fact]
    public async Task A_group_counts_the_nodes_that_have_the_write_in_their_logs()
    {
        await using var group = await InProcess.FormGroupAsync(3, "--raft.follower-proxy", "yes");
        var leader = await group.LeaderAsync();
        var followers = group.Servers.Where(server => server != leader).ToArray();
        using var client = new TestConnection(followers[0].Endpoint.Port);
        client.Do("SET a 1");
        Assert.Equal((1, 2), Counts(client, "WAITAOF 1 2 0"));

        followers[1].Pause();
        client.Do("SET a 2");
        Assert.Equal((1, 1), Counts(client, "WAITAOF 1 1 0"));
        Assert.Equal((1, 1), Counts(client, "WAITAOF 1 2 20"));
        followers[1].Resume();

        using var waiting = new TestConnection(leader.Endpoint.Port);
        waiting.Send(CommandRunner.Words("WAITAOF 1 3 0"));
        await Eventually.Is(async () => (await RaftGroupServers.SendForTextAsync(leader, "INFO", "clients")).Contains("blocked_clients:1"));
        Assert.Equal("OK", await RaftGroupServers.SendForTextAsync(leader, "RAFT.TRANSFER_LEADER"));
        Assert.StartsWith("UNBLOCKED", waiting.Receive().AsString());
    }

    private static (int Local, int Replicas) Counts(TestConnection client, string request)
    {
        var counts = client.Execute(request).AsArray();
        return ((int)counts[0].AsInt64(), (int)counts[1].AsInt64());
    }
}
