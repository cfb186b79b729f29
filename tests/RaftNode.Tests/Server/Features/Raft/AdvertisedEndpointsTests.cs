using RaftNode.Raft.Host;
using RaftNode.Server.Configuration;
using RaftNode.Server.Features.Raft;

namespace RaftNode.Tests.Server.Features.Raft;

public sealed class AdvertisedEndpointsTests
{
    [Theory]
    [InlineData(6379, 16379)]
    [InlineData(55535, 65535)]
    [InlineData(55536, 45536)]
    [InlineData(65535, 55535)]
    public void The_default_peer_port_is_a_valid_port_derived_from_the_client_port(int port, int expected) =>
        Assert.Equal(expected, AdvertisedEndpoints.Create(new RaftHostSettings(), new ServerSettings { Port = port }).Peer.Port);
}
