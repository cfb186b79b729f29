using System.Globalization;
using TestServers;

namespace RaftNode.Tests.Server.Exchange;

/// <summary>
/// The files of a data set of every type and encoding, and of functions, go from our server to redis-server and back, and Redis's own programs accept ours.
/// DEBUG DIGEST compares the keys. There are some thousand keys, or as many as the variable EXCHANGED_KEYS says.
/// </summary>
public sealed class FileExchangeTests : IDisposable
{
    private const string KeysVariable = "EXCHANGED_KEYS";

    private static readonly int Keys = int.Parse(Environment.GetEnvironmentVariable(KeysVariable) ?? "12000", CultureInfo.InvariantCulture);

    /// <summary>The number of keys that come after the base was written.</summary>
    private static readonly int MoreKeys = Keys / 10;

    /// <summary>Libraries of functions that come with keys. It is odd, so that the first one replaces the last one of before.</summary>
    private const int MoreLibraries = 9;

    private readonly TemporaryDirectory _folder = new();
    private int _libraries;

    private string Snapshot => Path.Combine(_folder.Path, "dump.rdb");

    private string Log => Path.Combine(_folder.Path, "appendonlydir", "appendonly.aof.manifest");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Snapshots_travel_both_ways()
    {
        string expected;
        await using (var ours = await StartOursAsync())
        {
            using var connection = Connect(ours.Endpoint.Port);
            Fill(connection, 0, Keys);
            expected = Describe(connection);
            Assert.Equal("OK", connection.Ask("SAVE").ToString());
        }

        Assert.Contains("RDB looks OK", await Tool.RunAsync("redis-check-rdb", [Snapshot]), StringComparison.Ordinal);
        await using (var redis = await RedisProcess.StartAsync($"dir {_folder.Path}", "sanitize-dump-payload yes"))
        {
            using var connection = Connect(redis.Endpoint.Port);
            Assert.Equal(expected, Describe(connection));
            File.Delete(Snapshot);
            Assert.Equal("OK", connection.Ask("SAVE").ToString());
        }

        await using (var ours = await StartOursAsync())
        {
            using var connection = Connect(ours.Endpoint.Port);
            Assert.Equal(expected, Describe(connection));
        }
    }

    [Theory]
    [InlineData("yes")]
    [InlineData("no")]
    public async Task Logs_travel_both_ways(string hasRdbBase)
    {
        // Neither begins a rewrite by itself, which another one would have to wait for.
        string[] settings = ["--appendonly", "yes", "--appendfsync", "no", "--auto-aof-rewrite-percentage", "0", "--aof-use-rdb-preamble", hasRdbBase];
        string expected;
        await using (var ours = await StartOursAsync(settings))
        {
            using var connection = Connect(ours.Endpoint.Port);
            Fill(connection, 0, Keys);
            await RewriteAsync(connection);
            Fill(connection, Keys, MoreKeys);
            expected = Describe(connection);
            await ours.StopAsync();
        }

        Assert.Contains("All AOF files and manifest are valid", await Tool.RunAsync("redis-check-aof", [Log]), StringComparison.Ordinal);
        await using (var redis = await RedisProcess.StartAsync(TheirSettings(hasRdbBase)))
        {
            using var connection = Connect(redis.Endpoint.Port);
            Assert.Equal(expected, Describe(connection));
            await RewriteAsync(connection);
            Fill(connection, Keys + MoreKeys, MoreKeys);
            expected = Describe(connection);
            await redis.StopAsync();
        }

        await using (var ours = await StartOursAsync(settings))
        {
            using var connection = Connect(ours.Endpoint.Port);
            Assert.Equal(expected, Describe(connection));
        }
    }

    private string[] TheirSettings(string hasRdbBase) =>
        [$"dir {_folder.Path}", "appendonly yes", "appendfsync no", "auto-aof-rewrite-percentage 0", $"aof-use-rdb-preamble {hasRdbBase}"];

    private Task<RaftNodeProcess> StartOursAsync(params string[] arguments) => InProcess.StartAsync(["--dir", _folder.Path, .. arguments]);

    private static TestConnection Connect(int port) => new(port, TimeSpan.FromMinutes(5));

    private void Fill(TestConnection connection, int first, int count)
    {
        ManyKeys.Fill(connection, first, count);
        ManyFunctions.Load(connection, _libraries, MoreLibraries);
        _libraries += MoreLibraries;
    }

    private static string Describe(TestConnection connection)
    {
        var digest = connection.Ask("DEBUG DIGEST").AsString();
        Assert.NotEqual(new string('0', digest.Length), digest);
        return $"{digest}\n{ManyFunctions.Describe(connection)}";
    }

    private static async Task RewriteAsync(TestConnection connection)
    {
        Assert.StartsWith("Background append only file rewriting started", connection.Ask("BGREWRITEAOF").ToString(), StringComparison.Ordinal);
        await Eventually.Is(
            () => connection.Ask("INFO persistence").AsString() is var info
                && info.Contains("aof_rewrite_in_progress:0", StringComparison.Ordinal)
                && info.Contains("aof_last_bgrewrite_status:ok", StringComparison.Ordinal),
            TimeSpan.FromMinutes(5));
    }
}
