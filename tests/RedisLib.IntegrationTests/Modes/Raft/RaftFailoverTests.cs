using System.Collections.Concurrent;
using RedisLib.Administration;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Raft;

/// <summary>Tests a client that keeps writing while the Raft group loses its leader.</summary>
/// <remarks>Covers scenarios B13 and B18 in docs/reference/scenarios.md.</remarks>
public sealed class RaftFailoverTests
{
    private const int Writers = 8;
    private const int Failovers = 3;

    /// <summary>A timeout that is longer than an election takes on a busy build machine, so that calls survive a failover.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    public enum Fault
    {
        Kill,
        Pause,
        Transfer,
    }

    [Theory]
    [InlineData(Fault.Kill)]
    [NightlyData(Fault.Pause)]
    [InlineData(Fault.Transfer)]
    [Trait("Duration", "Long")]
    public async Task Every_increment_counts_once_across_failovers(Fault fault)
    {
        await using var group = await RaftGroup.CreateAsync(WithLongTimeout);
        var calls = await WriteDuringAsync(group, fault, async (_, _) => await group.RunAsync("INCR", "counter"));

        Assert.Equal($"{calls}", (await group.Connection.ReadAsync("counter")).Text);
        await Eventually.Is(async () => (await Task.WhenAll(group.Servers.Servers.Select(DigestAsync))).Distinct().Count() == 1);
    }

    [Theory]
    [InlineData(Fault.Kill)]
    [InlineData(Fault.Pause)]
    [InlineData(Fault.Transfer)]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task No_acknowledged_write_is_lost_with_the_default_timeouts(Fault fault)
    {
        await using var group = await RaftGroup.CreateAsync();
        var acknowledged = new ConcurrentBag<string>();
        await WriteDuringAsync(group, fault, async (writer, number) =>
        {
            try
            {
                await group.WriteAsync($"{writer}:{number}", $"{number}");
                acknowledged.Add($"{writer}:{number}");
            }
            catch (RedisUnavailableException)
            {
                // This is expected when the failover takes longer than the operation timeout.
            }
        });

        Assert.NotEmpty(acknowledged);
        foreach (var key in acknowledged)
        {
            var read = await group.Connection.ReadAsync(key);
            Assert.Equal(key.Split(':')[1], read.Text);
        }
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_pending_write_to_a_paused_leader_is_completed_by_the_new_leader()
    {
        await using var group = await RaftGroup.CreateAsync(options =>
            options with { OperationTimeout = TimeSpan.FromHours(1), CommandTimeout = TimeSpan.FromHours(1) });
        await group.WriteAsync("key", "before");
        var old = group.Connection.MasterEndpoint;

        group.Server(old).Pause();
        var written = await group.WriteAsync("key", "after").AsTask().WaitAsync(Eventually.DefaultDeadline);

        Assert.NotEqual(old, written.ServedBy);
        group.Server(old).Resume();
        Assert.Equal("after", (await group.Connection.ReadAsync("key")).Text);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Reads_from_replicas_never_go_back_in_time_across_a_failover()
    {
        await using var group = await RaftGroup.CreateAsync(options => WithLongTimeout(options) with { ReadFrom = ReadPreference.Replica });
        var last = 0L;
        await group.WriteAsync("counter", "0");
        for (var iteration = 0; iteration < Failovers; iteration++)
        {
            var old = await group.Servers.LeaderAsync();
            await old.KillAsync();
            for (var i = 0; i < 20; i++)
            {
                last = (await group.RunAsync("INCR", "counter")).AsInt64();
                Assert.Equal($"{last}", (await group.Connection.ReadAsync("counter")).Text);
            }

            await group.Servers.RestartAsync(old);
        }
    }

    private static async Task<string> DigestAsync(RaftNodeProcess server) =>
        (await RaftGroupServers.SendAsync(server, "DEBUG", "DIGEST")).AsString();

    private static RedisOptions WithLongTimeout(RedisOptions options) => options with { OperationTimeout = Timeout };

    /// <summary>
    /// Writes from several concurrent callers while the leader is repeatedly replaced, and returns the total number of calls.
    /// </summary>
    private static async Task<int> WriteDuringAsync(RaftGroup group, Fault fault, Func<int, int, Task> write)
    {
        using var stop = new CancellationTokenSource();
        var count = 0;
        var writers = Enumerable.Range(0, Writers).Select(writer => Task.Run(async () =>
        {
            for (var number = 0; !stop.IsCancellationRequested; number++)
            {
                await write(writer, number);
                Interlocked.Increment(ref count);
            }
        })).ToArray();
        for (var iteration = 0; iteration < Failovers; iteration++)
        {
            await WaitForWritesAsync();
            await ReplaceLeaderAsync(group, fault);
            await WaitForWritesAsync();
        }

        await stop.CancelAsync();
        await Task.WhenAll(writers);
        return count;

        Task WaitForWritesAsync()
        {
            var goal = Volatile.Read(ref count) + 50;
            return Eventually.Is(() => Volatile.Read(ref count) >= goal, Timeout);
        }
    }

    /// <summary>Kills or pauses the leader, or transfers leadership, then waits until the group has a new leader and is healthy.</summary>
    private static async Task ReplaceLeaderAsync(RaftGroup group, Fault fault)
    {
        var old = await group.Servers.LeaderAsync();
        switch (fault)
        {
            case Fault.Kill:
                await old.KillAsync();
                await group.Servers.LeaderAsync(except: old);
                await group.Servers.RestartAsync(old);
                break;
            case Fault.Pause:
                old.Pause();
                await WaitForNewLeaderAsync(group, old);
                old.Resume();
                break;
            default:
                await using (var administrator = TopologyAdministrator.Create(group.Servers.Specification))
                {
                    await administrator.FailOverAsync(null, CancellationToken.None);
                }

                break;
        }

        await Eventually.Is(async () => (await group.Connection.DescribeAsync()).Health == TopologyHealth.Healthy);
    }

    private static Task WaitForNewLeaderAsync(RaftGroup group, RaftNodeProcess paused) =>
        Eventually.Is(() => group.Connection.MasterEndpoint is { } leader && leader != paused.Endpoint);
}
