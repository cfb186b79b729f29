using RaftNode.Server.Configuration;
using TestServers;

namespace RaftNode.Tests.Server.Features.Persistence;

/// <summary>Tests that existing data is preserved when a server restarts with a different persistence mode.</summary>
public sealed class PersistenceModeChangeTests : IDisposable
{
    private const string Snapshots = "save 3600 1";

    private readonly TemporaryDirectory _folder = new();

    private IEnumerable<string> OldAofDirectories =>
        Directory.GetDirectories(_folder.Path, "appendonlydir.old.*").Select(Path.GetFileName)!;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("aof-use-rdb-preamble yes")]
    [InlineData("aof-use-rdb-preamble no")]
    public void A_new_AOF_starts_from_the_existing_snapshot(string form)
    {
        Run([Snapshots], "SET a 1", "HSET h f v", "SELECT 3", "SET b 2");

        Assert.Equal("1 v", Run(["appendonly yes", form], "GET a", "HGET h f"));
        File.Delete(Path.Combine(_folder.Path, "dump.rdb"));
        Assert.Equal("1 v OK 2", Run(["appendonly yes", form], "GET a", "HGET h f", "SELECT 3", "GET b"));
    }

    [Fact]
    public void An_AOF_is_loaded_without_appendonly_if_there_is_no_snapshot()
    {
        Run(["appendonly yes"], "SET a 1");

        Assert.Equal("1 OK", Run([Snapshots], "GET a", "SET b 2"));
        Assert.Equal("1 2", Run([], "GET a", "GET b"));
    }

    [Fact]
    public void A_server_without_persistence_ignores_an_old_AOF()
    {
        Run(["appendonly yes"], "SET revoked 1");

        Assert.Equal("", Run([], "GET revoked"));
        Assert.Equal("1", Run(["appendonly yes"], "GET revoked"));
    }

    [Fact]
    public void The_AOF_stays_current_after_a_run_without_it_that_changes_nothing()
    {
        Run(["appendonly yes", Snapshots], "SET a 1");
        File.Copy(Path.Combine(_folder.Path, "dump.rdb"), Path.Combine(_folder.Path, "older"));
        Run(["appendonly yes"], "SET b acknowledged");
        File.Move(Path.Combine(_folder.Path, "older"), Path.Combine(_folder.Path, "dump.rdb"), overwrite: true);

        Assert.Equal("1 ", Run([Snapshots], "GET a", "GET b"));
        Assert.Equal("1 OK", Run([Snapshots], "GET a", "SAVE"));

        Assert.Equal("1 acknowledged", Run(["appendonly yes"], "GET a", "GET b"));
        Assert.Empty(OldAofDirectories);
    }

    [Fact]
    public async Task Toggling_the_AOF_leaves_no_old_copies()
    {
        using (var server = Start(["appendonly yes"]))
        {
            using var connection = server.Connect();
            for (var i = 1; i <= 3; i++)
            {
                connection.Execute("CONFIG SET appendonly no");
                connection.Execute($"SET a {i}");
                connection.Execute("SAVE");
                connection.Execute("CONFIG SET appendonly yes");
                await Eventually.Is(() => connection.Execute("INFO persistence").AsString()
                    .Contains("aof_rewrite_in_progress:0\r\naof_rewrite_scheduled:0", StringComparison.Ordinal));
            }
        }

        Assert.Equal("3", Run(["appendonly yes"], "GET a"));
        Assert.Empty(OldAofDirectories);
    }

    [Fact]
    public void Changes_made_while_the_AOF_was_off_survive_enabling_it()
    {
        Run(["appendonly yes", Snapshots], "SET a 1", "SET gone 1");
        Run([Snapshots], "SET a 2", "DEL gone", "SET b 2");

        Assert.Equal("2  2", Run(["appendonly yes"], "GET a", "GET gone", "GET b"));
        Assert.Equal(["appendonlydir.old.1"], OldAofDirectories);
    }

    [Fact]
    public void A_disabled_AOF_is_not_preferred_over_a_newer_snapshot()
    {
        Run(["appendonly yes"], "SET a 1", "CONFIG SET appendonly no", "SET a 2", "SAVE");

        Assert.Equal("2", Run(["appendonly yes"], "GET a"));
    }

    [Fact]
    public void A_stale_single_file_AOF_is_moved_aside()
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
    public async Task An_AOF_that_was_not_loaded_is_preserved_when_a_new_AOF_starts()
    {
        Run([Snapshots], "SET a old");
        Run(["appendonly yes"], "SET a new");
        using (var server = Start([]))
        {
            using var connection = server.Connect();
            Assert.Equal("old", connection.Execute("GET a").AsString());
            connection.Execute("CONFIG SET appendonly yes");
            await Eventually.Is(() => File.Exists(Path.Combine(_folder.Path, "appendonlydir", "appendonly.aof.manifest")));
        }

        Assert.Equal("old", Run(["appendonly yes"], "GET a"));
        Directory.Delete(Path.Combine(_folder.Path, "appendonlydir"), recursive: true);
        Directory.Move(Path.Combine(_folder.Path, Assert.Single(OldAofDirectories)), Path.Combine(_folder.Path, "appendonlydir"));
        Assert.Equal("new", Run(["appendonly yes"], "GET a"));
    }

    [Theory]
    [InlineData(Snapshots, "dump.rdb")]
    [InlineData("appendonly yes", "appendonly.aof")]
    public void A_new_Raft_node_does_not_start_in_a_directory_with_standalone_data(string persistence, string file)
    {
        Run([persistence], "SET a 1");

        var error = Assert.Throws<ConfigurationException>(() => Start(RaftSettings));

        Assert.Contains(file, error.Message, StringComparison.Ordinal);
        Assert.Contains("--dir", error.Message, StringComparison.Ordinal);
        Assert.Equal("1", Run([persistence], "GET a"));
    }

    [Fact]
    public void An_empty_snapshot_does_not_prevent_a_Raft_node_from_starting()
    {
        Run([Snapshots], "DEL a");
        Assert.True(File.Exists(Path.Combine(_folder.Path, "dump.rdb")));

        using var server = Start(RaftSettings);
        Assert.True(server.IsRunning);
    }

    [Fact]
    public async Task A_standalone_server_does_not_start_in_a_directory_with_Raft_data()
    {
        using (var node = Start(RaftSettings))
        {
            using var connection = node.Connect();
            connection.Execute("RAFT.CLUSTER INIT");
            await Eventually.Is(() => !connection.Execute("SET a 1").IsError);
        }

        var error = Assert.Throws<ConfigurationException>(() => Start([]));

        Assert.Contains("--raft.enabled yes", error.Message, StringComparison.Ordinal);
    }

    private static string[] RaftSettings => ["raft.enabled yes", $"raft.port {FreePorts.Next()}"];

    private InProcessServer Start(string[] settings) => new([$"dir {_folder.Path}", .. settings]);

    /// <summary>
    /// Starts a server, sends the requests, shuts the server down gracefully, and returns the replies separated by spaces.
    /// </summary>
    private string Run(string[] settings, params string[] requests)
    {
        using var server = Start(settings);
        using var connection = server.Connect();
        return string.Join(' ', requests.Select(request => connection.Execute(request) is { IsNull: false } reply ? reply.ToString() : ""));
    }
}
