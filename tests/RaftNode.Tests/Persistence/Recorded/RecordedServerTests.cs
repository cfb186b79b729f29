using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using RaftNode.Persistence.Aof;
using RaftNode.Persistence.Rdb;
using RaftNode.Server;
using RaftNode.Server.Configuration;
using RaftNode.Tests.Raft.Transport;
using RaftNode.Tests.Server;
using RaftNode.Tests.Server.Features.Persistence.AppendOnly;
using TestServers;

namespace RaftNode.Tests.Persistence.Recorded;

/// <summary>
/// Tests loading files and digests that real Redis and Valkey servers produced from requests.txt. Run record.sh to add a server version.
/// </summary>
public sealed class RecordedServerTests : IDisposable
{
    private const string Debugging = "enable-debug-command yes";

    private static readonly string Recordings = Path.Combine(AppContext.BaseDirectory, "Persistence", "Recorded");

    private readonly TemporaryDirectory _folder = new();

    public static TheoryData<string> Servers { get; } =
        new(Directory.GetFiles(Recordings, "*.tar.gz").Select(path => Path.GetFileName(path)[..^".tar.gz".Length]));

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Servers))]
    [Trait("Duration", "Long")]
    public void The_RDB_file_and_every_AOF_variant_load_with_the_same_digest(string name)
    {
        Unpack(name);

        Assert.All(["snapshot", "changes", "rewritten", "requests"], form =>
        {
            var log = new RecordedLog();
            using var server = new InProcessServer(log, [$"dir {GetPath(form)}", "appendonly yes", Debugging]);
            using var connection = server.Connect();

            // The data must also survive a save and reload in RaftNode's own format.
            Assert.Equal("OK", connection.Execute("DEBUG RELOAD").AsString());

            AssertFacts(connection);
            Assert.Equal(Lines("digest")[0], connection.Execute("DEBUG DIGEST").AsString());
            Assert.Equal(name.StartsWith("redis-6", StringComparison.Ordinal), connection.Execute("FCALL answer 0").IsError);
            Assert.False(log.Has("AofError"));
        });
    }

    [Theory]
    [MemberData(nameof(Servers))]
    public void Payloads_are_restored_and_logged_in_a_format_that_older_servers_can_read(string name)
    {
        Unpack(name);
        using var folder = new TestAofDirectory();
        using var server = folder.Start(Debugging, "appendfsync always");
        using var connection = server.Connect();
        var keys = Directory.GetFiles(GetPath("payloads")).Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal).ToArray();
        foreach (var key in keys)
        {
            // The digest depends on whether a key has a TTL, so restore these keys with one.
            var time = key is "expiring" or "one" or "two" or "counter" ? 1_000_000 : 0;
            byte[][] request = [.. Commands.CommandRunner.Words($"RESTORE {key} {time}"), File.ReadAllBytes(GetPath($"payloads/{key}"))];
            Assert.Equal("OK", connection.Execute(request).AsString());
        }

        Assert.Equal("OK", connection.Execute("DEBUG LOADAOF").AsString());

        AssertFacts(connection);
        var digests = connection.Execute($"DEBUG DIGEST-VALUE {string.Join(' ', keys)}").AsArray();
        Assert.Equal(Lines("value-digests"), digests.Select(digest => digest.AsString()));
        using var logged = File.Open(folder.Increment, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        var reader = new AofReader(logged, name, start: 0);
        while (reader.TryRead(out var request))
        {
            // Only these two streams have released entries or idempotent producers.
            Assert.True(!request[0].SequenceEqual("RESTORE"u8) || DumpPayload.GetVersion(request[3]) <= RdbFormat.Version
                || (name is "redis-8.6.2" or "redis-8.8.0" && Encoding.UTF8.GetString(request[1]) is "orders" or "payments"));
        }
    }

    [Theory]
    [MemberData(nameof(Servers))]
    public void Every_recorded_setting_is_applied_or_ignored_with_a_specific_reason(string name)
    {
        Unpack(name);

        var setup = ServerSetup.Read(CommandLine.Read([GetPath("redis.conf")]));

        Assert.True(setup.Configuration.Aof.IsEnabled);
        Assert.All(setup.IgnoredSettings, setting => Assert.NotNull(UnsupportedSettings.GetUnsupportedReason(setting.Name)));
    }

    [Theory]
    [InlineData("snapshot")]
    [InlineData("changes")]
    [InlineData("rewritten")]
    public void Released_entries_and_the_limits_of_producers_are_loaded(string form)
    {
        Unpack("redis-8.8.0");
        var log = new RecordedLog();
        using var server = new InProcessServer(log, [$"dir {GetPath(form)}", "appendonly yes"]);
        using var connection = server.Connect();

        var claimed = connection.Execute("XAUTOCLAIM orders packers eva 1500000000000 0").AsArray()[1].AsArray();

        Assert.Equal(["14-1", "15-1", "16-1", "51-1"], claimed.Select(entry => entry.AsArray()[0].AsString()));
        Assert.Equal(long.MaxValue, connection.Execute("XPENDING orders packers 16-1 16-1 1").AsArray()[0].AsArray()[3].AsInt64());
        Assert.Contains("idmp-duration 1000", string.Join(' ', connection.Execute("XINFO STREAM payments").AsArray()));
        Assert.False(log.Has("DataAdapted"));
    }

    private void AssertFacts(TestConnection connection)
    {
        var script = File.ReadAllText(Path.Combine(Recordings, "facts.lua"));
        var facts = connection.Execute(Array.ConvertAll<string, byte[]>(["EVAL", script, "0"], Encoding.UTF8.GetBytes)).AsArray();
        Assert.Equal(Lines("facts").Order(StringComparer.Ordinal), facts.Select(fact => fact.AsString()).Order(StringComparer.Ordinal));
    }

    private void Unpack(string name)
    {
        using var archive = new GZipStream(File.OpenRead(Path.Combine(Recordings, $"{name}.tar.gz")), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, _folder.Path, overwriteFiles: false);
    }

    private string GetPath(string name) => Path.Combine(_folder.Path, name);

    private string[] Lines(string name) => File.ReadAllLines(GetPath(name));
}
