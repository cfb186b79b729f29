using TestServers;

namespace RaftNode.Tests.Server.Features.Memory;

/// <summary>Tests eviction in a Raft group that receives more data than its memory limit allows.</summary>
[Trait("Duration", "Long")]
public sealed class GroupEvictionTests
{
    private const int Keys = 100_000;
    private const long LimitBytes = 24 << 20;

    [Fact]
    public async Task The_leader_removes_keys_and_the_others_what_it_says()
    {
        await using var group = await RaftGroupServers.FormAsync(
            3, "--maxmemory", $"{LimitBytes}", "--maxmemory-policy", "allkeys-lru", "--raft.election-timeout", "2000", "--enable-debug-command", "yes");
        var first = await group.LeaderAsync();
        Assert.Empty(await FillAsync(first, 0));

        await AreEqualAsync(group);
        Assert.NotEqual(0, await FigureAsync(first, "evicted_keys"));
        Assert.InRange(await CountAsync(first) * (long)Filling.ValueBytes, LimitBytes / 2, LimitBytes);
        foreach (var follower in group.Servers.Where(server => server != first))
        {
            Assert.Equal(0, await FigureAsync(follower, "evicted_keys"));
        }

        await first.KillAsync();
        var second = await group.LeaderAsync();
        Assert.Empty(await FillAsync(second, Keys));
        await group.RestartAsync(first);

        await AreEqualAsync(group);
        Assert.NotEqual(0, await FigureAsync(second, "evicted_keys"));
    }

    private static async Task<IReadOnlyList<string>> FillAsync(RaftNodeProcess server, int firstKey)
    {
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        return await client.FillAsync("SET key:{0} {1}", firstKey, Keys);
    }

    private static async Task<int> CountAsync(RaftNodeProcess server)
    {
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        return await client.CountAsync();
    }

    private static async Task<long> FigureAsync(RaftNodeProcess server, string name)
    {
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        return await client.FigureAsync(name);
    }

    private static Task AreEqualAsync(RaftGroupServers group) => Eventually.Is(async () =>
    {
        var digests = new HashSet<string>(StringComparer.Ordinal);
        foreach (var server in group.Servers)
        {
            digests.Add((await RaftGroupServers.AskAsync(server, "DEBUG", "DIGEST")).AsString());
        }

        return digests.Count == 1;
    });
}
