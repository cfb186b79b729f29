using System.Globalization;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Publishing;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>Tests how a published cluster replica forces a failover, and that a local promotion has the same result.</summary>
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
    [Trait("Duration", "Long")]
    public async Task A_replica_forces_a_failover_only_if_it_still_follows_the_same_owner_of_slots(string duringSurvey, bool isForced)
    {
        await using var servers = await ClusterServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        var replica = (await administrator.DescribeAsync(CancellationToken.None)).Nodes.First(node => node.Role == NodeRole.Replica);

        var statistics = await RunOnReplicaAsync(replica.Endpoint, duringSurvey, """
            other_id=$(echo "$own_view" | awk -v owner="$owner_id" '$6 && $1 != owner { print $1; exit }')
            replace_owner
            query_self info commandstats
            """);

        Assert.Contains("cmdstat_cluster|nodes", statistics, StringComparison.Ordinal);
        Assert.Equal(isForced, statistics.Contains("cmdstat_cluster|failover:calls=1,", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Duration", "Long")]
    public async Task A_promoted_replica_gets_a_higher_epoch_than_a_master_that_had_the_same_one(bool isPublished)
    {
        await using var servers = await ClusterServers.StartAsync();
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        var description = await administrator.DescribeAsync(CancellationToken.None);
        var described = description.Nodes.First(node => node.Role == NodeRole.Replica);
        var (replica, master) = (Find(described.Endpoint), Find(described.MasterEndpoint!.Value));
        var otherMaster = Find(description.Masters.First(node => node != master.Endpoint));
        var sharedEpoch = await ShareHighestEpochAsync(replica, master, otherMaster);

        // Without a majority of the masters, the replica can't win an election.
        await otherMaster.KillAsync();
        await master.KillAsync();
        if (isPublished)
        {
            await RunOnReplicaAsync(replica.Endpoint, RequestPromotion, """
                until [ "$(query_self role | head -n 1)" = master ]; do replace_owner; done
                """);
        }
        else
        {
            await ((IRecoveryAdministrator)administrator).PromoteAsync(replica.Endpoint, CancellationToken.None);
        }

        Assert.InRange(await ReadEpochAsync(replica, "my"), sharedEpoch + 1, long.MaxValue);

        RedisProcess Find(RedisEndpoint endpoint) => servers.DataNodes.Single(node => node.Endpoint == endpoint);
    }

    /// <summary>Gives a replica and its master the same epoch, as when both resolve an epoch collision at the same time.</summary>
    private static async Task<long> ShareHighestEpochAsync(RedisProcess replica, RedisProcess master, RedisProcess otherMaster)
    {
        var epoch = 0L;

        // An attempt fails if the nodes exchange a message between their increments.
        await Eventually.Is(async () =>
        {
            await RunClusterCommandAsync(otherMaster, "BUMPEPOCH");
            epoch = await ReadEpochAsync(otherMaster, "my") + 1;
            await Eventually.Is(async () =>
                Math.Min(await ReadEpochAsync(replica, "current"), await ReadEpochAsync(master, "current")) >= epoch - 1);
            var replies = await Task.WhenAll(RunClusterCommandAsync(replica, "BUMPEPOCH"), RunClusterCommandAsync(master, "BUMPEPOCH"));
            return replies.All(reply => reply == $"BUMPED {epoch}");
        });

        // A replica reports its master's epoch as its own.
        await Eventually.Is(async () => await ReadEpochAsync(replica, "my") == epoch);
        return epoch;
    }

    private static async Task<long> ReadEpochAsync(RedisProcess node, string kind) => long.Parse(
        (await RunClusterCommandAsync(node, "INFO")).Split($"cluster_{kind}_epoch:")[1].Split('\r')[0], CultureInfo.InvariantCulture);

    private static async Task<string> RunClusterCommandAsync(RedisProcess node, string command) =>
        (await Tool.RunAsync("redis-cli", ["-p", $"{node.Endpoint.Port}", "CLUSTER", command])).TrimEnd();

    /// <summary>Runs commands with the script's functions, on a replica that has the best copy of a shard without a master.</summary>
    private static Task<string> RunOnReplicaAsync(RedisEndpoint replica, string duringSurvey, string commands)
    {
        string[] files = ["node.sh", "records.sh", "cluster.sh", "cluster-failover.sh"];
        return Tool.RunAsync("sh", ["-c", $$"""
            NODE=n1
            {{string.Concat(files.Select(NodeScript.Read))}}
            port={{replica.Port}} role=slave promotion_request=/nonexistent
            is_writing_first_aof() { false; }
            survey_shard() { copies='' missing='' chosen=$node; {{duringSurvey}}; }
            read_shard || exit
            {{commands}}
            """]);
    }
}
