using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using RedisLib;
using RedisTopologies.Testing;
using TestServers;
using Xunit.Abstractions;
using Kit = RedisTopologies.Testing.TestApplication;
using Other = StackExchange.Redis;

namespace Hosting.Tests.Planning.Encryption;

/// <summary>
/// Disrupts a primary in a TLS-enabled cluster while RedisLib and StackExchange.Redis are writing, and then reads back every acknowledged
/// write.
/// </summary>
/// <remarks>
/// All rounds share one AppHost. <c>tests/suites/cluster/run</c> documents the environment variables and runs many rounds.
/// </remarks>
[Trait("Duration", "Long")]
public sealed class ClusterWriteTrialTests(ITestOutputHelper output)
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

    [Fact]
    public async Task No_acknowledged_write_is_missing_after_a_planned_failover_or_restart()
    {
        var faults = Variable("FAULTS", "failover,restart").Split(',');
        await using var application = await Kit.StartAsync(builder =>
        {
            var added = TestTopologies.Add(builder, RedisMode.Cluster, "cluster").WithDeveloperCertificate();
            _ = Variable("TLS", "automatic") == "automatic" ? added : added.WithTls(Variable("TLS", "") == "on");
        });
        var cluster = application.Topology("cluster");
        await using var redis = RedisConnection.Create(cluster.Options with { ReadFrom = ReadPreference.Replica });
        await using var other = await ConnectOtherAsync(cluster);
        var failures = new List<string>();
        for (var round = 0; round < int.Parse(Variable("ROUNDS", "2"), CultureInfo.InvariantCulture); round++)
        {
            var (fault, shardKey) = (faults[round % faults.Length], ShardKeys[round % ShardKeys.Length]);
            var keys = await WriteDuringAsync(redis, other.GetDatabase(), $"{round}", () => DisruptAsync(application, fault, shardKey));
            var unread = await FindMissingAsync(keys, async key => (await redis.ReadAsync(key)).Text == key);
            var lost = await FindMissingAsync(unread, async key => !(await redis.QueryAsync(RedisCommand.Create("GET", key))).IsNull);
            var line = $"round {round}, {fault}: {keys.Length} acknowledged, {unread.Length - lost.Length} stale reads, {lost.Length} lost"
                + string.Concat(unread.Take(3).Select(key => $" {key}"));
            output.WriteLine(line);

            // Replication is asynchronous, so killing a primary can lose its most recent writes.
            if (unread.Length > (fault == "kill" ? lost.Length : 0))
            {
                failures.Add(line);
            }

            await redis.ExecuteAsync(RedisCommand.Create("FLUSHALL"));
        }

        Assert.Empty(failures);
    }

    private static string Variable(string name, string fallback) => Environment.GetEnvironmentVariable($"CLUSTER_TRIAL_{name}") ?? fallback;

    private static async Task<Other.ConnectionMultiplexer> ConnectOtherAsync(TestTopology cluster)
    {
        var options = Other.ConfigurationOptions.Parse(cluster.ConnectionString);
        if (cluster.Options.Tls?.Authority is { } authority)
        {
            options.TrustIssuer(X509CertificateLoader.LoadCertificate(Convert.FromBase64String(authority)));
        }

        return await Other.ConnectionMultiplexer.ConnectAsync(options);
    }

    private static async Task DisruptAsync(Kit application, string fault, string shardKey)
    {
        var cluster = application.Topology("cluster");
        var primary = await cluster.PrimaryAsync(shardKey);
        switch (fault)
        {
            case "failover":
                var replica = await FindReplicaAsync(cluster, primary);
                await application.ExecuteAsync(replica.Resource, "fail-over-to-this");
                await cluster.WaitUntilAsync(_ => replica.IsPrimary && !primary.IsPrimary);
                break;
            case "restart":
                await primary.StopAsync();
                break;
            case "kill":
                await cluster.KillPrimaryAsync(shardKey);
                break;
            default:
                throw new ArgumentException($"'{fault}' is not a fault. Use failover, restart or kill.", nameof(fault));
        }

        await cluster.RecoverAsync();
    }

    private static async Task<TestNode> FindReplicaAsync(TestTopology cluster, TestNode primary)
    {
        var id = (await primary.AskAsync("CLUSTER", "MYID")).AsString();
        var views = await Task.WhenAll(cluster.Nodes.Select(node => node.AskAsync("CLUSTER", "NODES")));
        return cluster.Nodes.Where((_, index) => views[index].AsString().Contains($"myself,slave {id}", StringComparison.Ordinal)).Single();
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
