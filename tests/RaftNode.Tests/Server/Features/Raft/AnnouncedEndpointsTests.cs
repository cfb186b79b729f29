using RaftNode.Raft.Host;
using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Raft;

namespace RaftNode.Tests.Server.Features.Raft;

public sealed class AnnouncedEndpointsTests
{
    [Theory]
    [InlineData(6379, 16379)]
    [InlineData(55535, 65535)]
    [InlineData(55536, 45536)]
    [InlineData(65535, 55535)]
    public void The_port_for_members_follows_from_that_for_clients_and_is_one(int port, int expected) =>
        Assert.Equal(expected, AnnouncedEndpoints.Of(new GroupSettings(), new ServerSettings { Port = port }).Peer.Port);
}
