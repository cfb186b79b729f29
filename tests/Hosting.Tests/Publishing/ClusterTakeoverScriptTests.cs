using RedisLib.Administration;
using RedisTopologies.Hosting.Publishing;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>Tests that a published cluster replica doesn't force a failover if its master has changed or has no slots.</summary>
public sealed class ClusterTakeoverScriptTests
{
    private const string Reassign = "query_self cluster replicate \"$other_id\" >/dev/null";
    private const string DenyScripts = "query_self acl setuser default -eval >/dev/null";
    private const string RemoveSlots = "own_view=$(echo \"$own_view\" | sed \"/^$owner_id/ s/1$/0/\")";
    private const string RequestPromotion = "promotion_request=/dev/null";

    [Theory]
    [InlineData(":", true)]
    [InlineData(DenyScripts, true)]
    [InlineData(Reassign, false)]
    [InlineData($"{DenyScripts}; {Reassign}", false)]
    [InlineData(RemoveSlots, false)]
    [InlineData(RequestPromotion, true)]
    [InlineData($"{RequestPromotion}; {Reassign}", false)]
    public async Task A_replica_forces_a_failover_only_if_it_still_follows_the_same_owner_of_slots(string duringSurvey, bool isForced)
    {
        await using var servers = await ClusterServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        var replica = (await administrator.DescribeAsync(CancellationToken.None)).Nodes.First(node => node.Role == NodeRole.Replica);

        string[] files = ["node.sh", "records.sh", "cluster.sh", "cluster-failover.sh"];
        var statistics = await Tool.RunAsync("sh", ["-c", $$"""
            NODE=n1
            {{string.Concat(files.Select(NodeScript.Read))}}
            port={{replica.Endpoint.Port}} role=slave promotion_request=/nonexistent
            is_writing_first_aof() { false; }
            survey_shard() { copies='' missing='' chosen=$node; {{duringSurvey}}; }
            read_shard || exit
            other_id=$(echo "$own_view" | awk -v owner="$owner_id" '$6 && $1 != owner { print $1; exit }')
            replace_owner
            query_self info commandstats
            """]);

        Assert.Contains("cmdstat_cluster|nodes", statistics, StringComparison.Ordinal);
        Assert.Equal(isForced, statistics.Contains("cmdstat_cluster|failover:calls=1,", StringComparison.Ordinal));
    }
}
