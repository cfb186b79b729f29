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
    [Trait("Duration", "Long")]
    public async Task A_restore_recovers_keys_TTLs_users_functions_and_deduplicated_replies_from_snapshot_and_log()
    {
        using var old = await StartAsync();
        var random = new byte[BackupObject.TargetBytes];
        new Random(1).NextBytes(random);
        foreach (var n in new[] { 1, 2 })
        {
            old.Run(
                $"SET lasting{n} x PXAT 9999999999999", $"ACL SETUSER user{n} on >secret +ping", $"RAFT.ONCE {n} 1 0 INCR count",
                $"FUNCTION LOAD \"#!lua name=lib{n}\\nredis.register_function('f{n}', function() return {n} end)\"", BackUp);
        }

        var timestamp = old.Run($"SET long {Convert.ToBase64String(random)}", BackUp);
        var digest = old.Run("DEBUG DIGEST");
        old.Run("FLUSHALL", "FUNCTION FLUSH", "ACL DELUSER user1", BackUp);

        // The second restore reads all of the data from a snapshot that is split into two chunks.
        using var first = await RestoreAsync(timestamp, $"raft.backup {Store}2");
        using var second = await SingleNodeGroup.RestoreAsync(NewDirectory(), $"{Store}2", first.Run(BackUp));

        Assert.Equal(digest, second.Run("DEBUG DIGEST"));
        Assert.All([1, 2], n => Assert.Equal(
            ["9999999999999", "OK", $"{n}", $"{n}"],
            new[] { $"PEXPIRETIME lasting{n}", $"ACL DRYRUN user{n} PING", $"RAFT.ONCE {n} 1 0 INCR count", $"FCALL f{n} 0" }
                .Select(second.Send)));
    }

    [Fact]
    public async Task A_replayed_FLUSHALL_leaves_no_RDB_file()
    {
        using var old = await StartAsync();
        old.Run("SET key 1", BackUp, "FLUSHALL", BackUp);
        var folder = NewDirectory();

        Restorer.Run(["--restore", Store, "--dir", folder], TextWriter.Null);

        Assert.Empty(Directory.GetFiles(folder));
    }

    [Fact]
    public async Task The_last_write_of_an_idle_group_is_backed_up_automatically()
    {
        using var old = await StartAsync("raft.backup-interval 50ms");
        old.Run(BackUp, "SET key last");
        var timestamp = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        await Eventually.Is(() => IsoTimestamp.Parse(old.Info("backup_until")) >= timestamp);

        using var restored = await RestoreAsync(IsoTimestamp.Format(timestamp));
        Assert.Equal("last", restored.Run("GET key"));
    }

    [Fact]
    public async Task Neither_a_restored_group_nor_another_with_the_same_id_writes_into_the_old_backup()
    {
        await FillAsync();
        var before = Objects("*");
        using var restored = await RestoreAsync(until: null, $"raft.backup {Store}");
        restored.Run("SET key new", BackUp);
        using var sameIdGroup = await StartAsync();

        Assert.Contains("an earlier group had the same ID", sameIdGroup.Send(BackUp));
        Assert.Equal(before, Objects("*"));
        Assert.Contains($"{Store}/{Id}: it covers", GetRestoreError());
        using var again = await SingleNodeGroup.RestoreAsync(NewDirectory(), $"{Store}/{Id}/", until: null);
        Assert.Equal("3", again.Run("GET key"));
    }

    [Theory]
    [InlineData("1mb", 0)]
    [InlineData("1", 1)]
    public async Task A_store_outage_is_reported_and_leaves_a_gap_only_if_the_backlog_is_exceeded(string backlog, int gaps)
    {
        using var old = await StartAsync($"raft.backup-backlog {backlog}");
        old.Run(BackUp);
        Directory.Move(Mount, $"{Mount}.away");

        // A write that was already in progress may have re-created the directory.
        await Eventually.Is(() => old.Send(BackUp).Contains("does not exist") || Remove(Mount));
        old.Run("INCR key", "RAFT.SNAPSHOT", "INCR key", "RAFT.SNAPSHOT", "INCR key", "RAFT.SNAPSHOT");
        Assert.Equal("failing", old.Info("backup_status"));
        old.Server.Metrics.Request();
        await Eventually.Is(() => old.Server.Metrics.Latest?.Backup is { IsFailing: true, Failures: > 0 });
        Assert.Contains(old.Logs.Entries, line => line.Text.Contains("The backup is failing"));

        Directory.Move($"{Mount}.away", Mount);
        await Eventually.Is(() => IsoTimestamp.Parse(old.Send(BackUp)) is not null);

        Assert.Equal(("ok", $"{gaps}"), (old.Info("backup_status"), old.Info("backup_gaps")));
        Assert.Equal(gaps, old.Logs.Entries.Count(line => line.Text.Contains("has a gap")));
        using var restored = await RestoreAsync(until: null);
        Assert.Equal("3", restored.Run("GET key"));

        static bool Remove(string folder)
        {
            Directory.Delete(folder, recursive: true);
            return false;
        }
    }

    [Fact]
    public async Task Retention_deletes_old_objects_and_keeps_unrelated_files()
    {
        using var old = await StartAsync("raft.backup-interval 50ms", "raft.backup-snapshot-interval 200ms", "raft.backup-retention 1ms");
        await Eventually.Is(() => old.Info("backup_status") == "ok");
        string[] first = [.. Objects("log-*"), .. Objects("snapshot-*")];
        await File.WriteAllTextAsync(Path.Combine(Store, Id, "v1", "notes.txt"), "mine");

        await Eventually.Is(() => !first.Any(File.Exists));
        Assert.Single(Objects("notes.txt"));
    }

    [Fact]
    public async Task A_corrupt_or_missing_object_is_reported_and_earlier_times_can_still_be_restored()
    {
        var timestamps = await FillAsync();
        var broken = Objects("log-*").First(path => File.ReadAllText(path).Contains("key\r\n$1\r\n2"));
        await File.AppendAllTextAsync(broken, "x");
        var folder = NewDirectory();

        Assert.Contains($"{Path.GetFileName(broken)} is corrupt", GetRestoreError("--dir", folder));
        var start = await Assert.ThrowsAsync<BackupException>(() => SingleNodeGroup.StartAsync(folder, []));
        Assert.Contains("A previous restore did not finish", start.Message);
        File.Delete(broken);
        Assert.Contains("are missing", GetRestoreError());
        Assert.Contains("are missing", GetRestoreError("--until", timestamps[2]));

        using var restored = await SingleNodeGroup.RestoreAsync(folder, Store, timestamps[0]);
        Assert.Equal("1", restored.Run("GET key"));
        Assert.Contains("is not empty", GetRestoreError("--dir", folder, "--until", timestamps[0]));
    }

    [Fact]
    public async Task A_restore_falls_back_to_an_earlier_snapshot_if_the_latest_is_corrupt()
    {
        using var old = await StartAsync("raft.backup-snapshot-interval 300ms", "raft.backup-interval 50ms");
        old.Run(BackUp, "INCR key");
        await Eventually.Is(() => Objects("snapshot-*").Length > 1);
        var timestamp = old.Run("INCR key", BackUp);
        Array.ForEach(Objects("snapshot-*")[1..], path => File.WriteAllText(path, ""));

        using var restored = await RestoreAsync(timestamp);
        Assert.Equal("2", restored.Run("GET key"));
    }

    [Fact]
    public async Task An_invalid_restore_request_is_rejected_with_the_reason()
    {
        Assert.Contains("No backup was found", GetRestoreError());
        await FillAsync();

        Assert.Contains("to 2001-01-01T00:00:00.000Z: it covers 20", GetRestoreError("--until=2001-01-01T01:00+01:00"));
        Assert.Contains("it covers 20", GetRestoreError("--until", "2999-01-01T00:00:00Z"));
        Assert.Contains("with a time zone", GetRestoreError("--until", "2026-12-21T10:00:00"));
        Assert.Contains("with a time zone", GetRestoreError("--until", ""));
        Assert.Contains("--untill", GetRestoreError("--untill", "2026-12-21T10:00:00Z"));
        Assert.Contains("contains existing server data", GetRestoreError("--dir", await ExtractReleasedAsync("rdb")));
        Directory.Move(Path.Combine(Store, Id, "v1"), Path.Combine(Store, Id, "v2"));
        Assert.Contains("uses layout v2", GetRestoreError());
    }

    [Fact]
    public async Task A_data_directory_from_the_first_release_is_backed_up_completely()
    {
        using var old = await SingleNodeGroup.StartAsync(await ExtractReleasedAsync("raft"), [$"raft.backup {Store}"]);
        using var restored = await RestoreAsync(old.Run(BackUp));

        Assert.Equal("fe6677352d5025c712dc7f379fd1c4e478a7a3c1", restored.Run("DEBUG DIGEST"));
    }

    /// <summary>Release 2a7e919a wrote this backup: two snapshots, with log objects before and after the second.</summary>
    [Fact]
    public async Task A_backup_of_layout_version_1_restores()
    {
        var group = Directory.GetDirectories(await ExtractReleasedAsync("backup")).Single();
        using var restored = await SingleNodeGroup.RestoreAsync(NewDirectory(), group, until: null);

        Assert.Equal("509f69dc53e57897307230e40d898a598bbde532", restored.Run("DEBUG DIGEST"));
    }

    [Fact]
    public async Task A_file_in_place_of_the_backup_directory_is_named_as_the_cause()
    {
        await File.WriteAllTextAsync(Store, "");

        Assert.Contains("is a file, not a directory", GetRestoreError());
    }

    [Fact]
    public void An_in_process_server_rejects_a_cloud_location_and_names_the_alternative() =>
        Assert.Contains(
            "Run RaftNode as a process",
            Assert.ThrowsAny<IOException>(() =>
                Restorer.Run(["--restore", "s3://bucket", "--dir", NewDirectory()], TextWriter.Null)).Message);

    private string NewDirectory() => Directory.CreateDirectory(Path.Combine(_root.Path, $"{Guid.NewGuid():n}")).FullName;

    private string[] Objects(string pattern) =>
        [.. Directory.GetFiles(Path.Combine(Store, Id, "v1"), pattern).Order(StringComparer.Ordinal)];

    private Task<SingleNodeGroup> StartAsync(params string[] settings) =>
        SingleNodeGroup.StartAsync(NewDirectory(), [$"raft.backup {Store}", "raft.backup-interval 1h", .. settings], Id);

    private Task<SingleNodeGroup> RestoreAsync(string? until, params string[] settings) =>
        SingleNodeGroup.RestoreAsync(NewDirectory(), Store, until, settings);

    private async Task<string> ExtractReleasedAsync(string name)
    {
        var folder = NewDirectory();
        await ZipFile.ExtractToDirectoryAsync(Path.Combine(AppContext.BaseDirectory, "Persistence", "Released", $"{name}.zip"), folder);
        return folder;
    }

    /// <summary>
    /// Creates a backup that no server is still writing to, and returns the timestamps at which the key had the values 1, 2 and 3.
    /// </summary>
    private async Task<string[]> FillAsync()
    {
        var written = NewDirectory();
        using var old = await StartAsync($"raft.backup {written}");
        string[] timestamps = [old.Run("SET key 1", BackUp), old.Run("SET key 2", BackUp), old.Run("SET key 3", BackUp)];
        var copy = Directory.CreateDirectory(Path.Combine(Store, Id, "v1")).FullName;
        foreach (var file in Directory.GetFiles(Path.Combine(written, Id, "v1"), "*-*"))
        {
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        }

        return timestamps;
    }

    private string GetRestoreError(params string[] arguments)
    {
        var error = Record.Exception(() => Restorer.Run(["--restore", Store, "--dir", NewDirectory(), .. arguments], TextWriter.Null));
        Assert.True(error is BackupException or ConfigurationException, $"{error}");
        return error.Message;
    }
}
