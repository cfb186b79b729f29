using Microsoft.Extensions.Logging;
using RaftNode.Persistence.Aof;
using RaftNode.Tests.Commands;
using RedisLib;
using TestServers;

namespace RaftNode.Tests.Server.Features.Persistence.AppendOnly;

/// <summary>Tests that the AOF restores data after a restart and that a corrupt AOF is rejected.</summary>
public sealed class AppendOnlyTests : IDisposable
{
    private const string SetA = "*3|$3|SET|$1|a|$1|1|";
    private const string IncrementA = "*2|$4|INCR|$1|a|";
    private const string Transaction = "*1|$5|MULTI|" + IncrementA + "*2|$4|INCR|$1|b|" + "*1|$4|EXEC|";

    private readonly TestAofDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_new_server_creates_an_empty_base_and_an_incremental_file()
    {
        using (_folder.Start())
        {
            Assert.Equal(["appendonly.aof.1.base.rdb", "appendonly.aof.1.incr.aof", "appendonly.aof.manifest"], _folder.Names);
            Assert.Equal(
                "file appendonly.aof.1.base.rdb seq 1 type b\nfile appendonly.aof.1.incr.aof seq 1 type i\n",
                File.ReadAllText(_folder.Manifest));
        }
    }

    [Fact]
    public void AOF_files_use_the_configured_names()
    {
        using (_folder.Start("appenddirname logs", "appendfilename \"my log\"", "aof-use-rdb-preamble no"))
        {
            Assert.Equal(
                ["my log.1.base.aof", "my log.1.incr.aof", "my log.manifest"],
                Directory.GetFiles(Path.Combine(_folder.Path, "logs")).Select(path => Path.GetFileName(path))
                    .Order(StringComparer.Ordinal));
        }
    }

    [Theory]
    [InlineData("always", 1)]
    [InlineData("everysec", 2)]
    [InlineData("no", 3)]
    public void All_data_survives_a_restart(string policy, int seed)
    {
        IReadOnlyList<string> before;
        using (var server = _folder.Start($"appendfsync {policy}"))
        {
            using var connection = server.Connect();
            Fill(connection, seed, 2000);
            before = DataSet.Describe(connection.Execute, 0, 1, 2);
        }

        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.NotEmpty(before);
            Assert.Equal(before, DataSet.Describe(connection.Execute, 0, 1, 2));
            Fill(connection, seed + 1, 2000);
            before = DataSet.Describe(connection.Execute, 0, 1, 2);
        }

        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.Equal(before, DataSet.Describe(connection.Execute, 0, 1, 2));
        }
    }

    [Fact]
    public void A_key_that_expired_during_downtime_is_not_recreated_by_later_AOF_commands()
    {
        _folder.Write("*5|$3|SET|$1|a|$1|1|$4|PXAT|$4|1000|" + IncrementA + "*5|$3|SET|$1|b|$1|1|$4|PXAT|$13|9999999999999|");

        using var server = _folder.Start();
        using var connection = server.Connect();

        Assert.True(connection.Execute("GET a").IsNull);
        Assert.Equal("1", connection.Execute("GET b").AsString());
    }

    [Fact]
    [Trait("Duration", "Long")]
    public void An_incomplete_tail_is_truncated_at_any_length()
    {
        var whole = TestAofDirectory.Bytes(SetA + IncrementA + Transaction + IncrementA);
        var ends = new[] { SetA, SetA + IncrementA, SetA + IncrementA + Transaction, SetA + IncrementA + Transaction + IncrementA }
            .Select(text => TestAofDirectory.Bytes(text).Length).ToArray();
        for (var length = ends[0]; length <= whole.Length; length++)
        {
            _folder.Write("");
            File.WriteAllBytes(_folder.Increment, whole[..length]);
            var kept = ends.Last(end => end <= length);
            var expected = new[] { "1", "2", "3", "4" }[Array.IndexOf(ends, kept)];

            using (var server = _folder.Start())
            {
                using var connection = server.Connect();
                Assert.Equal(kept, new FileInfo(_folder.Increment).Length);
                Assert.Equal(expected, connection.Execute("GET a").AsString());
                connection.Execute("SET c after");
            }

            using (var server = _folder.Start())
            {
                using var connection = server.Connect();
                Assert.Equal(expected, connection.Execute("GET a").AsString());
                Assert.Equal("after", connection.Execute("GET c").AsString());
            }
        }
    }

    [Fact]
    public void An_incomplete_tail_is_rejected_if_aof_load_truncated_is_off()
    {
        _folder.Write(SetA + "*3|$3|SET|$1|");

        var error = Assert.Throws<AofException>(() => _folder.Start("aof-load-truncated no"));

        Assert.Contains(
            $"appendonly.aof.1.incr.aof: the command at offset {TestAofDirectory.Bytes(SetA).Length} is incomplete",
            error.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_truncated_file_is_rejected_if_it_is_not_the_last()
    {
        _folder.Write(SetA + "*3|$3|SET|$1|");
        File.AppendAllText(_folder.Manifest, "file appendonly.aof.2.incr.aof seq 2 type i\n");
        File.WriteAllBytes(_folder.GetPath("appendonly.aof.2.incr.aof"), TestAofDirectory.Bytes(SetA));
        var length = new FileInfo(_folder.GetPath("appendonly.aof.1.incr.aof")).Length;

        Assert.Throws<AofException>(() => _folder.Start());
        Assert.Equal(length, new FileInfo(_folder.GetPath("appendonly.aof.1.incr.aof")).Length);
    }

    [Theory]
    [InlineData("*3|$3|SET|$1|k|$1|vv|", "at offset 52")]
    [InlineData("*3|$3|SET|$1|k|:1|", "at offset 47")]
    [InlineData("SET k v|", "at offset 27")]
    [InlineData("*2|$3|SET|$1|k|", "at offset 27")]
    [InlineData("*1|$7|NOSUCHC|", "at offset 27")]
    [InlineData("*1|$5|MULTI|*2|$3|SET|$1|k|", "at offset 42")]
    [InlineData("*2|$6|SELECT|$2|99|", "at offset 27")]
    public void Corruption_is_reported_with_the_file_name_and_offset(string log, string location)
    {
        _folder.Write(SetA + log);

        var error = Assert.Throws<AofException>(() => _folder.Start());

        Assert.Contains(location, error.Message, StringComparison.Ordinal);
        Assert.Contains("appendonly.aof.1.incr.aof", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_command_that_fails_during_replay_is_skipped()
    {
        _folder.Write(SetA + "*3|$5|LPUSH|$1|a|$1|x|" + IncrementA);

        using var server = _folder.Start();
        using var connection = server.Connect();

        Assert.Equal("2", connection.Execute("GET a").AsString());
    }

    [Fact]
    [Trait("Duration", "Long")]
    public void A_flipped_bit_is_either_rejected_or_loaded_as_valid_data()
    {
        var whole = TestAofDirectory.Bytes(SetA + Transaction + IncrementA);
        var random = new Random(1);
        for (var i = 0; i < whole.Length; i++)
        {
            var corrupt = whole.ToArray();
            corrupt[i] ^= (byte)(1 << random.Next(8));
            _folder.Write("");
            File.WriteAllBytes(_folder.Increment, corrupt);
            try
            {
                using var server = _folder.Start();
                using var connection = server.Connect();
                Assert.Equal("PONG", connection.Execute("PING").AsString());
            }
            catch (AofException error)
            {
                Assert.Contains("offset", error.Message, StringComparison.Ordinal);
            }
        }
    }

    [Theory]
    [InlineData("", "Found an empty AOF manifest")]
    [InlineData("file appendonly.aof.1.incr.aof seq 1 type i", "too long line")]
    [InlineData("file appendonly.aof.1.incr.aof seq 1\n", "Invalid AOF manifest file format: line 1")]
    [InlineData("file appendonly.aof.1.incr.aof seq 1 type x\n", "Unknown AOF file type: line 1")]
    [InlineData("file missing.aof seq 1 type i\n", "The append log file missing.aof doesn't exist")]
    [InlineData("file appendonly.aof.1.incr.aof seq 1 type b\nfile appendonly.aof.1.incr.aof seq 1 type b\n", "duplicate base")]
    public void An_invalid_manifest_is_rejected(string text, string expected)
    {
        _folder.Write(SetA);
        File.WriteAllText(_folder.Manifest, text);

        var error = Assert.Throws<AofException>(() => _folder.Start());

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        Assert.Contains(_folder.Manifest, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_single_file_AOF_is_upgraded()
    {
        File.WriteAllBytes(Path.Combine(_folder.Path, "appendonly.aof"), TestAofDirectory.Bytes(SetA + "*3|$3|SET|$1|"));
        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.Equal("1", connection.Execute("GET a").AsString());
            connection.Execute("INCR a");
        }

        Assert.Equal(["appendonly.aof", "appendonly.aof.1.incr.aof", "appendonly.aof.manifest"], _folder.Names);
        Assert.False(File.Exists(Path.Combine(_folder.Path, "appendonly.aof")));
        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.Equal("2", connection.Execute("GET a").AsString());
        }
    }

    [Fact]
    public void A_single_file_AOF_upgrade_resumes_after_a_crash()
    {
        Directory.CreateDirectory(_folder.Files);
        File.WriteAllText(_folder.Manifest, "file appendonly.aof seq 1 type b\n");
        File.WriteAllBytes(Path.Combine(_folder.Path, "appendonly.aof"), TestAofDirectory.Bytes(SetA));

        using var server = _folder.Start();
        using var connection = server.Connect();

        Assert.Equal("1", connection.Execute("GET a").AsString());
        Assert.False(File.Exists(Path.Combine(_folder.Path, "appendonly.aof")));
    }

    [Fact]
    public void Files_left_by_a_crash_are_deleted()
    {
        _folder.Write(SetA);
        File.WriteAllText(_folder.GetPath("temp-appendonly.aof.manifest"), "half a ma");
        File.WriteAllText(_folder.GetPath("temp-appendonly.aof.2.base.rdb"), "REDIS");
        File.WriteAllText(_folder.GetPath("appendonly.aof.0.base.rdb"), "REDIS");
        File.AppendAllText(_folder.Manifest, "file appendonly.aof.0.base.rdb seq 1 type h\n");

        using (_folder.Start())
        {
            Assert.Equal(["appendonly.aof.1.incr.aof", "appendonly.aof.manifest"], _folder.Names);
        }

        Assert.DoesNotContain("type h", File.ReadAllText(_folder.Manifest), StringComparison.Ordinal);
    }

    [Fact]
    public void DEBUG_LOADAOF_reloads_the_data()
    {
        using var server = _folder.Start("enable-debug-command local");
        using var connection = server.Connect();
        Fill(connection, seed: 7, count: 1000);
        var before = DataSet.Describe(connection.Execute, 0, 1, 2);

        Assert.Equal("OK", connection.Execute("DEBUG LOADAOF").AsString());
        Assert.Equal(before, DataSet.Describe(connection.Execute, 0, 1, 2));
        connection.Execute("SET after 1");
        Assert.Equal("OK", connection.Execute("DEBUG LOADAOF").AsString());
        Assert.Equal("1", connection.Execute("GET after").AsString());
    }

    [Fact]
    public async Task The_server_exits_if_DEBUG_LOADAOF_fails()
    {
        using var server = _folder.Start("enable-debug-command yes");
        using var connection = server.Connect();
        Assert.Equal(
            "ERR Command not allowed inside a transaction",
            connection.ExecuteAll([.. new[] { "MULTI", "DEBUG LOADAOF", "EXEC" }.Select(CommandRunner.Words)])[2].AsArray()[0].ToString());

        File.WriteAllText(_folder.Manifest, "no manifest");
        connection.Send(CommandRunner.Words("DEBUG LOADAOF"));

        await Eventually.Is(() => server.Failure is AofException);
    }

    [Fact]
    public async Task Changes_are_written_to_the_AOF_when_an_exception_stops_the_server()
    {
        using (var server = _folder.Start(new FailingLog(), "enable-debug-command yes"))
        {
            await using var client = await TextClient.ConnectAsync(new RedisEndpoint("127.0.0.1", server.Port));
            await client.SendAsync("SET a 1\r\nDEBUG LOG defect\r\n");
            await Eventually.Is(() => server.Failure is InvalidOperationException);
        }

        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.Equal("1", connection.Execute("GET a").AsString());
        }
    }

    [Fact]
    public async Task DEBUG_LOADAOF_loads_a_rewritten_AOF_when_appendonly_is_off()
    {
        using var server = _folder.Start("enable-debug-command yes", "appendonly no");
        using var connection = server.Connect();
        connection.Execute("SET a 1");
        connection.Execute("BGREWRITEAOF");
        await Eventually.Is(() =>
            connection.Execute("INFO persistence").AsString().Contains("aof_rewrite_in_progress:0", StringComparison.Ordinal));
        connection.Execute("SET a 2");

        Assert.Equal("OK", connection.Execute("DEBUG LOADAOF").AsString());

        Assert.Equal("1", connection.Execute("GET a").AsString());
    }

    [Fact]
    public void DEBUG_LOADAOF_returns_an_error_if_there_is_no_AOF()
    {
        using var server = _folder.Start("enable-debug-command yes", "appendonly no");
        using var connection = server.Connect();
        connection.Execute("SET a 1");

        Assert.StartsWith("ERR There is no AOF", connection.Execute("DEBUG LOADAOF").ToString(), StringComparison.Ordinal);
        Assert.Equal("1", connection.Execute("GET a").AsString());
    }

    [Fact]
    public void Timestamp_annotations_are_written_and_ignored_on_load()
    {
        using (var server = _folder.Start("aof-timestamp-enabled yes", "aof-use-rdb-preamble no"))
        {
            using var connection = server.Connect();
            connection.Execute("SET a 1");
        }

        Assert.StartsWith("#TS:", File.ReadAllText(_folder.Increment), StringComparison.Ordinal);
        Assert.StartsWith("#TS:", File.ReadAllText(_folder.GetPath("appendonly.aof.1.base.aof")), StringComparison.Ordinal);
        Assert.Contains("All AOF files and manifest are valid", _folder.Check(), StringComparison.Ordinal);
        using (var server = _folder.Start())
        {
            using var connection = server.Connect();
            Assert.Equal("1", connection.Execute("GET a").AsString());
        }
    }

    [Theory]
    [InlineData("yes")]
    [InlineData("no")]
    public void A_base_keeps_a_last_id_that_was_set_below_a_deleted_entry(string hasRdbBase)
    {
        using (var former = _folder.Start("appendonly no"))
        {
            using var writing = former.Connect();
            Assert.All(
                ["XADD s 1 f v", "XADD s 5 f v", "XDEL s 5", "XSETID s 3", "SAVE"],
                request => Assert.False(writing.Execute(request).IsError));
        }

        _folder.Start($"aof-use-rdb-preamble {hasRdbBase}").Dispose();
        using var server = _folder.Start();
        using var connection = server.Connect();

        var info = connection.Execute("XINFO STREAM s").AsArray().Chunk(2).ToDictionary(pair => pair[0].AsString(), pair => pair[1]);
        Assert.Equal(("3-0", "5-0"), (info["last-generated-id"].AsString(), info["max-deleted-entry-id"].AsString()));
        Assert.Equal(2, info["entries-added"].AsInt64());
    }

    private static void Fill(TestConnection connection, int seed, int count)
    {
        var requests = new RandomRequests(new Random(seed), timeUnit: 100_000, hasNewer: true);
        for (var i = 0; i < count; i++)
        {
            connection.Execute(requests.Next());
        }
    }

    /// <summary>A logger that simulates a server bug by throwing when a message ends with "defect".</summary>
    private sealed class FailingLog : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (formatter(state, exception).EndsWith("defect", StringComparison.Ordinal))
            {
                throw new InvalidOperationException("This is a defect.");
            }
        }
    }
}
