using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using RedisLib;
using RedisTopologies.Testing;
using TestServers;
using Kit = RedisTopologies.Testing.TestApplication;
using Other = StackExchange.Redis;

namespace Hosting.Tests.Planning.Encryption;

/// <summary>
/// Disrupts a primary in a TLS-enabled cluster while RedisLib and StackExchange.Redis are writing, and then reads back every acknowledged
/// write.
/// </summary>
[Trait("Duration", "Long")]
public sealed class ClusterWriteTrialTests
{
    private const int WritersPerClient = 2;

    /// <summary>The number of writes that must be acknowledged before the disruption, and again after it.</summary>
    private const int WritesPerPhase = 200;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    /// <summary>The delay between consecutive writes from one writer. The delay leaves CPU time for the nodes.</summary>
    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(2);

    /// <summary>
    /// One key for each of the three shards. The test rotates through the shards because a shard can fail over only once within two node
    /// timeouts.
    /// </summary>
    private static readonly string[] ShardKeys = ["b", "c", "a"];

    [Theory]
    [InlineData(2)]
    [NightlyData(40)]
    public async Task No_acknowledged_write_is_missing_after_a_planned_failover_or_restart(int rounds)
    {
        await using var application = await Kit.StartAsync(
            builder => TestTopologies.Add(builder, RedisMode.Cluster, "cluster").WithDeveloperCertificate().WithTimeForHandshakes());
        var cluster = application.Topology("cluster");
        await using var redis = RedisConnection.Create(cluster.Options with { ReadFrom = ReadPreference.Replica });
        await using var other = await ConnectOtherAsync(cluster);
        for (var round = 0; round < rounds; round++)
        {
            var (restarts, shardKey) = (round % 2 == 1, ShardKeys[round % ShardKeys.Length]);
            var keys = await WriteDuringAsync(redis, other.GetDatabase(), $"{round}", () => DisruptAsync(application, restarts, shardKey));

            var unread = await FindMissingAsync(keys, async key => (await redis.ReadAsync(key)).Text == key);
            var lost = await FindMissingAsync(unread, async key => !(await redis.QueryAsync(RedisCommand.Create("GET", key))).IsNull);
            Assert.True(unread.Length == 0, $"Round {round}: {unread.Length - lost.Length} stale reads and {lost.Length} lost writes.");
            await redis.ExecuteAsync(RedisCommand.Create("FLUSHALL"));
        }
    }

    private static async Task<Other.ConnectionMultiplexer> ConnectOtherAsync(TestTopology cluster)
    {
        var options = Other.ConfigurationOptions.Parse(cluster.ConnectionString);
        if (cluster.Options.Tls?.Authority is { } authority)
        {
            options.TrustIssuer(X509CertificateLoader.LoadCertificate(Convert.FromBase64String(authority)));
        }

        return await Other.ConnectionMultiplexer.ConnectAsync(options);
    }

    private static async Task DisruptAsync(Kit application, bool restarts, string shardKey)
    {
        var cluster = application.Topology("cluster");
        var primary = await cluster.PrimaryAsync(shardKey);
        if (restarts)
        {
            await primary.StopAsync();
        }
        else
        {
            var replica = await FindReplicaAsync(cluster, primary);
            await application.ExecuteAsync(replica.Resource, "fail-over-to-this");
            await cluster.WaitUntilAsync(_ => replica.IsPrimary && !primary.IsPrimary);
        }

        await cluster.RecoverAsync();
    }

    private static async Task<TestNode> FindReplicaAsync(TestTopology cluster, TestNode primary)
    {
        var id = (await primary.AskAsync("CLUSTER", "MYID")).AsString();
        var views = await Task.WhenAll(cluster.Nodes.Select(node => node.AskAsync("CLUSTER", "NODES")));
        var ownEntry = $"myself,slave,nofailover {id}";
        return cluster.Nodes.Where((_, index) => views[index].AsString().Contains(ownEntry, StringComparison.Ordinal)).Single();
    }

    /// <summary>Writes unique keys before, during and after a disruption. Returns the keys whose writes were acknowledged.</summary>
    private static async Task<string[]> WriteDuringAsync(IRedisConnection redis, Other.IDatabase other, string prefix, Func<Task> disrupt)
    {
        var acknowledged = new ConcurrentQueue<string>();
        using var stop = new CancellationTokenSource();
        var writers = Task.WhenAll(Enumerable.Range(0, WritersPerClient).SelectMany(writer => (Task[])
        [
            WriteAsync($"{prefix}:redislib-{writer}", key => redis.WriteAsync(key, System.Text.Encoding.UTF8.GetBytes(key)).AsTask()),
            WriteAsync($"{prefix}:stackexchange-{writer}", key => other.StringSetAsync(key, key)),
        ]));
        try
        {
            await ProgressAsync();
            await disrupt();
            await ProgressAsync();
        }
        finally
        {
            await stop.CancelAsync();
            await writers;
        }

        return [.. acknowledged];

        Task ProgressAsync()
        {
            var goal = acknowledged.Count + WritesPerPhase;
            return Eventually.Is(() => acknowledged.Count >= goal, Timeout);
        }

        async Task WriteAsync(string writer, Func<string, Task> write)
        {
            using var pace = new PeriodicTimer(WriteInterval);
            for (var number = 0; !stop.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None); number++)
            {
                var key = $"{writer}:{number}";
                if (await Record.ExceptionAsync(() => write(key)) is null)
                {
                    acknowledged.Enqueue(key);
                }
            }
        }
    }

    /// <summary>
    /// Returns the keys that don't exist. The newest keys are checked first because a lagging replica is most likely to be missing them.
    /// </summary>
    private static async Task<string[]> FindMissingAsync(string[] keys, Func<string, Task<bool>> exists)
    {
        var missing = new ConcurrentQueue<string>();
        await Parallel.ForEachAsync(Enumerable.Reverse(keys), new ParallelOptions { MaxDegreeOfParallelism = 64 }, async (key, _) =>
        {
            if (!await exists(key))
            {
                missing.Enqueue(key);
            }
        });
        return [.. missing];
    }
}
