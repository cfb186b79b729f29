using NodeAgent.Core.Messages;
using NodeAgent.Core.Shards;
using NodeAgent.Topologies.Cluster;
using NodeAgent.Topologies.Cluster.Repair;
using RedisLib.Resp;
using static NodeAgent.Tests.Cluster.ScriptedCluster;

namespace NodeAgent.Tests.Cluster;

public sealed class RepairTests
{
    private const string Manifest = "appendonlydir/appendonly.aof.manifest";

    private readonly ScriptedCluster _cluster = new ScriptedCluster()
        .Agree(Line("a", 1, "slave", "", "b"), Line("b", 2, "master", "0-99"), Line("c", 3, "master", "100-16383"));

    [Theory]
    [InlineData("0-99", "shard")]
    [InlineData("0-16383", "winner")]
    public async Task A_copy_stays_in_its_shard_only_if_a_new_master_has_exactly_the_slots_of_the_old_one(string slots, string expected)
    {
        _cluster.Volume["ballots-v1"] = "shard shard\nballot shard 1002 n-2\n";
        _cluster.Volume["record-v1"] = "1002 n-2 5 confirmed aof stopped";
        _cluster.Volume[Manifest] = "";
        var rules = new ClusterRules(_cluster.Node);
        var shard = new Shard(_cluster.Node, rules, () => throw new NotSupportedException());
        await shard.Copy.RestoreAsync(earlier: null);
        await rules.RefreshAsync();

        _cluster.Agree(Line("a", 1, "slave", "", "winner"), Line("b", 2, "master"), Line("winner", 3, "master", slots));
        await rules.RefreshAsync();

        Assert.Equal(expected, rules.GetShard(shard.Copy, shard.Ballots));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public async Task A_master_that_knows_no_replica_resumes_only_with_a_majority_of_the_masters(int replies, bool mayResume)
    {
        _cluster.Agree(Line("a", 1, "master", "0-9"), Line("b", 2, "master", "10-99"), Line("c", 3, "master", "100-16383"));
        var rules = new ClusterRules(_cluster.Node);
        await rules.RefreshAsync();
        NodeStatus[] statuses = [.. Enumerable.Range(1, replies).Select(number => new NodeStatus($"n-{number}", _cluster.Address))];

        Assert.Equal(mayResume, rules.GetPromotionBlocker(statuses, isForced: false) is null);
    }

    [Fact]
    public async Task A_healthy_node_sends_nothing_after_its_first_check()
    {
        var (peers, readiness) = (new PeerRepair(_cluster.Node), new ClusterReadiness(_cluster.Node));
        async Task<int> CheckAsync()
        {
            await peers.MeetAsync(_cluster.View);
            await peers.FollowMasterAsync(_cluster.View, _cluster.View[0]);
            await readiness.CheckAsync(_cluster.View, _cluster.View[0]);
            return _cluster.Requests;
        }

        Assert.Equal(await CheckAsync(), await CheckAsync());
        Assert.Null(readiness.Problem);
    }

    [Theory]
    [InlineData("c fd00::9:6379@16379,n-3 master - 0 0 1 disconnected")]
    [InlineData("c fd00::9:6379@16379,n-3 master - 5 0 1 connected")]
    [InlineData("c :0@0,n-3 master,noaddr - 0 0 1 disconnected")]
    public async Task A_peer_that_has_moved_is_met_at_the_address_that_its_agent_reports(string entry)
    {
        _cluster.Views[1][2] = entry;
        var peers = new PeerRepair(_cluster.Node);

        await peers.MeetAsync(_cluster.View);
        await peers.MeetAsync(_cluster.View);

        Assert.Equal(["n-1 CLUSTER MEET fd00::3 6380 16379"], _cluster.Changes.Distinct());
    }

    [Fact]
    public async Task A_replica_follows_its_master_to_a_new_address()
    {
        _cluster.Views[1][1] = Line("b", 9, "master", "0-99");

        await new PeerRepair(_cluster.Node).FollowMasterAsync(_cluster.View, _cluster.View[0]);

        Assert.Equal(["n-1 CLUSTER REPLICATE b"], _cluster.Changes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_that_misses_a_slot_is_ready_only_if_it_has_known_all_slots_before(bool wasWhole)
    {
        await (wasWhole ? new ClusterReadiness(_cluster.Node).CheckAsync(_cluster.View, _cluster.View[0]) : Task.CompletedTask);
        _cluster.Views[1][2] = Line("c", 3, "master");
        var readiness = new ClusterReadiness(_cluster.Node);

        await readiness.CheckAsync(_cluster.View, _cluster.View[0]);

        Assert.Equal(wasWhole, readiness.Problem is null);
    }

    [Theory]
    [InlineData("myself,master", "", "n-2", false)]
    [InlineData("myself,master", "", "n-1", true)]
    [InlineData("myself,master", "0-99", "n-2", true)]
    [InlineData("myself,master", "[5-<-b]", "n-2", true)]
    [InlineData("myself,slave", "", "n-2", true)]
    public async Task Only_a_detached_replica_starts_without_its_files(string flags, string slots, string recorded, bool keepsFiles)
    {
        _cluster.Volume["nodes.conf"] = $"{Line("a", 1, flags, slots)}\nvars currentEpoch 3 lastVoteEpoch 0\n";
        var (files, _) = CreateFiles(recorded);

        await files.PrepareAsync();

        Assert.Equal(keepsFiles ? 2 : 0, _cluster.Volume.Values.Count(text => text == "keys"));
    }

    [Fact]
    public async Task A_detached_replica_rewrites_its_files_after_any_earlier_rewrite_has_ended()
    {
        var (files, shard) = CreateFiles("n-2");
        await shard.Copy.RestoreAsync(earlier: null);
        _cluster.Views[1] = [Line("a", 1, "myself,master")];
        _cluster.Replies["n-1 INFO persistence"] = RespValue.BulkString("aof_enabled:1\naof_rewrite_in_progress:1");

        await files.CheckAsync(_cluster.View[0]);
        Assert.Empty(_cluster.Changes);

        _cluster.Replies.Clear();
        await files.CheckAsync(_cluster.View[0]);
        Assert.Equal(["n-1 BGREWRITEAOF"], _cluster.Changes);
        Assert.True(files.AreOutdated(_cluster.View[0]));

        await files.CheckAsync(_cluster.View[0]);
        Assert.False(files.AreOutdated(_cluster.View[0]));
        Assert.DoesNotContain("dump.rdb", _cluster.Volume.Keys);
    }

    private (DetachedFiles Files, Shard Shard) CreateFiles(string recordedMaster)
    {
        _cluster.Volume[Manifest] = _cluster.Volume["dump.rdb"] = "keys";
        _cluster.Volume["record-v1"] = $"5 {recordedMaster} 10 confirmed aof stopped\n";
        var shard = new Shard(_cluster.Node, new ClusterRules(_cluster.Node), () => throw new NotSupportedException());
        return (new(_cluster.Node, shard), shard);
    }
}
