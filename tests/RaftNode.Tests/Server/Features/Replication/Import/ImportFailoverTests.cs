using RaftNode.Tests.Server.Features.Acl;
using RedisLib;
using TestServers;

namespace RaftNode.Tests.Server.Features.Replication.Import;

/// <summary>Tests failover in a three-node Raft group while it imports data from a redis-server under continuous write load.</summary>
[Trait("Duration", "Long")]
public sealed class ImportFailoverTests : IAsyncLifetime
{
    private readonly ImportServers _servers = new() { NodeCount = 3, Settings = ["--raft.log-max-file-size", "4mb"] };

    public Task InitializeAsync() => _servers.InitializeAsync();

    public Task DisposeAsync() => _servers.DisposeAsync();

    [Fact]
    public async Task No_write_is_lost_or_applied_twice_when_leaders_fail_during_the_snapshot_and_the_stream()
    {
        var group = _servers.Group;
        _servers.Master.Do("DEBUG POPULATE 50000 key 200");
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(5));
        var writing = Task.Run(() => WriteAsync(timer));
        await ExecuteOnFollowerAsync(_servers.ReplicaOf);

        await Eventually.Is(async () => await _servers.InfoAsync("import_loading_perc") is { Length: > 1 }, ImportServers.WaitTimeout);
        await KillLeaderAsync();
        var fullSyncs = _servers.MasterInfo("sync_full");
        _servers.Master.Do("CLIENT KILL TYPE replica");
        await KillLeaderAsync();
        await Eventually.Is(async () => await _servers.ExecuteAsync("RAFT.TRANSFER_LEADER") == "OK");
        await _servers.WaitForStateAsync("streaming");
        timer.Dispose();
        var writes = await writing;

        await _servers.WaitForSameDataAsync();
        Assert.Equal(fullSyncs, _servers.MasterInfo("sync_full"));
        await using var client = RedisConnection.Create(
            RedisConnectionString.Parse(RedisMode.Raft, string.Join(',', group.Servers.Select(server => server.Endpoint))));
        await Eventually.Is(async () => (await client.DescribeAsync()).Problems.Count == 0);
        await Eventually.Is(async () => (await client.ReadAsync("count")).Text == $"{writes}");
        await ExecuteOnFollowerAsync("REPLICAOF NO ONE");
        await Eventually.Is(async () => await _servers.ExecuteAsync("SET own 1") == "OK");
    }

    private Task ExecuteOnFollowerAsync(string line) => Eventually.Is(async () =>
    {
        var leader = await _servers.Group.LeaderAsync();
        return ImportServers.Execute(_servers.Group.Servers.First(server => server != leader), line)
            .StartsWith("OK", StringComparison.Ordinal);
    });

    private async Task KillLeaderAsync()
    {
        var leader = await _servers.Group.LeaderAsync();
        await leader.KillAsync();
        await _servers.WaitForStateAsync("streaming");
        await _servers.Group.RestartAsync(leader);
    }

    private async Task<int> WriteAsync(PeriodicTimer timer)
    {
        using var master = new TestConnection(_servers.Redis.Endpoint.Port);
        var writes = 0;
        while (await timer.WaitForNextTickAsync())
        {
            master.Do("MULTI", "INCR count", $"RPUSH list {writes++}", "EXEC");
        }

        return writes;
    }
}
