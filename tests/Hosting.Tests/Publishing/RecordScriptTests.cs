using RedisTopologies.Hosting.Publishing;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>Tests how published nodes judge their volumes and choose a master. The operations suite uses real servers.</summary>
public sealed class RecordScriptTests
{
    private const string Aof = "mkdir data/aof; : >data/aof/a.manifest";

    /// <summary>Each copy is written as NAME EPOCH MASTER OFFSET COPY KIND.</summary>
    [Theory]
    [InlineData("n1", "n3 0 - 0 partial confirmed", "n1 0 - 0 partial confirmed", "n2 0 - 0 partial confirmed")]
    [InlineData("n2", "n1 0 - 0 partial confirmed", "n2 0 - 1 partial confirmed")]
    [InlineData("n2", "n1 10 n2 900 whole confirmed", "n2 10 n2 100 whole confirmed")]
    [InlineData("n2", "n1 10 n1 900 whole confirmed", "n2 12 n2 0 whole confirmed")]
    [InlineData("n1", "n1 10 n2 900 whole confirmed", "n2 10 n2 800 partial confirmed")]
    [InlineData("n2", "n1 10 n2 100 whole confirmed", "n2 10 n2 800 partial confirmed")]
    [InlineData("n3", "n1 0 - 0 partial confirmed", "n2 10 n1 500 whole confirmed", "n3 10 n1 600 whole confirmed")]
    [InlineData("n1", "n1 12 n2 5 whole confirmed", "n2 10 n2 900 whole confirmed")]
    [InlineData("n2", "n1 11 n2 900 whole assumed", "n2 10 n1 100 whole confirmed")]
    [InlineData("n1", "n1 11 n2 900 whole assumed", "n2 8 n1 100 whole confirmed")]
    [InlineData("n3", "n1 11 n2 100 whole assumed", "n2 0 - 0 partial confirmed", "n3 10 n3 900 whole leaving")]
    [InlineData("n2", "n1 1700 n2 0 whole legacy", "n2 1600 n1 0 whole legacy")]
    [InlineData("n2", "n1 1500 n1 0 whole legacy", "n2 1600 n2 0 whole legacy", "n3 1601 n2 0 whole legacy")]
    public async Task The_last_master_resumes_only_if_it_has_all_its_data(string expected, params string[] copies) =>
        Assert.Equal(expected, await RunAsync($$"""
            copies=$(printf '%s\n' '{{string.Join("' '", copies)}}' | sed 's/ / slave closed /' | newest_first)
            choose_copy "$(newest_master)"
            """));

    [Theory]
    [InlineData("yes", Aof, "aof stopped", "closed 10 n1 50 whole")]
    [InlineData("yes", Aof, "aof this-boot", "closed 10 n1 50 whole")]
    [InlineData("yes", Aof, "aof always", "closed 10 n1 50 whole")]
    [InlineData("yes", Aof, "aof earlier-boot", "closed 10 n1 50 partial")]
    [InlineData("yes", $"{Aof}; : >data/aof/temp-a.incr", "aof this-boot", "closed 10 n1 50 partial")]
    [InlineData("yes", "", "aof stopped", "starting 0 - 0 partial")]
    [InlineData("no", $"{Aof}; : >data/dump.rdb", "aof stopped", "starting 0 - 0 partial")]
    [InlineData("no", ": >data/dump.rdb", "rdb stopped", "closed 10 n1 50 whole")]
    [InlineData("no", ": >data/dump.rdb", "rdb -", "starting 0 - 0 partial")]
    public async Task A_copy_is_whole_only_if_its_files_must_be(string appendOnly, string files, string saved, string expected) =>
        Assert.Equal($"{expected} confirmed", await RunAsync($$"""
            settings() { printf 'appendonly {{appendOnly}}\nsave 60 1\n'; }
            {{files}}
            echo n1 >data/master
            echo 10 n1 50 confirmed {{saved}} >data/record-v1
            restore_record && cat $record_file
            """));

    [Fact]
    public async Task A_copy_stays_partial_after_a_clean_restart() =>
        Assert.Equal("closed 10 n1 50 partial confirmed", await RunAsync($$"""
            {{Aof}}
            echo 10 n1 50 confirmed aof earlier-boot >data/record-v1
            restore_record && record_clean_shutdown && restore_record && cat $record_file
            """));

    [Theory]
    [InlineData("n2", "")]
    [InlineData("n2.cache.shop", "")]
    [InlineData("n2", "echo 10 n1 50 confirmed aof stopped >data/record-v1")]
    public async Task A_volume_that_an_earlier_version_wrote_last_keeps_its_master(string master, string rolledBack) =>
        Assert.Equal("closed 1700000000 n2 0 whole legacy", await RunAsync($$"""
            domain=shop
            {{Aof}}
            {{rolledBack}}
            echo {{master}} >data/master && touch -t 202311142213.20 data/master
            restore_record && restore_record && cat $record_file
            """));

    [Theory]
    [InlineData("slave", "n2", "n2 master master 10 n2 50 whole confirmed", "n2 is running as the master")]
    [InlineData("slave", "127.0.0.1", "n2 master master 10 n2 50 whole confirmed", "n2 is running as the master")]
    [InlineData("slave", "n2", "n3 slave ready 10 n2 50 whole confirmed", "promoted n1")]
    [InlineData("master", "-", "n2 master master 10 n2 50 whole confirmed", "promoted n1")]
    public async Task The_promote_command_does_not_let_an_unsynchronized_replica_replace_a_running_master(
        string role, string upstream, string peer, string expected) => Assert.StartsWith(
        expected,
        await RunAsync($$"""
            role={{role}} link=down upstream={{upstream}} my_epoch=0 my_kind=confirmed
            survey_members() { echo '{{peer}}'; }
            query() { :; }
            become_master() { :; }
            promote_by_request >/dev/null
            cat $promotion_result
            """),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("n2", "myself,master - 0 0 1 connected", false)]
    [InlineData("n1", "myself,master - 0 0 1 connected", true)]
    [InlineData("-", "myself,master - 0 0 1 connected", true)]
    [InlineData("n2", "myself,master - 0 0 1 connected 0-100", true)]
    [InlineData("n2", "myself,master - 0 0 1 connected [5-<-b]", true)]
    [InlineData("n2", "myself,slave b 0 0 1 connected", true)]
    public async Task A_cluster_node_starts_without_its_files_only_if_it_was_detached(string master, string state, bool keepsFiles)
    {
        var remaining = await RunAsync(
            $$"""
            getent() { :; }
            mkdir data/appendonlydir
            for file in manifest 1.base.rdb 1.incr.aof backup; do : >data/appendonlydir/appendonly.aof.$file; done
            echo 'a 10.0.0.1:6379@16379,n1 {{state}}' >data/nodes.conf
            echo 10 {{master}} 50 confirmed aof stopped >data/record-v1
            unproven_marker=unproven
            wait_to_start >/dev/null && ls data/appendonlydir
            """,
            "cluster.sh");

        Assert.Contains("appendonly.aof.backup", remaining, StringComparison.Ordinal);
        Assert.Equal(keepsFiles ? 4 : 1, remaining.Split('\n').Length);
    }

    private static async Task<string> RunAsync(string commands, string topologyFile = NodeScript.Replication)
    {
        string[] files = ["node.sh", NodeScript.Records, topologyFile];
        var functions = string.Concat(files.Select(NodeScript.Read))
            .Replace("/data/", "./data/", StringComparison.Ordinal).Replace("=/tmp/", "=./", StringComparison.Ordinal);
        var script = $$"""
            export TZ=UTC
            NODE=n1 nodes='n1 n2 n3'
            directory=$(mktemp -d) && cd "$directory" && mkdir data || exit
            trap 'rm -r "$directory"' EXIT
            {{functions}}
            settings() { echo appendonly yes; }
            boot_id() { echo this-boot; }
            sync() { :; }
            {{commands}}
            """;
        return (await Tool.RunAsync("sh", ["-c", script])).Trim();
    }
}
