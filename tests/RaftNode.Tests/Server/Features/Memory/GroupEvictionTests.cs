using TestServers;

namespace RaftNode.Tests.Server.Features.Memory;

/// <summary>Tests eviction in a Raft group that receives more data than its memory limit allows.</summary>
[Trait("Duration", "Long")]
public sealed class GroupEvictionTests
{
    private const int Keys = 100_000;
    private const long LimitBytes = 24 << 20;

    /// <summary>The time for a restarted node to replay its log and copy the writes that it missed, on a busy machine.</summary>
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task Only_the_leader_evicts_keys_and_followers_apply_its_deletions()
    {
        await using var group = await RaftGroupServers.FormAsync(
            3, "--maxmemory", $"{LimitBytes}", "--maxmemory-policy", "allkeys-lru", "--raft.election-timeout", "5000",
            "--enable-debug-command", "yes");
        var first = await group.LeaderAsync();
        Assert.Empty(await FillAsync(first, 0));

        await WaitForSameDataAsync(group);
        Assert.NotEqual(0, await GetMetricAsync(first, "evicted_keys"));
        Assert.InRange(await CountAsync(first) * (long)MemoryFiller.ValueBytes, LimitBytes / 2, LimitBytes);
        foreach (var follower in group.Servers.Where(server => server != first))
        {
            Assert.Equal(0, await GetMetricAsync(follower, "evicted_keys"));
        }

        await first.KillAsync();
        var second = await group.LeaderAsync();
        Assert.Empty(await FillAsync(second, Keys));
        await group.RestartAsync(first);

        await WaitForSameDataAsync(group);
        Assert.NotEqual(0, await GetMetricAsync(second, "evicted_keys"));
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

    private static async Task<long> GetMetricAsync(RaftNodeProcess server, string name)
    {
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        return await client.GetMetricAsync(name);
    }

    private static Task WaitForSameDataAsync(RaftGroupServers group) => Eventually.Is(async () =>
    {
        var digests = new HashSet<string>(StringComparer.Ordinal);
        foreach (var server in group.Servers)
        {
            digests.Add((await RaftGroupServers.SendAsync(server, "DEBUG", "DIGEST")).AsString());
        }

        return digests.Count == 1;
    }, CatchUpTimeout);
}
