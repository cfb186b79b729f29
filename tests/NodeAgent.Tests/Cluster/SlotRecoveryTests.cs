using NodeAgent.Topologies.Cluster.Repair;
using RedisLib.Resp;
using static NodeAgent.Tests.Cluster.ScriptedCluster;

namespace NodeAgent.Tests.Cluster;

/// <summary>Tests how n-1 gets its slots back after losing its volume, when its peers disagree or don't reply.</summary>
public sealed class SlotRecoveryTests
{
    private const string Named = "old fd00::1:6379@16379,n-1 master,fail - 0 0 1 disconnected";
    private const string Unnamed = "old fd00::1:6379@16379 master,fail - 0 0 1 disconnected";
    private const string Third = "third fd00::4:6379@16379,n-4 master,fail - 0 0 5 disconnected";
    private const string Replica = "replica fd00::3:6379@16379,n-3 slave,fail old 0 0 1 disconnected";

    private readonly ScriptedCluster _cluster =
        new ScriptedCluster().Agree(Line("a", 1, "master"), Line("b", 2, "master"), Line("c", 3, "master"));

    [Theory]
    [InlineData($"{Named} 0-99 200 16383", $"{Named} 0-99 200 16383", "0-99 200 16383")]
    [InlineData($"{Named} 0-99", $"{Unnamed} 0-99", "0-99")]
    [InlineData($"{Unnamed} 0-99", Named, "0-99")]
    [InlineData($"{Third} 10-19 [20-<-old]", $"{Named} 0-99", "0-9 20-99")]
    [InlineData($"{Named} 0-99", "old :0@0 master,noaddr - 0 0 1 disconnected 0-99", "0-99")]
    [InlineData($"{Named} 0-99", $"{Third} 0-99", "")]
    [InlineData($"{Named} 0-99", "earlier fd00::2:6379@16379,n-2 master,fail - 0 0 0 disconnected 0-99", "0-99")]
    [InlineData($"{Named} 0-99", Replica, "0-99")]
    [InlineData($"{Named} 0-99", "old fd00::1:6379@16379 master,fail? - 0 0 1 disconnected 0-99", "wait")]
    [InlineData($"{Named} 0-99", "c fd00::3:6379@16379,n-3 slave old 0 0 1 connected", "wait")]
    public async Task A_node_without_data_combines_the_views_of_its_peers(string second, string third, string expected)
    {
        Add(2, second);
        Add(3, third);

        var lost = LostSlots.Find(await _cluster.SurveyAsync(), "n-1", acceptsLoss: false);

        Assert.Equal(expected, lost.CanReclaim ? string.Join(' ', lost.Ranges) : "wait");
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("", true)]
    [InlineData(Replica, false)]
    [InlineData(Replica, true)]
    public async Task Slots_are_not_reclaimed_while_a_node_is_unreachable_unless_the_loss_is_accepted(string third, bool acceptsLoss)
    {
        _cluster.Views.Remove(3);
        Add(2, $"{Named} 0-99\n{third}");

        Assert.Equal(acceptsLoss, LostSlots.Find(await _cluster.SurveyAsync(), "n-1", acceptsLoss).CanReclaim);
    }

    [Fact]
    public async Task Slots_are_claimed_only_with_an_epoch_above_the_current_one()
    {
        Add(2, $"{Named} 0-99");
        _cluster.Replies["n-2 CLUSTER INFO"] = RespValue.BulkString("cluster_current_epoch:5");
        var recovery = new SlotRecovery(_cluster.Node, _cluster.SurveyAsync);

        await recovery.CheckAsync(_cluster.View, _cluster.View[0]);
        Assert.NotNull(recovery.Problem);
        Assert.Empty(_cluster.Changes);

        _cluster.Replies["n-1 CLUSTER INFO"] = _cluster.Replies["n-2 CLUSTER INFO"];
        await recovery.CheckAsync(_cluster.View, _cluster.View[0]);
        Assert.Null(recovery.Problem);
        Assert.Equal(["n-1 CLUSTER BUMPEPOCH", "n-1 CLUSTER ADDSLOTSRANGE 0 99"], _cluster.Changes);
    }

    private void Add(int number, string line) => _cluster.Views[number] = [.. _cluster.Views[number], line];
}
