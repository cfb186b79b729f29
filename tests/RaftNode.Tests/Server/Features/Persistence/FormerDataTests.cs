using RaftNode.Server.Configuration;
using TestServers;

namespace RaftNode.Tests.Server.Features.Persistence;

/// <summary>Tests that existing data is preserved when a server restarts with a different persistence mode.</summary>
public sealed class FormerDataTests : IDisposable
{
    private const string Snapshots = "save 3600 1";

    private readonly TemporaryDirectory _folder = new();

    private IEnumerable<string> SetAside => Directory.GetDirectories(_folder.Path, "appendonlydir.old.*").Select(Path.GetFileName)!;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("aof-use-rdb-preamble yes")]
    [InlineData("aof-use-rdb-preamble no")]
    public void A_first_log_begins_with_the_snapshot_that_is_there(string form)
    {
        Run([Snapshots], "SET a 1", "HSET h f v", "SELECT 3", "SET b 2");

        Assert.Equal("1 v", Run(["appendonly yes", form], "GET a", "HGET h f"));
        File.Delete(Path.Combine(_folder.Path, "dump.rdb"));
        Assert.Equal("1 v OK 2", Run(["appendonly yes", form], "GET a", "HGET h f", "SELECT 3", "GET b"));
    }

    [Fact]
    public void A_log_without_a_snapshot_is_loaded_though_none_is_wanted_any_more()
    {
        Run(["appendonly yes"], "SET a 1");

        Assert.Equal("1 OK", Run([Snapshots], "GET a", "SET b 2"));
        Assert.Equal("1 2", Run([], "GET a", "GET b"));
    }

    [Fact]
    public void A_server_that_keeps_nothing_starts_empty_so_that_nothing_removed_comes_back()
    {
        Run(["appendonly yes"], "SET revoked 1");

        Assert.Equal("", Run([], "GET revoked"));
        Assert.Equal("1", Run(["appendonly yes"], "GET revoked"));
    }

    [Fact]
    public void A_start_without_the_log_that_changes_nothing_leaves_it_the_newer_one()
    {
        Run(["appendonly yes", Snapshots], "SET a 1");
        File.Copy(Path.Combine(_folder.Path, "dump.rdb"), Path.Combine(_folder.Path, "older"));
        Run(["appendonly yes"], "SET b acknowledged");
        File.Move(Path.Combine(_folder.Path, "older"), Path.Combine(_folder.Path, "dump.rdb"), overwrite: true);

        Assert.Equal("1 ", Run([Snapshots], "GET a", "GET b"));
        Assert.Equal("1 OK", Run([Snapshots], "GET a", "SAVE"));

        Assert.Equal("1 acknowledged", Run(["appendonly yes"], "GET a", "GET b"));
        Assert.Empty(SetAside);
    }

    [Fact]
    public async Task Logs_and_snapshots_by_turns_leave_no_copies_behind()
    {
        using (var server = Start(["appendonly yes"]))
        {
            using var connection = server.Connect();
            for (var i = 1; i <= 3; i++)
            {
                connection.Ask("CONFIG SET appendonly no");
                connection.Ask($"SET a {i}");
                connection.Ask("SAVE");
                connection.Ask("CONFIG SET appendonly yes");
                await Eventually.Is(() => connection.Ask("INFO persistence").AsString().Contains("aof_rewrite_in_progress:0\r\naof_rewrite_scheduled:0", StringComparison.Ordinal));
            }
        }

        Assert.Equal("3", Run(["appendonly yes"], "GET a"));
        Assert.Empty(SetAside);
    }

    [Fact]
    public void What_changed_while_there_was_no_log_is_there_when_one_is_wanted_again()
    {
        Run(["appendonly yes", Snapshots], "SET a 1", "SET gone 1");
        Run([Snapshots], "SET a 2", "DEL gone", "SET b 2");

        Assert.Equal("2  2", Run(["appendonly yes"], "GET a", "GET gone", "GET b"));
        Assert.Equal(["appendonlydir.old.1"], SetAside);
    }

    [Fact]
    public void A_log_that_was_turned_off_is_not_taken_for_newer_data()
    {
        Run(["appendonly yes"], "SET a 1", "CONFIG SET appendonly no", "SET a 2", "SAVE");

        Assert.Equal("2", Run(["appendonly yes"], "GET a"));
    }

    [Fact]
    public void A_log_of_one_file_is_set_aside_too()
    {
        Run([Snapshots], "SET a 2");
        var old = Path.Combine(_folder.Path, "appendonly.aof");
        File.WriteAllText(old, "*3\r\n$3\r\nSET\r\n$1\r\na\r\n$1\r\n1\r\n");

        Assert.Equal("2 OK OK", Run([], "GET a", "SET b 1", "SAVE"));

        Assert.Equal("2", Run(["appendonly yes"], "GET a"));
        Assert.True(File.Exists(old + ".old.1"));
    }

    /// <summary>
    /// Verifies that enabling the AOF preserves an existing AOF that wasn't loaded. An operator who is missing data is likely to enable the
    /// AOF to recover it.
    /// </summary>
    [Fact]
    public async Task A_log_that_was_not_loaded_is_kept_when_another_one_begins()
    {
        Run([Snapshots], "SET a old");
        Run(["appendonly yes"], "SET a new");
        using (var server = Start([]))
        {
            using var connection = server.Connect();
            Assert.Equal("old", connection.Ask("GET a").AsString());
            connection.Ask("CONFIG SET appendonly yes");
            await Eventually.Is(() => File.Exists(Path.Combine(_folder.Path, "appendonlydir", "appendonly.aof.manifest")));
        }

        Assert.Equal("old", Run(["appendonly yes"], "GET a"));
        Directory.Delete(Path.Combine(_folder.Path, "appendonlydir"), recursive: true);
        Directory.Move(Path.Combine(_folder.Path, Assert.Single(SetAside)), Path.Combine(_folder.Path, "appendonlydir"));
        Assert.Equal("new", Run(["appendonly yes"], "GET a"));
    }

    [Theory]
    [InlineData(Snapshots, "dump.rdb")]
    [InlineData("appendonly yes", "appendonly.aof")]
    public void A_new_member_of_a_group_is_refused_where_data_would_be_missing(string persistence, string file)
    {
        Run([persistence], "SET a 1");

        var refused = Assert.Throws<ConfigurationException>(() => Start(Member));

        Assert.Contains(file, refused.Message, StringComparison.Ordinal);
        Assert.Contains("--dir", refused.Message, StringComparison.Ordinal);
        Assert.Equal("1", Run([persistence], "GET a"));
    }

    [Fact]
    public void A_snapshot_without_a_key_is_no_data()
    {
        Run([Snapshots], "DEL a");
        Assert.True(File.Exists(Path.Combine(_folder.Path, "dump.rdb")));

        using var server = Start(Member);
        Assert.True(server.IsRunning);
    }

    [Fact]
    public async Task A_server_without_a_group_is_refused_where_the_data_of_a_member_is()
    {
        using (var member = Start(Member))
        {
            using var connection = member.Connect();
            connection.Ask("RAFT.CLUSTER INIT");
            await Eventually.Is(() => !connection.Ask("SET a 1").IsError);
        }

        var refused = Assert.Throws<ConfigurationException>(() => Start([]));

        Assert.Contains("--raft.enabled yes", refused.Message, StringComparison.Ordinal);
    }

    private static string[] Member => ["raft.enabled yes", $"raft.port {FreePorts.Next()}"];

    private InProcessServer Start(string[] settings) => new([$"dir {_folder.Path}", .. settings]);

    /// <summary>
    /// Starts a server, sends the requests, shuts the server down gracefully, and returns the replies separated by spaces.
    /// </summary>
    private string Run(string[] settings, params string[] requests)
    {
        using var server = Start(settings);
        using var connection = server.Connect();
        return string.Join(' ', requests.Select(request => connection.Ask(request) is { IsNull: false } reply ? reply.ToString() : ""));
    }
}
