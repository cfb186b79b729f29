using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Lifecycle;

namespace Hosting.Tests.Control.Lifecycle;

public sealed class ShardOwnershipTests
{
    private const int Shards = 3;

    private static readonly ClusterNode Owner = Node("a", "myself,master", epoch: 5, "0-9 20-29");
    private static readonly List<ClusterNode> OwnView = [Owner, Node("b", "master", 2, "10-19"), Node("c", "master", 3, "30-39")];

    [Fact]
    public void A_primary_cannot_confirm_itself() => Assert.False(ShardOwnership.IsConfirmed(Owner, Shards, [OwnView]));

    [Theory]
    [InlineData("master", "connected", true)]
    [InlineData("master,fail?", "connected", false)]
    [InlineData("master,fail", "connected", false)]
    [InlineData("master", "disconnected", false)]
    public void A_peer_confirms_only_a_primary_that_it_considers_healthy(string flags, string link, bool isConfirmed) =>
        Assert.Equal(isConfirmed, ShardOwnership.IsConfirmed(Owner, Shards, [OwnView, Vote(flags, link)]));

    [Theory]
    [InlineData(6, "0-9 20-29", false)]
    [InlineData(6, "29", false)]
    [InlineData(6, "30-39", true)]
    [InlineData(4, "0-9 20-29", true)]
    public void A_newer_claim_to_the_slots_overrules_the_majority(int epoch, string slots, bool isConfirmed) =>
        Assert.Equal(isConfirmed, ShardOwnership.IsConfirmed(Owner, Shards, [OwnView, Vote(), [Node("d", "myself,master", epoch, slots)]]));

    [Fact]
    public void A_report_of_a_successor_counts_until_that_node_contradicts_it()
    {
        List<ClusterNode> report = [Node("c", "myself,master", 3, "30-39"), Node("d", "master", 6, "0 40-49")];

        Assert.False(ShardOwnership.IsConfirmed(Owner, Shards, [OwnView, Vote(), report]));
        Assert.True(ShardOwnership.IsConfirmed(Owner, Shards, [OwnView, Vote(), report, [Node("d", "myself,master", 6, "40-49")]]));
    }

    /// <summary>Returns the view of a peer that knows the owner.</summary>
    private static List<ClusterNode> Vote(string flags = "master", string link = "connected") =>
        [Node("b", "myself,master", 2, "10-19"), Node("a", flags, 5, "0-9 20-29", link)];

    private static ClusterNode Node(string id, string flags, int epoch, string slots, string link = "connected") =>
        ClusterNodesReply.Parse($"{id} 127.0.0.1:1@2 {flags} - 0 0 {epoch} {link} {slots}", new RedisEndpoint("127.0.0.1", 1))[0];
}
