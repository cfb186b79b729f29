using RaftNode.Tests.Commands;
using RedisLib;
using TestServers;

namespace RaftNode.Tests.Server.Features.Persistence.AppendOnly;

/// <summary>Tests AOF rewrites, including concurrent writes, failures, and configuration changes.</summary>
public sealed class RewriteTests : IDisposable
{
    private const string Started = "Background append only file rewriting started";

    private readonly TestAofDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("yes", "rdb")]
    [InlineData("no", "aof")]
    public async Task A_rewrite_puts_existing_data_in_the_base_and_concurrent_writes_in_an_incremental_file(string hasRdb, string extension)
    {
        IReadOnlyList<string> before;
        using (var server = _folder.Start($"aof-use-rdb-preamble {hasRdb}"))
        {
            using var connection = server.Connect();
            Fill(connection, seed: 1);
            Assert.Equal(Started, connection.Execute("BGREWRITEAOF").AsString());
            Fill(connection, seed: 2);
            await WaitForRewriteAsync(2);
            Assert.Equal([$"appendonly.aof.2.base.{extension}", "appendonly.aof.2.incr.aof", "appendonly.aof.manifest"], _folder.Names);
            Fill(connection, seed: 3);
            before = DataSet.Describe(connection.Execute, 0, 1, 2);
        }

        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.NotEmpty(before);
            Assert.Equal(before, DataSet.Describe(connection.Execute, 0, 1, 2));
        }

        Assert.Contains("All AOF files and manifest are valid", _folder.Check(), StringComparison.Ordinal);
        await using var redis = await RedisProcess.StartAsync($"dir {_folder.Path}", "appendonly yes");
        using var redisConnection = new TestConnection(redis.Endpoint.Port);
        Assert.Equal(before, DataSet.Describe(redisConnection.Execute, 0, 1, 2));
    }

    [Fact]
    public async Task Consecutive_rewrites_lose_no_concurrent_writes()
    {
        IReadOnlyList<string> before;
        using (var server = _folder.Start("auto-aof-rewrite-percentage 0"))
        {
            using var connection = server.Connect();
            for (var i = 2; i < 12; i++)
            {
                Fill(connection, seed: i);
                connection.Execute("BGREWRITEAOF");
                Fill(connection, seed: 100 + i);
                await WaitForRewriteAsync(i);
            }

            before = DataSet.Describe(connection.Execute, 0, 1, 2);
        }

        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.Equal(before, DataSet.Describe(connection.Execute, 0, 1, 2));
        }
    }

    [Fact]
    public void A_rewrite_does_not_start_during_another_rewrite_or_inside_a_transaction()
    {
        using var server = _folder.Start();
        using var connection = server.Connect();
        foreach (var keys in Enumerable.Range(0, 50_000).Chunk(1000))
        {
            connection.Execute("MSET " + string.Join(' ', keys.Select(key => $"key:{key} {key}")));
        }

        var replies = connection.ExecuteAll([CommandRunner.Words("BGREWRITEAOF"), CommandRunner.Words("BGREWRITEAOF")]);
        Assert.Equal([Started, "ERR Background append only file rewriting already in progress"], replies.Select(reply => reply.ToString()));

        connection.Execute("MULTI");
        connection.Execute("BGREWRITEAOF");
        Assert.Contains(
            connection.Execute("EXEC").AsArray().Single().ToString(),
            (string[])["Background append only file rewriting scheduled", "ERR Background append only file rewriting already in progress"]);
    }

    [Fact]
    public async Task An_AOF_that_has_grown_is_rewritten_automatically()
    {
        using var server = _folder.Start("auto-aof-rewrite-min-size 10kb", "auto-aof-rewrite-percentage 100");
        using var connection = server.Connect();

        // Write about 13 KB, which is enough to trigger one rewrite but not a second one.
        for (var i = 0; i < 100; i++)
        {
            connection.Execute($"SET k {new string('v', 100)}");
        }

        await WaitForRewriteAsync(2);
        Assert.True(new FileInfo(_folder.GetPath("appendonly.aof.2.base.rdb")).Length < 1000);
    }

    [Fact]
    public async Task A_failed_base_write_leaves_the_AOF_intact()
    {
        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            connection.Execute("SET a 1");
            var blocker = Directory.CreateDirectory(_folder.GetPath("appendonly.aof.2.base.rdb"));
            Assert.Equal(Started, connection.Execute("BGREWRITEAOF").AsString());
            connection.Execute("SET b 2");
            await Eventually.Is(() => !_folder.Names.Any(name => name.StartsWith("temp-", StringComparison.Ordinal))
                && _folder.Names.Contains("appendonly.aof.2.incr.aof"));
            connection.Execute("SET c 3");
            blocker.Delete();
        }

        Assert.Equal(
            ["appendonly.aof.1.base.rdb", "appendonly.aof.1.incr.aof", "appendonly.aof.2.incr.aof", "appendonly.aof.manifest"],
            _folder.Names);
        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.Equal(["1", "2", "3"], connection.Execute("MGET a b c").AsArray().Select(value => value.AsString()));
            connection.Execute("BGREWRITEAOF");
            await WaitForRewriteAsync(2);
        }

        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.Equal(["1", "2", "3"], connection.Execute("MGET a b c").AsArray().Select(value => value.AsString()));
        }
    }

    [Fact]
    public async Task BGREWRITEAOF_writes_only_a_base_when_appendonly_is_off()
    {
        using (var server = new InProcessServer("dir " + _folder.Path, "save \"\""))
        {
            using var connection = server.Connect();
            connection.Execute("SET a 1");
            Assert.Equal(Started, connection.Execute("BGREWRITEAOF").AsString());
            await Eventually.Is(() => File.Exists(_folder.Manifest));
            Assert.Equal("file appendonly.aof.1.base.rdb seq 1 type b\n", File.ReadAllText(_folder.Manifest));
        }

        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.Equal("1", connection.Execute("GET a").AsString());
        }
    }

    [Theory]
    [InlineData("yes")]
    [InlineData("no")]
    public async Task The_AOF_can_be_enabled_and_disabled_at_run_time(string hasRdb)
    {
        IReadOnlyList<string> before;
        using (var server = new InProcessServer("dir " + _folder.Path, "save \"\"", $"aof-use-rdb-preamble {hasRdb}"))
        {
            using var connection = server.Connect();
            Fill(connection, seed: 1);
            Assert.Equal("OK", connection.Execute("CONFIG SET appendonly yes").AsString());
            Fill(connection, seed: 2);
            await Eventually.Is(() => File.Exists(_folder.Manifest));
            Fill(connection, seed: 3);
            Assert.Equal("OK", connection.Execute("CONFIG SET appendonly yes").AsString());
            before = DataSet.Describe(connection.Execute, 0, 1, 2);
            Assert.Equal("OK", connection.Execute("CONFIG SET appendonly no").AsString());
            connection.Execute("FLUSHALL");
            connection.Execute("SET not kept");
        }

        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.Equal(before, DataSet.Describe(connection.Execute, 0, 1, 2));
        }
    }

    [Fact]
    public async Task SHUTDOWN_fails_until_the_initial_AOF_is_written()
    {
        using (var server = new InProcessServer("dir " + _folder.Path, "save \"\""))
        {
            using var connection = server.Connect();
            connection.Execute("SET a 1");

            var replies = connection.ExecuteAll(
                [.. new[] { "CONFIG SET appendonly yes", "SHUTDOWN NOSAVE", "INCR a" }.Select(CommandRunner.Words)]);

            Assert.Equal(["OK", "ERR Errors trying to SHUTDOWN. Check logs.", "2"], replies.Select(reply => reply.ToString()));
            await Eventually.Is(() => File.Exists(_folder.Manifest));
            connection.Send(CommandRunner.Words("SHUTDOWN NOSAVE"));
            await Eventually.Is(() => !server.IsRunning);
        }

        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.Equal("2", connection.Execute("GET a").AsString());
        }
    }

    [Fact]
    public async Task SHUTDOWN_FORCE_does_not_wait_for_the_initial_AOF()
    {
        using var server = new InProcessServer("dir " + _folder.Path, "save \"\"");
        await using var client = await TextClient.ConnectAsync(new RedisEndpoint("127.0.0.1", server.Port));

        await client.SendAsync("CONFIG SET appendonly yes\r\nSHUTDOWN FORCE\r\n");

        await Eventually.Is(() => !server.IsRunning);
        Assert.False(File.Exists(_folder.Manifest));
    }

    [Fact]
    public async Task The_server_keeps_accepting_writes_if_the_initial_AOF_cannot_be_written()
    {
        var blocker = Directory.CreateDirectory(_folder.GetPath("temp-appendonly.aof.incr"));
        using (var server = new InProcessServer("dir " + _folder.Path, "save \"\""))
        {
            using var connection = server.Connect();
            connection.Execute("SET a 1");
            Assert.Equal("OK", connection.Execute("CONFIG SET appendonly yes").AsString());
            await Eventually.Is(() =>
                connection.Execute("INFO persistence").AsString()!.Contains("aof_last_bgrewrite_status:err", StringComparison.Ordinal));
            Assert.Equal("OK", connection.Execute("SET b 2").AsString());

            blocker.Delete();
            connection.Execute("BGREWRITEAOF");
            await Eventually.Is(() => File.Exists(_folder.Manifest));
        }

        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.Equal(["1", "2"], connection.Execute("MGET a b").AsArray().Select(value => value.AsString()));
        }
    }

    [Fact]
    public async Task A_rewrite_recovers_from_deleted_AOF_files()
    {
        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            connection.Execute("SET a 1");
            File.Delete(_folder.Increment);
            File.Delete(_folder.GetPath("appendonly.aof.1.base.rdb"));

            Assert.Equal(Started, connection.Execute("BGREWRITEAOF").AsString());

            await WaitForRewriteAsync(2);
            connection.Execute("SET b 2");
        }

        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.Equal(["1", "2"], connection.Execute("MGET a b").AsArray().Select(value => value.AsString()));
        }
    }

    [Fact]
    public async Task A_re_enabled_AOF_starts_from_the_current_data()
    {
        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            connection.Execute("SET a 1");
            connection.Execute("CONFIG SET appendonly no");
            connection.Execute("SET a 2");
            connection.Execute("CONFIG SET appendonly yes");
            await WaitForRewriteAsync(2);
            connection.Execute("INCR a");
        }

        Assert.Equal(["appendonly.aof.2.base.rdb", "appendonly.aof.2.incr.aof", "appendonly.aof.manifest"], _folder.Names);
        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.Equal("3", connection.Execute("GET a").AsString());
        }
    }

    [Fact]
    public async Task Enabling_the_AOF_in_a_transaction_takes_effect_after_it()
    {
        using (var server = new InProcessServer("dir " + _folder.Path, "save \"\""))
        {
            using var connection = server.Connect();
            connection.ExecuteAll(
                [.. new[] { "MULTI", "INCR a", "CONFIG SET appendonly yes", "INCR a", "EXEC" }.Select(CommandRunner.Words)]);
            await Eventually.Is(() => File.Exists(_folder.Manifest));
            connection.Execute("INCR a");
        }

        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.Equal("3", connection.Execute("GET a").AsString());
        }
    }

    [Fact]
    public void The_AOF_cannot_be_enabled_if_its_manifest_is_corrupt()
    {
        using var server = new InProcessServer("dir " + _folder.Path, "save \"\"");
        using var connection = server.Connect();
        _folder.Write("");
        File.WriteAllText(_folder.Manifest, "no manifest");

        Assert.Equal(
            "ERR CONFIG SET failed (possibly related to argument 'appendonly') - Unable to turn on AOF. Check server logs.",
            connection.Execute("CONFIG SET appendonly yes").ToString());
        Assert.Equal("no", connection.Execute("CONFIG GET appendonly").AsArray()[1].AsString());
        Assert.Equal("OK", connection.Execute("SET a 1").AsString());
    }

    [Fact]
    public async Task Info_reports_the_AOF_status_and_sizes()
    {
        using var server = _folder.Start();
        using var connection = server.Connect();
        connection.Execute("SET a 1");
        connection.Execute("BGREWRITEAOF");
        await WaitForRewriteAsync(2);

        var text = connection.Execute("INFO persistence").AsString();
        string[] expected =
        [
            "aof_enabled:1", "aof_rewrite_in_progress:0", "aof_rewrites:1", "aof_last_bgrewrite_status:ok", "aof_last_write_status:ok",
        ];
        foreach (var line in expected)
        {
            Assert.Contains(line + "\r\n", text, StringComparison.Ordinal);
        }

        var length = _folder.Names.Where(name => !name.EndsWith("manifest", StringComparison.Ordinal))
            .Sum(name => new FileInfo(_folder.GetPath(name)).Length);
        Assert.Contains($"aof_current_size:{length}\r\naof_base_size:{length}\r\n", text, StringComparison.Ordinal);
    }

    private static void Fill(TestConnection connection, int seed)
    {
        var requests = new RandomRequests(new Random(seed), timeUnit: 100_000);
        for (var i = 0; i < 300; i++)
        {
            connection.Execute(requests.Next());
        }
    }

    /// <summary>
    /// Waits until the manifest lists the base file with the specified sequence number and no longer lists any history files.
    /// </summary>
    private Task WaitForRewriteAsync(int number) => Eventually.Is(() =>
    {
        var manifest = File.ReadAllText(_folder.Manifest);
        return manifest.Contains($"appendonly.aof.{number}.base", StringComparison.Ordinal)
            && !manifest.Contains("type h", StringComparison.Ordinal);
    });
}
