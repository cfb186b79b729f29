using RaftNode.Backups.Layout;
using RaftNode.Tests.Server;
using TestServers;
using Xunit.Abstractions;
using static TestServers.RaftGroupServers;

namespace RaftNode.Tests.Backups;

[Trait("Duration", "Long")]
public sealed class RandomMomentsTests(ITestOutputHelper output)
{
    private const int Writers = 4;
    private const int WritesEach = 400;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    private static long Now => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

    [Fact]
    public async Task Ten_moments_under_load_with_a_killed_leader_have_exactly_the_writes_up_to_then()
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
            var moment = histories[0][((tenth * WritesEach) + random.Next(WritesEach)) / 10].Sent;
            using var folder = new TemporaryDirectory();
            using var restored = await SoleMember.RestoreAsync(folder.Path, store.Path, Moment.Text(moment));
            foreach (var (index, history) in histories.Index())
            {
                var numbers = restored.Do($"GETRANGE writer{index + 1} 0 -1").Split(',')[..^1].Select(int.Parse).ToList();
                var (least, most) = (history.Count(write => write.Acknowledged <= moment), history.Count(write => write.Sent <= moment));
                output.WriteLine($"{Moment.Text(moment)}: {least} acknowledged, {numbers.Count} restored, {most} sent");
                Assert.Equal(Enumerable.Range(1, numbers.Count), numbers);
                Assert.InRange(numbers.Count, least, most);
            }
        }
    }

    [Fact]
    public async Task A_member_restored_in_an_old_member_s_place_is_a_group_of_its_own_that_others_can_join()
    {
        using var store = new TemporaryDirectory();
        using var folder = new TemporaryDirectory();
        await using var group = await FormAsync(2, "--raft.backup", store.Path);
        var (first, second) = (group.Servers[0], group.Servers[1]);
        await Eventually.Is(async () => !(await AskAsync(await group.LeaderAsync(), "SET", "key", "then")).IsError, Patience);
        var moment = await BackUpAsync(group);
        await Eventually.Is(async () => !(await AskAsync(await group.LeaderAsync(), "SET", "key", "later")).IsError, Patience);

        var program = Path.Combine(AppContext.BaseDirectory, "RaftNode.dll");
        var peerPort = (await AskTextAsync(first, "CONFIG", "GET", "raft.port")).Where(char.IsAsciiDigit);
        string[] place = ["--dir", folder.Path, "--port", $"{first.Endpoint.Port}", "--raft.port", string.Concat(peerPort)];
        await Tool.RunAsync("dotnet", [program, "--restore", store.Path, "--until", moment, .. place]);
        await group.RestartAsync(first, place);
        var newcomer = await group.AddServerAsync();
        await AskAsync(newcomer, "RAFT.CLUSTER", "JOIN", $"{first.Endpoint}");

        await Eventually.Is(async () => (await AskAsync(newcomer, "GET", "key")).AsString() == "then", Patience);
        await Eventually.Is(async () => (await AskTextAsync(second, "SET", "key", "old")).Contains("CLUSTERDOWN"), Patience);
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
        await Eventually.Is(async () => !(await AskAsync(leader = await group.LeaderAsync(), "SET", "key", "last")).IsError, Patience);
        if (group.Servers.FirstOrDefault(server => server != leader) is { } follower)
        {
            await follower.StopAsync();
            await Eventually.Is(async () => (await AskTextAsync(leader, "SET", "key", "uncommitted")).Contains("CLUSTERDOWN"), Patience);
        }

        await leader.StopAsync();

        using var restored = await SoleMember.RestoreAsync(folder.Path, store.Path, until: null);
        Assert.Equal("last", restored.Do("GET key"));
    }

    private static async Task<string> BackUpAsync(RaftGroupServers group)
    {
        var reply = "";
        await Eventually.Is(
            async () => Moment.Parse(reply = (await AskAsync(await group.LeaderAsync(), "RAFT.BACKUP")).AsString()) is not null, Patience);
        return reply;
    }

    /// <summary>Appends consecutive numbers to a key, each exactly once. The first writer kills the leader halfway through.</summary>
    private static async Task<List<(long Sent, long Acknowledged)>> WriteAsync(RaftGroupServers group, int writer)
    {
        var history = new List<(long, long)>();
        var (sent, attempts) = (Now, 0);
        await Eventually.Is(TryNextServerAsync, Patience);
        return history;

        async Task<bool> TryNextServerAsync()
        {
            var server = group.Servers[attempts++ % group.Servers.Count];
            await using var client = await TextClient.ConnectAsync(server.Endpoint);
            while (history.Count + 1 is <= WritesEach and var n
                && await client.AskAsync($"RAFT.ONCE {writer} {n} {n - 1} APPEND writer{writer} {n},") is [':', ..])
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
