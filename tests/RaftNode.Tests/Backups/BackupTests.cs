using System.IO.Compression;
using RaftNode.Backups.Layout;
using RaftNode.Server;
using RaftNode.Server.Configuration;
using TestServers;

namespace RaftNode.Tests.Backups;

public sealed class BackupTests : IDisposable
{
    private const string BackUp = "RAFT.BACKUP";
    private const string Id = "0123456789abcdef0123456789abcdef";

    private readonly TemporaryDirectory _root = new();

    public BackupTests() => Directory.CreateDirectory(Mount);

    private string Mount => Path.Combine(_root.Path, "mount");

    private string Store => Path.Combine(Mount, "Sicherung-ä");

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task A_restored_group_has_keys_expiry_times_users_functions_and_numbered_replies_from_snapshot_and_log()
    {
        using var old = await StartAsync();
        var random = new byte[BackupObject.FullBytes];
        new Random(1).NextBytes(random);
        foreach (var n in new[] { 1, 2 })
        {
            old.Do(
                $"SET lasting{n} x PXAT 9999999999999", $"ACL SETUSER user{n} on >secret +ping", $"RAFT.ONCE {n} 1 0 INCR count",
                $"FUNCTION LOAD \"#!lua name=lib{n}\\nredis.register_function('f{n}', function() return {n} end)\"", BackUp);
        }

        var moment = old.Do($"SET long {Convert.ToBase64String(random)}", BackUp);
        var digest = old.Do("DEBUG DIGEST");
        old.Do("FLUSHALL", "FUNCTION FLUSH", "ACL DELUSER user1", BackUp);

        // The second restore reads all of the data from a snapshot that is split into two chunks.
        using var first = await RestoreAsync(moment, $"raft.backup {Store}2");
        using var second = await SoleMember.RestoreAsync(NewFolder(), $"{Store}2", first.Do(BackUp));

        Assert.Equal(digest, second.Do("DEBUG DIGEST"));
        Assert.All([1, 2], n => Assert.Equal(
            ["9999999999999", "OK", $"{n}", $"{n}"],
            new[] { $"PEXPIRETIME lasting{n}", $"ACL DRYRUN user{n} PING", $"RAFT.ONCE {n} 1 0 INCR count", $"FCALL f{n} 0" }
                .Select(second.Ask)));
    }

    [Fact]
    public async Task A_replayed_FLUSHALL_leaves_no_RDB_file()
    {
        using var old = await StartAsync();
        old.Do("SET key 1", BackUp, "FLUSHALL", BackUp);
        var folder = NewFolder();

        Restorer.Run(["--restore", Store, "--dir", folder], TextWriter.Null);

        Assert.Empty(Directory.GetFiles(folder));
    }

    [Fact]
    public async Task A_quiet_group_s_last_write_arrives_without_a_command()
    {
        using var old = await StartAsync("raft.backup-interval 50ms");
        old.Do(BackUp, "SET key last");
        var moment = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        await Eventually.Is(() => Moment.Parse(old.Info("backup_until")) >= moment);

        using var restored = await RestoreAsync(Moment.Text(moment));
        Assert.Equal("last", restored.Do("GET key"));
    }

    [Fact]
    public async Task Neither_a_restored_group_nor_another_with_the_same_id_writes_into_the_old_backup()
    {
        await FillAsync();
        var before = Objects("*");
        using var restored = await RestoreAsync(until: null, $"raft.backup {Store}");
        restored.Do("SET key new", BackUp);
        using var namesake = await StartAsync();

        Assert.Contains("an earlier group had the same ID", namesake.Ask(BackUp));
        Assert.Equal(before, Objects("*"));
        Assert.Contains($"{Store}/{Id}: it covers", Refusal());
        using var again = await SoleMember.RestoreAsync(NewFolder(), $"{Store}/{Id}/", until: null);
        Assert.Equal("3", again.Do("GET key"));
    }

    [Theory]
    [InlineData("1mb", 0)]
    [InlineData("1", 1)]
    public async Task A_dead_store_is_reported_and_leaves_a_named_gap_only_beyond_the_backlog(string backlog, int gaps)
    {
        using var old = await StartAsync($"raft.backup-backlog {backlog}");
        old.Do(BackUp);
        Directory.Move(Mount, $"{Mount}.away");

        // A write that was already in progress may have re-created the directory.
        await Eventually.Is(() => old.Ask(BackUp).Contains("does not exist") || Remove(Mount));
        old.Do("INCR key", "RAFT.SNAPSHOT", "INCR key", "RAFT.SNAPSHOT", "INCR key", "RAFT.SNAPSHOT");
        Assert.Equal("failing", old.Info("backup_status"));
        old.Server.Metrics.Want();
        await Eventually.Is(() => old.Server.Metrics.Latest?.Backup is { IsFailing: true, Failures: > 0 });
        Assert.Contains(old.Logs.Entries, line => line.Text.Contains("The backup is failing"));

        Directory.Move($"{Mount}.away", Mount);
        await Eventually.Is(() => Moment.Parse(old.Ask(BackUp)) is not null);

        Assert.Equal(("ok", $"{gaps}"), (old.Info("backup_status"), old.Info("backup_gaps")));
        Assert.Equal(gaps, old.Logs.Entries.Count(line => line.Text.Contains("has a gap")));
        using var restored = await RestoreAsync(until: null);
        Assert.Equal("3", restored.Do("GET key"));

        static bool Remove(string folder)
        {
            Directory.Delete(folder, recursive: true);
            return false;
        }
    }

    [Fact]
    public async Task Old_objects_are_deleted_and_foreign_files_stay()
    {
        using var old = await StartAsync("raft.backup-interval 50ms", "raft.backup-snapshot-interval 200ms", "raft.backup-retention 1ms");
        await Eventually.Is(() => old.Info("backup_status") == "ok");
        string[] first = [.. Objects("log-*"), .. Objects("snapshot-*")];
        await File.WriteAllTextAsync(Path.Combine(Store, Id, "v1", "notes.txt"), "mine");

        await Eventually.Is(() => !first.Any(File.Exists));
        Assert.Single(Objects("notes.txt"));
    }

    [Fact]
    public async Task A_damaged_or_missing_object_is_named_and_earlier_moments_are_still_restored()
    {
        var moments = await FillAsync();
        var broken = Objects("log-*").First(path => File.ReadAllText(path).Contains("key\r\n$1\r\n2"));
        await File.AppendAllTextAsync(broken, "x");
        var folder = NewFolder();

        Assert.Contains($"{Path.GetFileName(broken)} is corrupt", Refusal("--dir", folder));
        var start = await Assert.ThrowsAsync<BackupException>(() => SoleMember.StartAsync(folder, []));
        Assert.Contains("A previous restore did not finish", start.Message);
        File.Delete(broken);
        Assert.Contains("are missing", Refusal());
        Assert.Contains("are missing", Refusal("--until", moments[2]));

        using var restored = await SoleMember.RestoreAsync(folder, Store, moments[0]);
        Assert.Equal("1", restored.Do("GET key"));
        Assert.Contains("is not empty", Refusal("--dir", folder, "--until", moments[0]));
    }

    [Fact]
    public async Task An_earlier_snapshot_stands_in_for_a_damaged_one()
    {
        using var old = await StartAsync("raft.backup-snapshot-interval 300ms", "raft.backup-interval 50ms");
        old.Do(BackUp, "INCR key");
        await Eventually.Is(() => Objects("snapshot-*").Length > 1);
        var moment = old.Do("INCR key", BackUp);
        Array.ForEach(Objects("snapshot-*")[1..], path => File.WriteAllText(path, ""));

        using var restored = await RestoreAsync(moment);
        Assert.Equal("2", restored.Do("GET key"));
    }

    [Fact]
    public async Task A_wrong_request_is_refused_with_its_cause()
    {
        Assert.Contains("No backup was found", Refusal());
        await FillAsync();

        Assert.Contains("to 2001-01-01T00:00:00.000Z: it covers 20", Refusal("--until=2001-01-01T01:00+01:00"));
        Assert.Contains("it covers 20", Refusal("--until", "2999-01-01T00:00:00Z"));
        Assert.Contains("with a time zone", Refusal("--until", "2026-12-21T10:00:00"));
        Assert.Contains("with a time zone", Refusal("--until", ""));
        Assert.Contains("--untill", Refusal("--untill", "2026-12-21T10:00:00Z"));
        Assert.Contains("contains existing server data", Refusal("--dir", await ReleasedAsync("rdb")));
        Directory.Move(Path.Combine(Store, Id, "v1"), Path.Combine(Store, Id, "v2"));
        Assert.Contains("uses layout v2", Refusal());
    }

    [Fact]
    public async Task A_folder_of_the_first_release_is_backed_up_whole()
    {
        using var old = await SoleMember.StartAsync(await ReleasedAsync("raft"), [$"raft.backup {Store}"]);
        using var restored = await RestoreAsync(old.Do(BackUp));

        Assert.Equal("fe6677352d5025c712dc7f379fd1c4e478a7a3c1", restored.Do("DEBUG DIGEST"));
    }

    /// <summary>Release 2a7e919a wrote this backup: two snapshots, with log objects before and after the second.</summary>
    [Fact]
    public async Task A_backup_of_layout_version_1_restores()
    {
        var group = Directory.GetDirectories(await ReleasedAsync("backup")).Single();
        using var restored = await SoleMember.RestoreAsync(NewFolder(), group, until: null);

        Assert.Equal("509f69dc53e57897307230e40d898a598bbde532", restored.Do("DEBUG DIGEST"));
    }

    [Fact]
    public async Task A_file_in_place_of_the_backup_directory_is_named_as_the_cause()
    {
        await File.WriteAllTextAsync(Store, "");

        Assert.Contains("is a file, not a directory", Refusal());
    }

    [Fact]
    public void An_in_process_server_rejects_a_cloud_location_and_names_the_alternative() =>
        Assert.Contains(
            "Run RaftNode as a process",
            Assert.ThrowsAny<IOException>(() => Restorer.Run(["--restore", "s3://bucket", "--dir", NewFolder()], TextWriter.Null)).Message);

    private string NewFolder() => Directory.CreateDirectory(Path.Combine(_root.Path, $"{Guid.NewGuid():n}")).FullName;

    private string[] Objects(string pattern) =>
        [.. Directory.GetFiles(Path.Combine(Store, Id, "v1"), pattern).Order(StringComparer.Ordinal)];

    private Task<SoleMember> StartAsync(params string[] settings) =>
        SoleMember.StartAsync(NewFolder(), [$"raft.backup {Store}", "raft.backup-interval 1h", .. settings], Id);

    private Task<SoleMember> RestoreAsync(string? until, params string[] settings) =>
        SoleMember.RestoreAsync(NewFolder(), Store, until, settings);

    private async Task<string> ReleasedAsync(string name)
    {
        var folder = NewFolder();
        await ZipFile.ExtractToDirectoryAsync(Path.Combine(AppContext.BaseDirectory, "Persistence", "Released", $"{name}.zip"), folder);
        return folder;
    }

    /// <summary>
    /// Creates a backup that no server is still writing to, and returns the timestamps at which the key had the values 1, 2 and 3.
    /// </summary>
    private async Task<string[]> FillAsync()
    {
        var written = NewFolder();
        using var old = await StartAsync($"raft.backup {written}");
        string[] moments = [old.Do("SET key 1", BackUp), old.Do("SET key 2", BackUp), old.Do("SET key 3", BackUp)];
        var copy = Directory.CreateDirectory(Path.Combine(Store, Id, "v1")).FullName;
        foreach (var file in Directory.GetFiles(Path.Combine(written, Id, "v1"), "*-*"))
        {
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        }

        return moments;
    }

    private string Refusal(params string[] arguments)
    {
        var problem = Record.Exception(() => Restorer.Run(["--restore", Store, "--dir", NewFolder(), .. arguments], TextWriter.Null));
        Assert.True(problem is BackupException or ConfigurationException, $"{problem}");
        return problem.Message;
    }
}
