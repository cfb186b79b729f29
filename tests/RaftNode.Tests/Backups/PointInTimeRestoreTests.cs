using RaftNode.Backups.Layout;
using RaftNode.Tests.Server;
using TestServers;
using Xunit.Abstractions;
using static TestServers.RaftGroupServers;

namespace RaftNode.Tests.Backups;

[Trait("Duration", "Long")]
public sealed class PointInTimeRestoreTests(ITestOutputHelper output)
{
    private const int Writers = 4;
    private const int WritesEach = 400;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(120);

    private static long Now => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    [Fact]
    public async Task Point_in_time_restores_are_exact_under_load_and_across_a_leader_failure()
    {
        using var store = new TemporaryDirectory();
        await using var group = await FormAsync(
            3, "--raft.backup", store.Path, "--raft.backup-interval", "300ms", "--raft.backup-snapshot-interval", "1s",
            "--busy-wait-microseconds", "0");
        await BackUpAsync(group);
        var histories = await Task.WhenAll(Enumerable.Range(1, Writers).Select(writer => WriteAsync(group, writer)));
        await BackUpAsync(group);

        // Pick one restore point from each tenth of the workload, so that some are before the leader is killed and some after.
        var random = new Random(26);
        for (var tenth = 0; tenth < 10; tenth++)
        {
            var timestamp = histories[0][((tenth * WritesEach) + random.Next(WritesEach)) / 10].Sent;
            using var folder = new TemporaryDirectory();
            using var restored = await SingleNodeGroup.RestoreAsync(folder.Path, store.Path, IsoTimestamp.Format(timestamp));
            foreach (var (index, history) in histories.Index())
            {
                var numbers = restored.Run($"GETRANGE writer{index + 1} 0 -1").Split(',')[..^1].Select(int.Parse).ToList();
                var (min, max) = (history.Count(write => write.Acknowledged <= timestamp), history.Count(write => write.Sent <= timestamp));
                output.WriteLine($"{IsoTimestamp.Format(timestamp)}: {min} acknowledged, {numbers.Count} restored, {max} sent");
                Assert.Equal(Enumerable.Range(1, numbers.Count), numbers);
                Assert.InRange(numbers.Count, min, max);
            }
        }
    }

    [Fact]
    public async Task A_node_restored_at_an_old_address_forms_a_new_group_that_others_can_join()
    {
        using var store = new TemporaryDirectory();
        using var folder = new TemporaryDirectory();
        await using var group = await FormAsync(2, "--raft.backup", store.Path);
        var (first, second) = (group.Servers[0], group.Servers[1]);
        await Eventually.Is(async () => !(await SendAsync(await group.LeaderAsync(), "SET", "key", "then")).IsError, WaitTimeout);
        var timestamp = await BackUpAsync(group);
        await Eventually.Is(async () => !(await SendAsync(await group.LeaderAsync(), "SET", "key", "later")).IsError, WaitTimeout);

        var program = Path.Combine(AppContext.BaseDirectory, "RaftNode.dll");
        var peerPort = (await SendForTextAsync(first, "CONFIG", "GET", "raft.port")).Where(char.IsAsciiDigit);
        string[] place = ["--dir", folder.Path, "--port", $"{first.Endpoint.Port}", "--raft.port", string.Concat(peerPort)];
        await Tool.RunAsync("dotnet", [program, "--restore", store.Path, "--until", timestamp, .. place]);
        await group.RestartAsync(first, place);
        var newcomer = await group.AddServerAsync();
        await SendAsync(newcomer, "RAFT.CLUSTER", "JOIN", $"{first.Endpoint}");

        await Eventually.Is(async () => (await SendAsync(newcomer, "GET", "key")).AsString() == "then", WaitTimeout);
        await Eventually.Is(async () => (await SendForTextAsync(second, "SET", "key", "old")).Contains("CLUSTERDOWN"), WaitTimeout);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_shutdown_backs_up_the_last_acknowledged_write_and_no_uncommitted_one(int members)
    {
        using var store = new TemporaryDirectory();
        using var folder = new TemporaryDirectory();
        await using var group = await FormAsync(members, "--raft.backup", store.Path, "--raft.backup-interval", "1h");
        await BackUpAsync(group);
        var leader = group.Servers[0];
        await Eventually.Is(async () => !(await SendAsync(leader = await group.LeaderAsync(), "SET", "key", "last")).IsError, WaitTimeout);
        if (group.Servers.FirstOrDefault(server => server != leader) is { } follower)
        {
            await follower.StopAsync();
            await Eventually.Is(
                async () => (await SendForTextAsync(leader, "SET", "key", "uncommitted")).Contains("CLUSTERDOWN"), WaitTimeout);
        }

        await leader.StopAsync();

        using var restored = await SingleNodeGroup.RestoreAsync(folder.Path, store.Path, until: null);
        Assert.Equal("last", restored.Run("GET key"));
    }

    private static async Task<string> BackUpAsync(RaftGroupServers group)
    {
        var reply = "";
        await Eventually.Is(
            async () => IsoTimestamp.Parse(reply = (await SendAsync(await group.LeaderAsync(), "RAFT.BACKUP")).AsString()) is not null,
            WaitTimeout);
        return reply;
    }

    /// <summary>Appends consecutive numbers to a key, each exactly once. The first writer kills the leader halfway through.</summary>
    private static async Task<List<(long Sent, long Acknowledged)>> WriteAsync(RaftGroupServers group, int writer)
    {
        var history = new List<(long, long)>();
        var (sent, attempts) = (Now, 0);
        await Eventually.Is(TryNextServerAsync, WaitTimeout);
        return history;

        async Task<bool> TryNextServerAsync()
        {
            var server = group.Servers[attempts++ % group.Servers.Count];
            await using var client = await TextClient.ConnectAsync(server.Endpoint);
            while (history.Count + 1 is <= WritesEach and var n
                && await client.ExecuteAsync($"RAFT.ONCE {writer} {n} {n - 1} APPEND writer{writer} {n},") is [':', ..])
            {
                history.Add((sent, Now));
                if (writer == 1 && n == WritesEach / 2)
                {
                    await server.KillAsync();
                }

                sent = Now;
            }

            return history.Count == WritesEach;
        }
    }
}
