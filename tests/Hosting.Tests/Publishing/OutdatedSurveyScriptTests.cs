using RedisTopologies.Hosting.Publishing;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>Tests that a published server doesn't undo a Sentinel failover that happens while it checks the other nodes.</summary>
public sealed class OutdatedSurveyScriptTests
{
    private const string Self = "n1 master master 10 n1 50 whole confirmed";

    /// <summary>The replica follows 127.0.0.2. The test runs once for each command that the script sends to its server.</summary>
    [Theory]
    [InlineData("connect_to 127.0.0.2", "127.0.0.2")]
    [InlineData("connect_to 127.0.0.3", "127.0.0.3")]
    [InlineData("must_reconnect() { :; }; connect_to 127.0.0.2", "127.0.0.2")]
    [InlineData("is_elected() { :; }; survey_members() { :; }; prepare_promotion() { false; }; elect", "127.0.0.1")]
    public async Task A_replica_that_a_sentinel_promotes_at_any_step_stays_the_master(string action, string expectedMaster)
    {
        await using var server = await RedisProcess.StartAsync();
        var results = new List<string>();
        do
        {
            results.Add(await RunAsync($$"""
                port={{server.Endpoint.Port}} server_port=$port idle_port=$port followed=127.0.0.2
                { query_self acl setuser default +slaveof && query_self replicaof $followed $port; } >/dev/null
                echo unsent >promotion
                (
                  cli() {
                    echo >>commands
                    [ "$(wc -l <commands)" -ne {{results.Count + 1}} ] || redis-cli -p $port slaveof no one >promotion
                    redis-cli "$@"
                  }
                  {{action}}
                ) >/dev/null
                echo "$(cut -d ' ' -f 1 promotion): $(role_of 127.0.0.1 | cut -d ' ' -f 1,2)"
                """));
        }
        while (!results[^1].StartsWith("unsent", StringComparison.Ordinal));

        string[] allowed = ["OK: master", $"NOPERM: slave {expectedMaster}", $"unsent: slave {expectedMaster}"];
        Assert.Equal(allowed[0], results[0]);
        Assert.All(results, result => Assert.Contains(result, allowed));
    }

    /// <summary>With TLS, a replica starts with its last master's host name and an unused port. The script must fix the port.</summary>
    [Fact]
    public async Task A_replica_that_waits_on_the_idle_port_connects_to_its_master()
    {
        await using var server = await RedisProcess.StartAsync();

        Assert.Equal($"127.0.0.2 {server.Endpoint.Port}", await RunAsync($$"""
            port={{server.Endpoint.Port}} server_port=$port idle_port=1 followed=127.0.0.2
            query_self replicaof $followed $idle_port >/dev/null
            connect_to $followed
            query_self role | sed -n 2,3p | xargs
            """));
    }

    /// <summary>The master last saw n2 as its replica. It replaced n3, which the sentinels monitored in epoch 4.</summary>
    [Theory]
    [InlineData("n2 5", "n2 slave ready 10 n1 50", true)]
    [InlineData("n2 5", "n2 master ready 10 n1 50", false)]
    [InlineData("n2 5", "n2 slave closed 12 n2 90", false)]
    [InlineData("n2 5", "", false)]
    [InlineData("n3 4", "n2 slave ready 10 n1 50", true)]
    [InlineData("n3 6", "n2 slave ready 10 n1 50", false)]
    public async Task A_master_announces_itself_only_if_it_has_not_been_replaced(string monitored, string peer, bool announces) =>
        Assert.Equal(announces ? "announced" : "", await RunAsync($$"""
            copies=$(echo {{Self}} && echo n2 slave ready 10 n1 50) my_epoch=10 predecessor=n3 predecessor_epoch=4
            ask_sentinels() { echo s1 {{monitored}} healthy -; }
            survey_members() { echo {{Self}} && echo {{peer}}; }
            is_master() { :; }
            announce() { echo announced; }
            confirm_leadership
            """));

    /// <summary>
    /// Tests that a promoted node (n1) finds the current master while the sentinels disagree. Sentinel s1 is leading a failover and still
    /// reports the previous master. Each report consists of a master's name and its configuration epoch.
    /// </summary>
    [Theory]
    [InlineData("n3 5", "n1 5", true)]
    [InlineData("n3 5", "n2 5", false)]
    [InlineData("n2 6", "n1 5", false)]
    public async Task A_promotion_is_current_once_the_other_sentinels_of_the_highest_epoch_name_the_node(
        string leaderReport, string otherReports, bool isCurrent) =>
        Assert.Equal(isCurrent ? "current" : "", await RunAsync($$"""
            sentinels='s1 s2 s3' my_master=n3
            describe_sentinel() { if [ $1 = s1 ]; then echo s1 {{leaderReport}} changing -; else echo $1 {{otherReports}} healthy -; fi; }
            is_promotion_current && echo current
            """));

    [Fact]
    public async Task A_sentinel_without_a_master_does_not_hide_the_master_that_the_others_report() =>
        Assert.Equal("n3", await RunAsync("""
            sentinels='s1 s2 s3'
            describe_sentinel() { if [ $1 = s1 ]; then echo s1 - 0 none -; else echo $1 n3 0 healthy -; fi; }
            monitored_master
            """));

    [Fact]
    public async Task A_master_that_is_paused_before_its_claim_does_not_get_a_later_epoch() =>
        Assert.Equal("100", await RunAsync("""
            now=100 role=master my_state=ready my_epoch=10
            date() { echo $now; }
            refresh_record() { :; }
            accept_promotion() { now=200; }
            save_record() { echo "$my_epoch" && exit; }
            follow_master
            """));

    private static async Task<string> RunAsync(string commands)
    {
        string[] files = ["node.sh", NodeScript.Records, NodeScript.Replication, "monitoring.sh", "watched.sh"];
        using var directory = new TemporaryDirectory();
        var script = $"""
            NODE=n1 sentinels=s1 down_after=1000
            {string.Concat(files.Select(NodeScript.Read)).Replace("=/tmp/", "=./", StringComparison.Ordinal)}
            {commands} || true
            """;
        return (await Tool.RunAsync("sh", ["-c", script], directory.Path)).Trim();
    }
}
