using System.Globalization;
using TestServers;

namespace RaftNode.Tests.Server.Exchange;

/// <summary>
/// Tests that RaftNode and redis-server can load each other's RDB and AOF files, and that the Redis check tools accept RaftNode's files.
/// </summary>
/// <remarks>
/// The data set contains function libraries and keys of every type and encoding, which are compared with DEBUG DIGEST. The EXCHANGED_KEYS
/// environment variable overrides the number of keys.
/// </remarks>
public sealed class FileExchangeTests : IDisposable
{
    private const string KeysVariable = "EXCHANGED_KEYS";

    private static readonly int Keys = int.Parse(Environment.GetEnvironmentVariable(KeysVariable) ?? "12000", CultureInfo.InvariantCulture);

    /// <summary>The number of keys to add after the AOF base file is written.</summary>
    private static readonly int MoreKeys = Keys / 10;

    /// <summary>
    /// The number of function libraries loaded with each batch of keys. The number is odd so that the second batch replaces the last
    /// library of the first batch.
    /// </summary>
    private const int MoreLibraries = 9;

    private readonly TemporaryDirectory _folder = new();
    private int _libraries;

    private string Snapshot => Path.Combine(_folder.Path, "dump.rdb");

    private string Log => Path.Combine(_folder.Path, "appendonlydir", "appendonly.aof.manifest");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task RDB_files_round_trip_between_RaftNode_and_Redis()
    {
        string expected;
        await using (var ours = await StartRaftNodeAsync())
        {
            using var connection = Connect(ours.Endpoint.Port);
            Fill(connection, 0, Keys);
            expected = Describe(connection);
            Assert.Equal("OK", connection.Execute("SAVE").ToString());
        }

        Assert.Contains("RDB looks OK", await Tool.RunAsync("redis-check-rdb", [Snapshot]), StringComparison.Ordinal);
        await using (var redis = await RedisProcess.StartAsync($"dir {_folder.Path}", "sanitize-dump-payload yes"))
        {
            using var connection = Connect(redis.Endpoint.Port);
            Assert.Equal(expected, Describe(connection));
            File.Delete(Snapshot);
            Assert.Equal("OK", connection.Execute("SAVE").ToString());
        }

        await using (var ours = await StartRaftNodeAsync())
        {
            using var connection = Connect(ours.Endpoint.Port);
            Assert.Equal(expected, Describe(connection));
        }
    }

    [Theory]
    [InlineData("yes")]
    [InlineData("no")]
    [Trait("Duration", "Long")]
    public async Task AOF_files_round_trip_between_RaftNode_and_Redis(string hasRdbBase)
    {
        // Disable automatic AOF rewrites, which would conflict with the rewrites that the test starts.
        string[] settings =
            ["--appendonly", "yes", "--appendfsync", "no", "--auto-aof-rewrite-percentage", "0", "--aof-use-rdb-preamble", hasRdbBase];
        string expected;
        await using (var ours = await StartRaftNodeAsync(settings))
        {
            using var connection = Connect(ours.Endpoint.Port);
            Fill(connection, 0, Keys);
            await RewriteAsync(connection);
            Fill(connection, Keys, MoreKeys);
            expected = Describe(connection);
            await ours.StopAsync();
        }

        Assert.Contains("All AOF files and manifest are valid", await Tool.RunAsync("redis-check-aof", [Log]), StringComparison.Ordinal);
        await using (var redis = await RedisProcess.StartAsync(RedisSettings(hasRdbBase)))
        {
            using var connection = Connect(redis.Endpoint.Port);
            Assert.Equal(expected, Describe(connection));
            await RewriteAsync(connection);
            Fill(connection, Keys + MoreKeys, MoreKeys);
            expected = Describe(connection);
            await redis.StopAsync();
        }

        await using (var ours = await StartRaftNodeAsync(settings))
        {
            using var connection = Connect(ours.Endpoint.Port);
            Assert.Equal(expected, Describe(connection));
        }
    }

    private string[] RedisSettings(string hasRdbBase) =>
        [$"dir {_folder.Path}", "appendonly yes", "appendfsync no", "auto-aof-rewrite-percentage 0", $"aof-use-rdb-preamble {hasRdbBase}"];

    private Task<RaftNodeProcess> StartRaftNodeAsync(params string[] arguments) =>
        InProcess.StartAsync(["--dir", _folder.Path, .. arguments]);

    private static TestConnection Connect(int port) => new(port, TimeSpan.FromMinutes(5));

    private void Fill(TestConnection connection, int first, int count)
    {
        SampleKeys.Fill(connection, first, count);
        SampleFunctions.Load(connection, _libraries, MoreLibraries);
        _libraries += MoreLibraries;
    }

    private static string Describe(TestConnection connection)
    {
        var digest = connection.Execute("DEBUG DIGEST").AsString();
        Assert.NotEqual(new string('0', digest.Length), digest);
        return $"{digest}\n{SampleFunctions.Describe(connection)}";
    }

    private static async Task RewriteAsync(TestConnection connection)
    {
        Assert.StartsWith(
            "Background append only file rewriting started", connection.Execute("BGREWRITEAOF").ToString(), StringComparison.Ordinal);
        await Eventually.Is(
            () => connection.Execute("INFO persistence").AsString() is var info
                && info.Contains("aof_rewrite_in_progress:0", StringComparison.Ordinal)
                && info.Contains("aof_last_bgrewrite_status:ok", StringComparison.Ordinal),
            TimeSpan.FromMinutes(5));
    }
}
