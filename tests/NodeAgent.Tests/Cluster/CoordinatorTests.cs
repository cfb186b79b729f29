using NodeAgent.Topologies.Cluster;
using NodeAgent.Topologies.Cluster.Layout;
using NodeAgent.Topologies.Cluster.Resizing;
using RedisLib.Administration;
using RedisLib.Modes.Cluster;
using RedisLib.Resp;
using static NodeAgent.Tests.Cluster.ScriptedCluster;

namespace NodeAgent.Tests.Cluster;

public sealed class CoordinatorTests
{
    private static readonly string[] Masters =
        [Line("a", 1, "master", "0-99"), Line("b", 2, "master", "100-199"), Line("c", 3, "master", "200-16383")];

    [Fact]
    public async Task New_nodes_get_epochs_and_slots_before_they_meet()
    {
        var cluster = new ScriptedCluster();
        for (var number = 1; number <= 3; number++)
        {
            cluster.Views[number] = [Line($"id{number}", number, "myself,master")];
        }

        await StepAsync(cluster);

        Assert.Equal("n-1 0 5460\nn-2 5461 10921\nn-3 10922 16383\n", cluster.Volume["slot-assignment-v1"]);
        Assert.Equal(
            ["n-2 CLUSTER SET-CONFIG-EPOCH 2", "n-2 CLUSTER ADDSLOTSRANGE 5461 10921", "n-2 CLUSTER MEET fd00::3 6380 16379"],
            cluster.Changes.Where(change => change.StartsWith("n-2", StringComparison.Ordinal)).Distinct());
    }

    [Theory]
    [InlineData("n-3", "master", "-", "n-3")]
    [InlineData("n-3", "slave", "b", "n-2")]
    [InlineData("n-4", "master", "-", "n-1")]
    public async Task An_interrupted_assignment_continues_with_the_unowned_slots(string planned, string role, string master, string owner)
    {
        var cluster = new ScriptedCluster().Agree(Masters[0], Line("b", 2, "master", "100-11999"), Line("c", 3, role, "", master));
        cluster.Volume["slot-assignment-v1"] = $"n-1 0 99\nn-2 100 10921\n{planned} 10922 16383\n";

        await StepAsync(cluster);
        Assert.Equal([$"{owner} CLUSTER ADDSLOTSRANGE 12000 16383"], cluster.Changes);

        Assert.Null(await StepAsync(cluster.Agree(Masters)));
        Assert.Empty(cluster.Volume);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_assignment_whose_plan_was_lost_is_finished_unless_the_cluster_has_been_whole(bool hasBeenWhole)
    {
        var cluster = new ScriptedCluster()
            .Agree(Line("a", 1, "master"), Line("b", 2, "master", "5461-10921"), Line("c", 3, "master", "10922-16383"));
        _ = hasBeenWhole && cluster.Volume.TryAdd("whole", "");

        await StepAsync(cluster);

        Assert.Equal(hasBeenWhole ? [] : ["n-1 CLUSTER ADDSLOTSRANGE 0 5460"], cluster.Changes);
    }

    [Theory]
    [InlineData(true, "", 4)]
    [InlineData(false, "", 0)]
    [InlineData(true, "16383", 0)]
    public async Task An_ID_is_forgotten_only_if_its_node_reports_another_one_and_it_has_no_slots(bool responds, string slots, int count)
    {
        var third = Line("c", 3, "master", slots == "" ? "200-16383" : "200-16382");
        var cluster = new ScriptedCluster(size: 4, replicasPerShard: 1).Agree([.. Masters[..2], third, Line("d", 4, "slave", "", "a")]);
        cluster.Views[2] = [.. cluster.Views[2], Line("old", 4, "master,fail", slots)];
        _ = responds || cluster.Views.Remove(4);

        await StepAsync(cluster);

        Assert.Equal(Enumerable.Range(1, count).Select(number => $"n-{number} CLUSTER FORGET old"), cluster.Changes);
    }

    [Fact]
    public async Task A_replica_keeps_its_data_if_only_its_own_view_has_its_failed_master()
    {
        var cluster = new ScriptedCluster(size: 4, replicasPerShard: 1)
            .Agree(Line("new", 1, "master"), Masters[1], Masters[2], Line("d", 4, "slave", "", "a"));
        cluster.Views[4] = [.. cluster.Views[4], Line("a", 1, "master,noaddr", "0-99")];

        Assert.Equal("waiting for n-1 to respond", await StepAsync(cluster));
        Assert.Empty(cluster.Changes);
    }

    [Fact]
    public async Task Nothing_changes_while_a_failover_leaves_a_shard_without_a_master_in_the_reports()
    {
        var cluster = new ScriptedCluster(size: 4, replicasPerShard: 1)
            .Agree(Line("a", 1, "slave", "", "d"), Masters[1], Masters[2], Line("d", 4, "slave", "", "a"));

        Assert.Equal("waiting for every hash slot to have exactly one primary", await StepAsync(cluster));
        Assert.Empty(cluster.Changes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Slots_are_reassigned_only_if_every_survey_finds_them_without_an_owner(bool recovers)
    {
        string[] handover = [Line("a", 1, "slave", "", "d"), Masters[1], Masters[2], Line("d", 4, "slave", "", "a")];
        var cluster = new ScriptedCluster(size: 4, replicasPerShard: 1);
        cluster.Volume["resharding"] = "";
        for (var slot = 0; slot < 100; slot++)
        {
            cluster.Replies[$"n-2 CLUSTER COUNTKEYSINSLOT {slot}"] = RespValue.Integer(1);
            cluster.Replies[$"n-3 CLUSTER COUNTKEYSINSLOT {slot}"] = RespValue.Integer(0);
        }

        var moves = new SlotMoves(cluster.Node, (_, _) => throw new NotSupportedException());
        await moves.RecoverAsync(await cluster.Agree(handover).SurveyAsync());
        await moves.RecoverAsync(await cluster.Agree([recovers ? Masters[0] : handover[0], .. handover[1..]]).SurveyAsync());
        cluster.Clock.Run(60_000);
        await moves.RecoverAsync(await cluster.Agree(handover).SurveyAsync());

        Assert.Equal(!recovers, cluster.Changes.Contains("n-2 CLUSTER SETSLOT 0 NODE b"));
    }

    [Fact]
    public async Task A_target_without_replicas_that_lost_its_volume_does_not_block_the_resize()
    {
        var cluster = new ScriptedCluster(size: 4).Agree($"{Masters[0]} [5->-old]", Masters[1], Masters[2], Line("d", 4, "master"));
        cluster.Views[1] = [.. cluster.Views[1], Line("old", 4, "master,fail")];
        cluster.Volume["resharding"] = "";

        await StepAsync(cluster);

        Assert.Contains("n-1 CLUSTER FORGET old", cluster.Changes);
    }

    [Theory]
    [InlineData("e", false)]
    [InlineData("c", true)]
    public async Task A_slot_stays_open_while_its_target_and_the_targets_replica_are_down(string masterOfSixth, bool isClosed)
    {
        var cluster = new ScriptedCluster(size: 6, replicasPerShard: 1).Agree(
            $"{Masters[0]} [5->-e]",
            Masters[1],
            Masters[2],
            Line("d", 4, "slave", "", "b"),
            Line("e", 5, "master,fail"),
            Line("f", 6, "slave,fail", "", masterOfSixth));
        cluster.Views.Remove(5);
        cluster.Views.Remove(6);

        var step = OpenSlotPlan.Next(5, [.. (await cluster.SurveyAsync()).Servers.Select(server => server.Report)], hasKeys: _ => false);

        Assert.IsType(isClosed ? typeof(ReshardStep.Run) : typeof(ReshardStep.Wait), step);
    }

    [Theory]
    [InlineData("master", false)]
    [InlineData("master,fail", true)]
    public void A_first_node_whose_name_is_unknown_is_skipped_only_if_it_has_failed(string flags, bool isSkipped) => Assert.Equal(
        isSkipped, CoordinatorLoop.HasFailed(ClusterNodesReply.Parse(Line("a", 1, flags, isNamed: false), new("n-2", 6379)), "n-1"));

    [Theory]
    [InlineData(3, null)]
    [InlineData(4, "a hash slot is open")]
    public async Task An_operators_open_slot_and_uneven_distribution_are_left_alone(int size, string? expected)
    {
        string[] lines = [$"{Masters[0]} [5->-b]", Masters[1], Masters[2], Line("d", 4, "master")];
        var cluster = new ScriptedCluster(size).Agree(lines[..size]);

        Assert.Equal(expected, (await StepAsync(cluster))?.Split(',')[0]);
        Assert.Empty(cluster.Changes);
    }

    [Theory]
    [InlineData(0, "removing n-4", 3)]
    [InlineData(1, "n-4 has no hash slots but still has keys. Move or delete them.", 0)]
    public async Task A_removed_master_is_forgotten_only_if_it_has_no_keys(int keys, string expected, int commands)
    {
        var cluster = new ScriptedCluster().Agree([.. Masters, Line("d", 4, "master")]);
        cluster.Replies["n-4 DBSIZE"] = RespValue.Integer(keys);

        Assert.Equal(expected, await StepAsync(cluster));
        Assert.Equal(commands, cluster.Changes.Count);
    }

    [Theory]
    [InlineData("n-2 maxmemory-policy run allkeys-lru", false, true, null)]
    [InlineData("n-2 maxmemory-policy run allkeys-lru", true, true, "waiting for n-2 to respond")]
    [InlineData("n-2 maxmemory-policy earlier allkeys-lru", false, false, null)]
    [InlineData("n-9 maxmemory-policy run allkeys-lru", false, false, null)]
    public async Task A_setting_is_restored_after_a_crash_unless_its_node_has_restarted(string line, bool fails, bool isSet, string? result)
    {
        const string Restore = "n-2 CONFIG SET maxmemory-policy allkeys-lru";
        var cluster = new ScriptedCluster().Agree(Masters);
        cluster.Volume["resharding-settings-v1"] = $"{line}\n";
        cluster.Replies[Restore] = fails ? RespValue.Error("NOAUTH") : RespValue.SimpleString("OK");

        Assert.Equal(result, await StepAsync(cluster));
        Assert.Equal(isSet ? [Restore] : [], cluster.Changes);
        Assert.Equal(fails, cluster.Volume.Count > 0);
    }

    [Fact]
    public async Task A_first_node_that_lost_its_volume_continues_the_move_from_the_copies_on_the_second_node()
    {
        var cluster = new ScriptedCluster().Agree(Masters);
        var files = new MoveFiles(cluster.Node);
        Assert.True(await files.SaveAsync(MoveFiles.Marker, ""));
        Assert.True(await files.SaveAsync(MoveFiles.Settings, "n-3 maxmemory run 100\n"));
        cluster.Volume.Clear();

        var moves = new SlotMoves(cluster.Node, (_, _) => throw new NotSupportedException());
        await moves.RecoverAsync(await cluster.SurveyAsync());

        Assert.True(moves.IsUnfinished);
        Assert.Equal(["n-3 CONFIG SET maxmemory 100"], cluster.Changes);
        Assert.Equal([MoveFiles.Marker], cluster.Second.Volume.Keys);
    }

    [Fact]
    public async Task A_file_of_a_move_is_kept_until_the_second_node_has_deleted_its_copy()
    {
        var cluster = new ScriptedCluster().Agree(Masters);
        var files = new MoveFiles(cluster.Node);
        await files.SaveAsync(MoveFiles.Marker, "");
        cluster.Views.Remove(2);

        Assert.False(await files.DeleteAsync(MoveFiles.Marker));
        Assert.Contains(MoveFiles.Marker, cluster.Volume);
    }

    [Fact]
    public async Task Settings_that_are_saved_concurrently_are_all_kept()
    {
        var disk = new TaskCompletionSource<bool>();
        var cluster = new ScriptedCluster { SaveResult = disk.Task }.Agree(Masters);
        var file = new SettingsFile(cluster.Node, new(cluster.Node));

        var saves = Task.WhenAll(file.AddAsync(new("n-1", "maxmemory", "run", "1")), file.AddAsync(new("n-2", "maxmemory", "run", "2")));
        disk.SetResult(true);
        await saves;

        Assert.Equal("n-1 maxmemory run 1\nn-2 maxmemory run 2\n", cluster.Second.Volume[MoveFiles.Settings]);
        Assert.Equal(2, file.Settings.Count);
    }

    [Fact]
    public async Task A_setting_can_be_saved_while_the_second_node_is_down_and_is_copied_when_it_returns()
    {
        var cluster = new ScriptedCluster().Agree(Masters);
        var file = new SettingsFile(cluster.Node, new(cluster.Node));
        cluster.Views.Remove(2);

        Assert.Equal("lru", await file.AddAsync(new("n-3", "maxmemory-policy", "run", "lru")));
        await file.RestoreAsync(await cluster.Agree(Masters).SurveyAsync(), except: "maxmemory-policy");

        Assert.Equal("n-3 maxmemory-policy run lru\n", cluster.Second.Volume[MoveFiles.Settings]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_old_IDs_of_a_moves_target_are_kept_while_they_may_lead_to_its_keys(bool hasTargetRejoined)
    {
        var cluster = new ScriptedCluster(size: 6, replicasPerShard: 1).Agree(
            $"{Masters[0]} [5->-old]",
            Masters[1],
            Masters[2],
            Line("d", 4, "slave", "", "b"),
            Line("e", 5, "master"),
            Line("f", 6, "master"));
        cluster.Views[1] = [.. cluster.Views[1], Line("old", 5, "master,fail"), Line("old-replica", 6, "slave,fail", "", "old")];
        _ = hasTargetRejoined || cluster.Views.Remove(5);

        Assert.Equal(hasTargetRejoined ? ["old-replica"] : [], LayoutReader.FindIdsToForget(await cluster.SurveyAsync()));
    }

    private static async Task<string?> StepAsync(ScriptedCluster cluster) =>
        await new Coordinator(cluster.Node, (_, _) => throw new NotSupportedException(), _ => { })
            .StepAsync(await cluster.SurveyAsync(), cluster.Node.Shape);
}
