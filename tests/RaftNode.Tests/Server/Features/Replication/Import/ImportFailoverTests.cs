using RaftNode.Tests.Server.Features.Acl;
using RedisLib;
using TestServers;

namespace RaftNode.Tests.Server.Features.Replication.Import;

/// <summary>Tests failover in a three-node Raft group while it imports data from a redis-server under continuous write load.</summary>
[Trait("Duration", "Long")]
public sealed class ImportFailoverTests : IAsyncLifetime
{
    private readonly ImportServers _servers = new() { Members = 3, Settings = ["--raft.log-max-file-size", "4mb"] };

    public Task InitializeAsync() => _servers.InitializeAsync();

    public Task DisposeAsync() => _servers.DisposeAsync();

    [Fact]
    public async Task No_write_is_lost_or_applied_twice_when_leaders_die_in_the_snapshot_and_in_the_stream()
    {
        var group = _servers.Group;
        _servers.Master.Do("DEBUG POPULATE 50000 key 200");
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(5));
        var writing = Task.Run(() => WriteAsync(pace));
        await AskFollowerAsync(_servers.ReplicaOf);

        await Eventually.Is(async () => await _servers.InfoAsync("import_loading_perc") is { Length: > 1 }, ImportServers.Patience);
        await KillLeaderAsync();
        var fullSyncs = _servers.MasterInfo("sync_full");
        _servers.Master.Do("CLIENT KILL TYPE replica");
        await KillLeaderAsync();
        await Eventually.Is(async () => await _servers.AskAsync("RAFT.TRANSFER_LEADER") == "OK");
        await _servers.ReachesAsync("streaming");
        pace.Dispose();
        var writes = await writing;

        await _servers.AllHaveTheMastersDataAsync();
        Assert.Equal(fullSyncs, _servers.MasterInfo("sync_full"));
        await using var client = RedisConnection.Create(
            RedisConnectionString.Parse(RedisMode.Raft, string.Join(',', group.Servers.Select(server => server.Endpoint))));
        await Eventually.Is(async () => (await client.DescribeAsync()).Problems.Count == 0);
        await Eventually.Is(async () => (await client.ReadAsync("count")).Text == $"{writes}");
        await AskFollowerAsync("REPLICAOF NO ONE");
        await Eventually.Is(async () => await _servers.AskAsync("SET own 1") == "OK");
    }

    private Task AskFollowerAsync(string line) => Eventually.Is(async () =>
    {
        var leader = await _servers.Group.LeaderAsync();
        return ImportServers.Ask(_servers.Group.Servers.First(server => server != leader), line).StartsWith("OK", StringComparison.Ordinal);
    });

    private async Task KillLeaderAsync()
    {
        var leader = await _servers.Group.LeaderAsync();
        await leader.KillAsync();
        await _servers.ReachesAsync("streaming");
        await _servers.Group.RestartAsync(leader);
    }

    private async Task<int> WriteAsync(PeriodicTimer pace)
    {
        using var master = new TestConnection(_servers.Redis.Endpoint.Port);
        var writes = 0;
        while (await pace.WaitForNextTickAsync())
        {
            master.Do("MULTI", "INCR count", $"RPUSH list {writes++}", "EXEC");
        }

        return writes;
    }
}
