using System.Text;
using RaftNode.Tests.Server.Features.Acl;
using TestServers;

namespace RaftNode.Tests.Server.Features.Replication.Import;

/// <summary>
/// Provides a redis-server and a Raft group that can import from it. By default, the group has one node, and its leases last longer than
/// any test.
/// </summary>
public sealed class ImportServers : IAsyncLifetime
{
    internal const string Password = "the-password-of-the-master";

    internal static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    internal int NodeCount { get; init; } = 1;

    internal string[] Settings { get; init; } = ["--raft.election-timeout", "3600000", "--raft.cache-lease", "3600000"];

    internal RedisProcess Redis { get; private set; } = null!;

    internal TestConnection Master { get; private set; } = null!;

    internal RaftGroupServers Group { get; private set; } = null!;

    internal RaftNodeProcess Node => Group.Servers[0];

    internal string ReplicaOf => $"REPLICAOF 127.0.0.1 {Redis.Endpoint.Port}";

    public async Task InitializeAsync()
    {
        Redis = await RedisProcess.StartAsync(
            "databases 32", "repl-backlog-size 64mb", "repl-ping-replica-period 3600", $"user importer on >{Password} +@all");
        Master = new TestConnection(Redis.Endpoint.Port);
        Group = await RaftGroupServers.FormAsync(NodeCount, [.. Settings, "--masteruser", "importer", "--masterauth", Password]);
    }

    public async Task DisposeAsync()
    {
        Master.Dispose();
        await Group.DisposeAsync();
        await Redis.DisposeAsync();
    }

    internal static string Execute(RaftNodeProcess node, string line)
    {
        using var connection = new TestConnection(node.Endpoint.Port);
        return connection.Text(line);
    }

    /// <summary>Returns the contents of a node's log and snapshot files as one string.</summary>
    internal static string ReadRaftFiles(RaftNodeProcess node) => string.Concat(
        new DirectoryInfo(Path.Combine(node.DataDirectory, "raft")).GetFiles("*", SearchOption.AllDirectories)
            .Where(file => file.Length > 0).Select(ReadShared));

    internal async Task<string> ExecuteAsync(string line) => Execute(await Group.LeaderAsync(), line);

    internal async Task<string?> InfoAsync(string name) => Field(await ExecuteAsync("INFO replication"), name);

    internal string? MasterInfo(string name) => Field(Master.Text("INFO"), name);

    internal Task WaitForStateAsync(string state) =>
        Eventually.Is(async () => await InfoAsync("import_state") == state, WaitTimeout, state);

    internal Task WaitForCatchUpAsync() =>
        Eventually.Is(async () => await InfoAsync("import_offset") == MasterInfo("master_repl_offset"), WaitTimeout);

    internal async Task FollowAsync()
    {
        Assert.Equal("OK", await ExecuteAsync(ReplicaOf));
        await WaitForCatchUpAsync();
    }

    internal async Task WaitForSameDataAsync()
    {
        await WaitForCatchUpAsync();
        var digest = Master.Text("DEBUG DIGEST");
        foreach (var node in Group.Servers)
        {
            await Eventually.Is(() => Execute(node, "DEBUG DIGEST") == digest, WaitTimeout);
        }
    }

    internal bool HasKeys() => Execute(Node, "INFO keyspace").Contains("db0", StringComparison.Ordinal);

    internal TestConnection OpenCache()
    {
        var cache = new TestConnection(Node.Endpoint.Port);
        cache.Do("HELLO 3");
        using var data = new TestConnection(Node.Endpoint.Port);
        data.Do($"CLIENT TRACKING ON REDIRECT {cache.Text("RAFT.CACHE OPEN")}", "GET cached");
        Assert.NotEqual(0, cache.Execute("RAFT.CACHE LEASE 0").AsInt64());
        return cache;
    }

    /// <summary>
    /// Starts an import and stalls it partway through the snapshot. The snapshot is larger than the import window, so backpressure blocks
    /// the import until the returned cache is closed.
    /// </summary>
    internal async Task<TestConnection> StallWithinSnapshotAsync()
    {
        Master.Do("DEBUG POPULATE 1000 key 2000");
        var cache = OpenCache();
        Assert.Equal("OK", Execute(Node, ReplicaOf));
        cache.Receive();
        await Eventually.Is(HasKeys);
        return cache;
    }

    private static string ReadShared(FileInfo file)
    {
        using var reader = new StreamReader(file.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite), Encoding.Latin1);
        return reader.ReadToEnd();
    }

    private static string? Field(string info, string name) =>
        info.Split("\r\n").FirstOrDefault(line => line.StartsWith(name + ":", StringComparison.Ordinal))?[(name.Length + 1)..];
}
