using System.Globalization;
using RaftNode.Tests.Commands;
using TestServers;

namespace RaftNode.Tests.Server.Features.Persistence.Snapshots;

public sealed class SavingTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    private string File => Path.Combine(_folder.Path, "dump.rdb");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("SAVE")]
    [InlineData("BGSAVE")]
    public async Task A_restart_restores_saved_data_but_not_later_writes(string command)
    {
        using (var server = Start())
        {
            using var connection = server.Connect();
            Fill(connection, count: 5000);
            var before = connection.Execute("LASTSAVE").AsInt64();
            Assert.False(connection.Execute(command).IsError);
            connection.Execute("SET later 1");
            await Eventually.Is(() => System.IO.File.Exists(File));
            Assert.InRange(connection.Execute("LASTSAVE").AsInt64(), before, before + 60);
        }

        using var again = Start();
        using var other = again.Connect();
        Assert.Equal(5000, other.Execute("DBSIZE").AsInt64());
        Assert.Equal("value 4999", other.Execute("GET key4999").AsString());
        Assert.Equal(["dump.rdb"], Directory.GetFiles(_folder.Path).Select(Path.GetFileName));
    }

    [Fact]
    public void Other_saves_are_rejected_during_a_background_save()
    {
        using var server = Start();
        using var connection = server.Connect();
        Fill(connection, count: 1000);

        // Send the commands as one pipeline so that the first save makes no progress between them.
        var replies = ExecuteAll(connection, "BGSAVE", "BGSAVE", "BGSAVE SCHEDULE", "SAVE", "BGSAVE NOW", "BGSAVE SCHEDULE NOW");

        Assert.Equal("Background saving started", replies[0]);
        Assert.Equal("ERR Background save already in progress", replies[1]);
        Assert.Equal("ERR Background save already in progress", replies[2]);
        Assert.Equal("ERR Background save already in progress", replies[3]);
        Assert.Equal("ERR syntax error", replies[4]);
        Assert.Equal("ERR syntax error", replies[5]);
    }

    [Fact]
    public async Task BGSAVE_in_a_transaction_is_scheduled()
    {
        using var server = Start();
        using var connection = server.Connect();

        var replies = ExecuteAll(connection, "MULTI", "SET k v", "BGSAVE", "EXEC");

        Assert.Contains("Background saving scheduled", replies[3], StringComparison.Ordinal);
        await Eventually.Is(() => System.IO.File.Exists(File));
    }

    [Fact]
    public async Task A_save_rule_triggers_a_save_after_enough_changes()
    {
        using var server = Start("save 1000 1", "save 1 3");
        using var connection = server.Connect();
        connection.Execute("MSET a 1 b 2");
        connection.Execute("DEL missing");
        Assert.False(System.IO.File.Exists(File));

        connection.Execute("SET c 3");

        await Eventually.Is(() => System.IO.File.Exists(File));
    }

    [Theory]
    [InlineData("save 1000 1", 2)]
    [InlineData("save \"\"", 0)]
    public void A_shutdown_signal_saves_only_if_save_rules_are_configured(string rules, int expected)
    {
        using (var server = Start(rules))
        {
            using var connection = server.Connect();
            connection.Execute("MSET a 1 b 2");
        }

        Assert.Equal(expected, KeysInFile());
    }

    [Theory]
    [InlineData("SHUTDOWN", "save 1000 1", 1)]
    [InlineData("SHUTDOWN", "save \"\"", 0)]
    [InlineData("SHUTDOWN NOSAVE", "save 1000 1", 0)]
    [InlineData("SHUTDOWN SAVE", "save \"\"", 1)]
    [InlineData("SHUTDOWN save NOW FORCE", "save \"\"", 1)]
    public async Task Shutdown_saves_according_to_its_options_and_executes_no_further_commands(string command, string rules, int expected)
    {
        await using var server = await RaftNodeProcess.StartAsync(
            ["--dir", _folder.Path, "--save", .. rules == "save 1000 1" ? new[] { "1000", "1" } : [""]]);
        using var connection = new TestConnection(server.Endpoint.Port);
        connection.Execute("SET a 1");

        connection.Send(CommandRunner.Words(command));
        Assert.ThrowsAny<IOException>(() => ExecuteAll(connection, "SET b 2"));

        await Eventually.Is(() => !server.IsRunning);
        Assert.Equal(0, server.ExitCode);
        Assert.Equal(expected, KeysInFile());
    }

    [Fact]
    public void Shutdown_rejects_invalid_options()
    {
        using var server = Start();
        using var connection = server.Connect();

        Assert.Equal("ERR syntax error", Execute(connection, "SHUTDOWN NOSAVE SAVE"));
        Assert.Equal("ERR syntax error", Execute(connection, "SHUTDOWN ABORT NOW"));
        Assert.Equal("ERR syntax error", Execute(connection, "SHUTDOWN LATER"));
        Assert.Equal("ERR No shutdown in progress.", Execute(connection, "SHUTDOWN ABORT"));
        Assert.Equal("ERR Command not allowed inside a transaction", ExecuteAll(connection, "MULTI", "SHUTDOWN")[1]);
    }

    [Fact]
    public async Task FLUSHALL_with_save_rules_cancels_a_background_save_and_empties_the_RDB_file()
    {
        using var server = Start("save 1000 1000000");
        using var connection = server.Connect();
        Fill(connection, count: 20_000);
        ExecuteAll(connection, "SAVE", "BGSAVE", "FLUSHALL");

        Assert.Equal(0, KeysInFile());
        Assert.Contains("rdb_changes_since_last_save:0\r\n", Execute(connection, "INFO persistence"), StringComparison.Ordinal);
        connection.Execute("SET a 1");
        await Eventually.Is(() => Execute(connection, "SAVE") == "OK");
        Assert.Equal(1, KeysInFile());
        await Eventually.Is(() => Directory.GetFiles(_folder.Path).Length == 1);
    }

    [Fact]
    public async Task Writes_are_rejected_after_a_failed_background_save_until_a_save_succeeds()
    {
        await using var server = await RaftNodeProcess.StartAsync("--dir", _folder.Path, "--save", "1000", "1", "--rdbcompression", "no");
        using var connection = new TestConnection(server.Endpoint.Port);
        Fill(connection, count: 20_000);
        Assert.Equal("OK", Execute(connection, "SAVE"));
        var saved = await System.IO.File.ReadAllBytesAsync(File);

        await LimitAsync(server, "100000");
        Assert.Equal("ERR", Execute(connection, "SAVE"));
        Assert.Equal("OK", Execute(connection, "SET a 1"));
        using var other = new TestConnection(server.Endpoint.Port);
        ExecuteAll(other, "MULTI", "SET c 3");
        Assert.Equal("Background saving started", Execute(connection, "BGSAVE"));
        await Eventually.Is(() =>
            Execute(connection, "SET b 2").StartsWith("MISCONF Redis is configured to save RDB snapshots, but", StringComparison.Ordinal));
        Assert.StartsWith("EXECABORT Transaction discarded because of: MISCONF Redis", Execute(other, "EXEC"), StringComparison.Ordinal);
        Assert.Contains("rdb_last_bgsave_status:err", Execute(connection, "INFO persistence"), StringComparison.Ordinal);
        Execute(connection, "CONFIG SET stop-writes-on-bgsave-error no");
        Assert.Equal("OK", Execute(connection, "SET b 2"));
        Execute(connection, "CONFIG SET stop-writes-on-bgsave-error yes");
        Assert.Equal("1", Execute(connection, "GET a"));
        Assert.Equal("ERR Errors trying to SHUTDOWN. Check logs.", Execute(connection, "SHUTDOWN"));
        var saves = GetSaveCount(connection);
        Signals.Send(server.ProcessId, Signals.Terminate);
        await Eventually.Is(() => GetSaveCount(connection) > saves);
        Assert.StartsWith("MISCONF", Execute(connection, "PING"), StringComparison.Ordinal);
        Assert.Equal(saved, await System.IO.File.ReadAllBytesAsync(File));
        Assert.Single(Directory.GetFiles(_folder.Path));

        await LimitAsync(server, "unlimited");
        Assert.Equal("Background saving started", Execute(connection, "BGSAVE"));
        await Eventually.Is(() => Execute(connection, "SET a 3") == "OK");
    }

    [Fact]
    public async Task A_corrupt_RDB_file_is_rejected_with_the_offset()
    {
        await System.IO.File.WriteAllBytesAsync(File, [.. "REDIS0010\0\x01k"u8, 0xc7]);

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => RaftNodeProcess.StartAsync("--dir", _folder.Path));

        Assert.Contains(
            "Can't load key 'k' in database 0 (type 0): Unknown string encoding 7 (at offset 13)",
            error.Message,
            StringComparison.Ordinal);
    }

    private static void Fill(TestConnection connection, int count)
    {
        foreach (var numbers in Enumerable.Range(0, count).Chunk(1000))
        {
            connection.Execute("MSET " + string.Join(' ', numbers.Select(number => $"key{number} \"value {number}\"")));
        }
    }

    private static string Execute(TestConnection connection, string line) => ExecuteAll(connection, line)[0];

    private static string[] ExecuteAll(TestConnection connection, params string[] lines) =>
        [.. connection.ExecuteAll([.. lines.Select(CommandRunner.Words)])
            .Select(reply => reply.IsAggregate ? string.Join('|', reply.AsArray()) : reply.ToString()!.TrimStart('-'))];

    private static Task<string> LimitAsync(RaftNodeProcess server, string bytes) =>
        Tool.RunAsync("prlimit", ["--pid", server.ProcessId.ToString(CultureInfo.InvariantCulture), $"--fsize={bytes}:unlimited"]);

    /// <summary>Returns the number of saves that the server has attempted.</summary>
    private static int GetSaveCount(TestConnection connection) =>
        int.Parse(Execute(connection, "INFO persistence").Split("rdb_saves:")[1].Split('\r')[0], CultureInfo.InvariantCulture);

    private InProcessServer Start(params string[] lines) => new([$"dir {_folder.Path}", .. lines]);

    private long KeysInFile()
    {
        if (!System.IO.File.Exists(File))
        {
            return 0;
        }

        using var databases = new RaftNode.Tests.Persistence.Rdb.TestDatabases();
        return databases.Load(System.IO.File.ReadAllBytes(File)).LoadedKeys;
    }
}
