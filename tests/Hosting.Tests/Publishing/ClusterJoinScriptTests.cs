using RedisTopologies.Hosting.Publishing;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>
/// Tests how a published cluster node gets its slots when its peers disagree or don't reply. The deployment suite uses real servers.
/// </summary>
public sealed class ClusterJoinScriptTests
{
    private const string Named = "old 10.0.0.1:6379@16379,n1 master,fail - 0 0 1 disconnected";
    private const string Unnamed = "old 10.0.0.1:6379@16379 master,fail - 0 0 1 disconnected";
    private const string Other = "other 10.0.0.2:6379@16379,n2 myself,master - 0 0 2 connected";

    [Theory]
    [InlineData($"{Named} 0-99 200 16383", $"{Named} 0-99 200 16383", "0 99 200 200 16383 16383")]
    [InlineData($"{Named} 0-99", $"{Unnamed} 0-99", "0 99")]
    [InlineData($"{Unnamed} 0-99", Named, "0 99")]
    [InlineData($"{Other} 10-19 [20-<-old]", $"{Named} 0-99", "0 9 20 99")]
    [InlineData($"{Named} 0-99", "old :0@0 master,noaddr - 0 0 1 disconnected", "0 99")]
    [InlineData(Named, $"{Other} 0-99", "")]
    [InlineData($"{Named} 0-99", "", "wait")]
    [InlineData($"{Named} 0-99", "old 10.0.0.1:6379@16379 master,fail? - 0 0 1 disconnected 0-99", "wait")]
    [InlineData($"{Named} 0-99", "replica 10.0.0.3:6379@16379,n3 myself,slave old 0 0 1 connected", "wait")]
    public async Task A_node_without_data_combines_the_views_of_its_peers(string second, string third, string expected) =>
        Assert.Equal(expected, await RunAsync($$"""
            slots_assigned() { echo 16384; }
            query() { case $1 in n2) echo '{{second}}' ;; n3) echo '{{third}}' ;; esac; }
            if can_join; then cat $lost_slots; else echo wait; fi
            """));

    [Theory]
    [InlineData("", "waiting for n3")]
    [InlineData(": >$promotion_request", "0 99")]
    public async Task Slots_are_not_reclaimed_while_a_possible_owner_is_unreachable(string action, string expected) =>
        Assert.StartsWith(
            expected,
            await RunAsync($$"""
                promotion_request=request
                {{action}}
                slots_assigned() { [ $1 = n3 ] || echo 16384; }
                query() { [ $1 = n3 ] || echo '{{Named}} 0-99'; }
                if can_join; then cat $lost_slots; else cat $waiting_file; fi
                """),
            StringComparison.Ordinal);

    [Theory]
    [InlineData("new", "cluster forget old")]
    [InlineData("old", "")]
    [InlineData("", "")]
    public async Task An_ID_is_forgotten_only_if_its_node_reports_another_one(string reported, string expected) =>
        Assert.Equal(expected, await RunAsync($$"""
            query() {
              case "$*" in
                '127.0.0.1 cluster nodes')
                  echo 'old 10.0.0.2:6379@16379,n2 slave,fail x 0 0 1 disconnected'
                  echo 'new 10.0.0.3:6379@16379,n2 slave,nofailover x 0 0 1 connected' ;;
                'n2 cluster nodes') [ -z '{{reported}}' ] || echo '{{reported}} 10.0.0.3:6379@16379,n2 myself,slave x 0 0 1 connected' ;;
                *) shift; echo "$*" >&3 ;;
              esac
            }
            forget_old_ids 3>&1
            """));

    [Theory]
    [InlineData(0, "master", "100-200", "wait")]
    [InlineData(5, "master", "100-200", "0 99")]
    [InlineData(5, "master", "50-200", "0 49")]
    [InlineData(5, "master", "0-200", "")]
    [InlineData(5, "master", $"100-200\n{Named} 0-99", "0 99")]
    [InlineData(5, "master", $"100-200\n{Unnamed} 0-99", "0 99")]
    [InlineData(5, "master", "100-200\nthird 10.0.0.3:6379@16379,n3 master,fail - 0 0 5 disconnected 50-99", "0 49")]
    [InlineData(5, "slave", "100-200", "")]
    public async Task A_master_that_knows_the_epoch_reclaims_only_unowned_slots(int epoch, string role, string owned, string expected) =>
        Assert.Equal(expected, await RunAsync($$"""
            query() {
              case "$*" in
                '127.0.0.1 cluster info') echo cluster_current_epoch:{{epoch}} ;;
                '127.0.0.1 cluster nodes') echo 'id :6379@16379 myself,{{role}}' ;;
                'n2 cluster info') echo cluster_current_epoch:5 ;;
                'n2 cluster nodes') echo '{{Other}} {{owned}}' ;;
                *bumpepoch) echo BUMPED ;;
                *addslotsrange*) shift 3; echo "$*" >&3; echo OK ;;
              esac
            }
            echo 0 99 >$lost_slots
            reclaim_slots 3>&1 >/dev/null && [ ! -e $lost_slots ] || echo wait
            """));

    [Theory]
    [InlineData("n1 n2 n3", "myself,master -", "n3")]
    [InlineData("n1 n2 n3", "myself,slave other", "10.0.0.2")]
    [InlineData("n1 n2", "myself,master -", "n1")]
    public async Task An_interrupted_assignment_continues_with_the_unowned_slots(string nodes, string role, string owner) =>
        Assert.Equal($"{owner} cluster addslotsrange 12000 16383\nfinished", await RunAsync($$"""
            slots_assigned() { echo 0; }
            query() { :; }
            assign_slots n1 n2 n3 >/dev/null
            query() {
              case "$*" in
                'n2 cluster nodes') echo "{{Other}} $owned" ;;
                *nodes) echo 'other 10.0.0.2:6379@16379,n2 master -'; echo 'id :6379@16379 {{role}}' ;;
                *) echo "$*" >&3 ;;
              esac
            }
            nodes='{{nodes}}' owned=0-11999
            change_layout 3 1 3>&1 >/dev/null
            owned=0-16383
            finish_assignment && [ ! -e $assignment_file ] && echo finished
            """));

    [Fact]
    public async Task The_layout_does_not_change_until_lost_slots_are_reclaimed() =>
        Assert.Equal("waiting for n1 to reclaim its hash slots\nunfinished", await RunAsync("""
            query() { echo "$*" >&3; }
            echo 0 99 >$lost_slots
            change_layout 3 1 3>&1 || echo unfinished
            """));

    [Fact]
    public async Task A_replica_that_is_still_synchronizing_refuses_to_replace_a_running_master() =>
        Assert.StartsWith(
            "n1: n1 is still synchronizing with n2",
            await RunAsync("""
                promotion_request=request promotion_result=result owner=n2
                : >$promotion_request
                survey_shard() { copies='n2 master master 5 n2 0 whole confirmed'; }
                query() { echo "$*" >&3; }
                replace_owner 3>&1
                """),
            StringComparison.Ordinal);

    [Fact]
    public async Task On_Kubernetes_the_first_master_applies_the_shape() =>
        Assert.Equal("resize", await RunAsync($$"""
            {{NodeScript.Read("shape.sh")}}
            {{NodeScript.Read("cluster-resize.sh")}}
            agent=. saved_shape_file=shape
            query_server() { echo master; }
            load_shape() { :; }
            reconcile() { :; }
            track() { echo "$1"; }
            maintain_once
            """));

    [Fact]
    public async Task An_empty_node_is_not_made_a_replica_while_a_failed_owner_has_no_name() =>
        Assert.StartsWith(
            "wait waiting for node b",
            await RunAsync("""
                printf '%s - -\n' 'a n1 up 1 - 5461' 'b - down 0 - 5461' 'c n3 up 1 - 5462' 'd n2 up 1 - 0' | plan_step 3 1
                """),
            StringComparison.Ordinal);

    [Theory]
    [InlineData("fd00::5 n1\n10.0.0.4 n10\n10.0.0.5 n1 alias", "10.0.0.5")]
    [InlineData("", "10.0.0.9")]
    public async Task A_node_prefers_the_IPv4_address_in_its_copy_of_the_hosts_file(string hosts, string expected) =>
        Assert.Equal(expected, await RunAsync($$"""
            getent() { echo 10.0.0.9 STREAM n1; }
            hosts_text='{{hosts}}'
            own_address
            """));

    private static async Task<string> RunAsync(string commands)
    {
        string[] files = ["node.sh", "records.sh", "cluster.sh", "cluster-failover.sh", "cluster-plan.sh", "cluster-layout.sh"];
        var script = $"""
            NODE=n1 nodes='n1 n2 n3'
            {string.Concat(files.Select(NodeScript.Read))}
            directory=$(mktemp -d) && cd "$directory" || exit
            trap 'rm -r "$directory"' EXIT
            lost_slots=lost-slots assignment_file=assignment waiting_file=waiting
            {commands}
            """;
        return (await Tool.RunAsync("sh", ["-c", script])).Trim();
    }
}
