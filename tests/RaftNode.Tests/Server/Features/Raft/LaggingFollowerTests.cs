using System.Text;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport;
using RaftNode.Tests.Raft.Transport;
using TestServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>Tests a follower whose leader returns a read index but never sends the entries up to that index.</summary>
public sealed class LaggingFollowerTests
{
    private const string ClusterId = "0123456789abcdef0123456789abcdef";
    private const ulong Leader = 2;
    private const long Term = 7;

    /// <summary>A read index beyond the end of the log.</summary>
    private const long FarAhead = 1000;

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_read_is_redirected_to_the_leader_if_the_follower_does_not_catch_up()
    {
        var round = 0L;
        using var leader = new TransportNode(
            Leader, change: settings => settings with { Cluster = ClusterId, Secret = Encoding.UTF8.GetBytes(RaftGroupServers.Secret) })
        {
            OnTick = transport => transport.Send(new HeartbeatRequest(Leader, 1, Term, Commit: 0, ++round)),
            OnMessage = Confirm,
        };
        await using var servers = await InProcess.StartNodesAsync(0);
        var port = FreePorts.Next();

        // Use a short election timeout, because CREATE and the read wait for multiples of it. This follower can't win an election.
        var follower = await servers.AddServerAsync("--raft.port", $"{port}", "--raft.election-timeout", "600");
        leader.SetMembers(TransportNodes.Members([(1, port), (Leader, leader.Port)]));
        string[] members = ["1", $"127.0.0.1:{port}", $"{follower.Endpoint}", $"{Leader}", $"127.0.0.1:{leader.Port}", "127.0.0.1:1"];
        Assert.Equal(
            $"OK {ClusterId}", $"{await RaftGroupServers.SendAsync(follower, ["RAFT.CLUSTER", "CREATE", ClusterId, "1", .. members])}");
        await Eventually.Is(async () => await RaftGroupServers.InfoAsync(follower, "raft_leader_id") == $"{Leader}");
        using var reader = new TestConnection(follower.Endpoint.Port);

        Assert.Equal("MOVED 15495 127.0.0.1:1", $"{reader.Execute("GET a")}");
        Assert.Contains(leader.Received, message => message is ReadIndexRequest);

        static void Confirm(PeerTransport transport, RaftMessage message)
        {
            if (message is ReadIndexRequest request)
            {
                transport.Send(new ReadIndexReply(Leader, request.From, Term, request.Number, IsConfirmed: true, FarAhead));
            }
        }
    }
}
