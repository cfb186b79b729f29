using RaftNode.Backups.Layout;
using TestServers;

namespace RaftNode.Tests.Backups;

/// <summary>Tests that the leader detects, reports and repairs corruption in its backup.</summary>
public sealed class DamageTests : IDisposable
{
    private const string BackUp = "RAFT.BACKUP";
    private const string Id = "0123456789abcdef0123456789abcdef";

    private readonly TemporaryDirectory _root = new();

    public enum Damage
    {
        /// <summary>One byte changes, and the file keeps its size and modification time.</summary>
        Rot,
        Truncate,
        Delete,
    }

    public static TheoryData<Damage> DamageKinds => [.. Enum.GetValues<Damage>()];

    private string Store => Path.Combine(_root.Path, "store");

    public void Dispose() => _root.Dispose();

    [Theory]
    [MemberData(nameof(DamageKinds))]
    public async Task A_damaged_snapshot_is_replaced(Damage damage)
    {
        using var leader = await StartAsync();
        leader.Run("SET key 1", BackUp);

        Apply(damage, Objects("snapshot-*").Single());
        var timestamp = leader.Run(BackUp);

        await AssertRepairedAsync(leader);
        Assert.Equal(damage == Damage.Delete ? "0" : "1", leader.Info("backup_damaged_objects"));
        Assert.Equal("1", await RestoreKeyAsync(timestamp));
    }

    [Fact]
    public async Task A_restore_that_needs_a_damaged_snapshot_names_the_times_that_can_be_restored()
    {
        using var leader = await StartAsync();
        var early = leader.Run("SET key 1", BackUp);
        await Eventually.Is(() => TimeProvider.System.GetUtcNow() > DateTimeOffset.Parse(early).AddMilliseconds(2));
        Apply(Damage.Truncate, Objects("snapshot-*").Single());
        leader.Run("SET key 2", BackUp);
        await AssertRepairedAsync(leader);

        var error = await Assert.ThrowsAsync<BackupException>(() => RestoreKeyAsync(early));

        Assert.Contains(leader.Info("backup_windows").Split('/')[0], error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(DamageKinds))]
    [Trait("Duration", "Long")]
    public async Task Damaged_log_objects_are_copied_again_and_no_restore_point_is_lost(Damage damage)
    {
        using var leader = await StartAsync();
        leader.Run(BackUp);
        string[] timestamps = [leader.Run("SET key 1", BackUp), leader.Run("SET key 2", BackUp), leader.Run("SET key 3", BackUp)];

        Apply(damage, LogWith("2"));
        leader.Run(BackUp);
        await AssertRepairedAsync(leader);
        Apply(damage, Objects("log-*")[^1]);
        var last = leader.Run("SET key 4", BackUp);

        await AssertRepairedAsync(leader);
        Assert.Equal("0", leader.Info("backup_gaps"));
        Assert.Equal(["1", "2", "3", "4"], await Task.WhenAll(timestamps.Append(last).Select(RestoreKeyAsync)));
    }

    [Theory]
    [Trait("Duration", "Long")]
    [MemberData(nameof(DamageKinds))]
    public async Task A_log_object_that_the_leader_cannot_copy_again_leaves_a_gap_and_a_new_snapshot(Damage damage)
    {
        using var leader = await StartAsync("raft.backup-backlog 1");
        leader.Run(BackUp);
        var early = leader.Run("SET key 1", BackUp);
        leader.Run("SET key 2", BackUp, "SET key 3", BackUp, "RAFT.SNAPSHOT", BackUp, "RAFT.SNAPSHOT", BackUp, "RAFT.SNAPSHOT", BackUp);

        Apply(damage, LogWith("2"));
        var late = leader.Run(BackUp);

        await AssertRepairedAsync(leader);
        Assert.Equal("1", leader.Info("backup_gaps"));
        Assert.Equal(("1", "3"), (await RestoreKeyAsync(early), await RestoreKeyAsync(late)));
    }

    [Theory]
    [MemberData(nameof(DamageKinds))]
    public async Task A_backup_in_which_every_object_is_damaged_recovers(Damage damage)
    {
        using var leader = await StartAsync();
        leader.Run(BackUp, "SET key 1", BackUp);

        Array.ForEach(Objects("*-*"), path => Apply(damage, path));
        var timestamp = leader.Run(BackUp);

        await AssertRepairedAsync(leader);
        Assert.Equal("1", await RestoreKeyAsync(timestamp));
    }

    [Fact]
    public async Task Retention_keeps_an_expired_snapshot_until_its_successor_is_intact()
    {
        using var leader = await StartAsync();
        leader.Run(BackUp);
        var latest = ((BackupChunk)BackupObject.Parse(Path.GetRelativePath(Store, Objects("snapshot-*").Single()))!).Snapshot;

        // Both snapshots are years old and unmodified, so only the retention check has a reason to read them.
        var successor = WriteOld(latest with { Time = 2 });
        Apply(Damage.Rot, successor);
        var expired = WriteOld(latest with { Time = 1 });
        leader.Run(BackUp, BackUp);

        Assert.Equal("1", leader.Info("backup_damaged_objects"));
        Assert.True(File.Exists(expired));

        WriteOld(latest with { Time = 2 });
        await Eventually.Is(() => leader.Run(BackUp).Length > 0 && !File.Exists(expired));
        Assert.Equal("0", leader.Info("backup_damaged_objects"));
    }

    private static void Apply(Damage damage, string path)
    {
        var (bytes, modified) = (File.ReadAllBytes(path), File.GetLastWriteTimeUtc(path));
        bytes[bytes.Length / 2] ^= 1;
        switch (damage)
        {
            case Damage.Rot:
                File.WriteAllBytes(path, bytes);
                File.SetLastWriteTimeUtc(path, modified);
                break;
            case Damage.Truncate:
                File.WriteAllBytes(path, bytes.AsSpan(0, bytes.Length / 2));
                break;
            default:
                File.Delete(path);
                break;
        }
    }

    private static async Task AssertRepairedAsync(SingleNodeGroup leader)
    {
        await Eventually.Is(() => leader.Info("backup_status") == "ok");
        Assert.NotEqual("0", leader.Info("backup_failures"));
        Assert.Contains(leader.Logs.Entries, line => line.Text.Contains("The backup is corrupt"));
    }

    private string WriteOld(BackupSnapshot snapshot)
    {
        var name = new BackupChunk(snapshot, Number: 1).GetName(Id);
        var (draft, path) = (Path.Combine(_root.Path, "draft"), Path.Combine(Store, name));
        using var content = new MemoryStream();
        content.Write("an old snapshot"u8);
        File.WriteAllBytes(draft, ObjectCodec.Seal(name, content));
        File.SetLastWriteTimeUtc(draft, DateTime.UnixEpoch);
        File.Move(draft, path, overwrite: true);
        return path;
    }

    private string[] Objects(string pattern) =>
        [.. Directory.GetFiles(Path.Combine(Store, Id, "v1"), pattern).Order(StringComparer.Ordinal)];

    private string LogWith(string value) => Objects("log-*").Single(path => File.ReadAllText(path).Contains($"key\r\n$1\r\n{value}"));

    private string NewDirectory(string name) => Directory.CreateDirectory(Path.Combine(_root.Path, name)).FullName;

    private Task<SingleNodeGroup> StartAsync(params string[] settings) =>
        SingleNodeGroup.StartAsync(NewDirectory("leader"), [$"raft.backup {Store}", "raft.backup-interval 1h", .. settings], Id);

    private async Task<string> RestoreKeyAsync(string timestamp)
    {
        using var restored = await SingleNodeGroup.RestoreAsync(NewDirectory($"{Guid.NewGuid():n}"), Store, timestamp);
        return restored.Run("GET key");
    }
}
