using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Snapshots;
using Simulation.Disks;
using TestServers;

namespace RaftNode.Tests.Raft.Wal.Snapshots;

/// <summary>Tests that a complete snapshot is always available and that a partial one is never used (scenarios J13, J22 and K1).</summary>
public sealed class SnapshotStoreTests
{
    private static readonly MemberSet Members = MemberSet.Create(
        [new Member(1, new HostAndPort("one", 1), new HostAndPort("one", 2), MemberRole.Voter)], [3]);

    private static readonly LogLimits SmallSegments = new() { SegmentBytes = 500 };

    [Fact]
    public void A_snapshot_round_trips_with_its_membership()
    {
        using var folder = new TemporaryDirectory();
        var data = new byte[5_000_000];
        new Random(1).NextBytes(data);
        using var disk = new DirectoryDisk(folder.Path);
        Write(Open(disk), 10, data);

        var store = Open(disk);

        Assert.Equal(new StoredSnapshot(new SnapshotMetadata(new LogPosition(2, 10), Members), data.Length), store.Latest);
        Assert.Null(store.Damage);
        Assert.Equal(data, Read(store, 10));
        using var part = store.OpenRead(new LogPosition(2, 10))!;
        part.Position = 4_999_990;
        var bytes = new byte[100];
        Assert.Equal(10, part.Read(bytes));
        Assert.Equal(data[^10..], bytes[..10]);
        Assert.Null(store.OpenRead(new LogPosition(2, 11)));
    }

    [Fact]
    public void The_latest_two_snapshots_are_kept_and_an_open_snapshot_stays_readable()
    {
        using var folder = new TemporaryDirectory();
        using var disk = new DirectoryDisk(folder.Path);
        var store = Open(disk);
        Write(store, 1, [1, 1]);
        using var read = store.OpenRead(new LogPosition(2, 1))!;
        Write(store, 2, [2, 2]);
        Write(store, 3, [3, 3]);

        Assert.Equal(3, store.Latest!.Content.Position.Index);
        Assert.Equal(2, store.Previous!.Content.Position.Index);
        Assert.Equal(2, Directory.GetFiles(folder.Path, "snapshot-*").Length);
        Assert.Equal(1, read.ReadByte());
        Assert.Equal(1, read.ReadByte());
        Assert.Equal(-1, read.ReadByte());
    }

    [Fact]
    public void An_aborted_snapshot_leaves_no_files()
    {
        var disk = new FaultyDisk();
        var store = Open(disk);
        using (var draft = store.Begin(Content(5), isReceived: true))
        {
            draft.Stream.Write(new byte[100_000]);
        }

        Assert.Empty(disk.List());
        Assert.Null(store.Latest);
        Assert.Same(SnapshotMetadata.None, store.Content);
    }

    [Fact]
    public void A_snapshot_can_be_received_while_another_is_being_taken()
    {
        var disk = new FaultyDisk();
        var store = Open(disk);
        using var taken = store.Begin(Content(5), isReceived: false);
        using var received = store.Begin(Content(5), isReceived: true);
        taken.Stream.Write([1, 1, 1]);
        received.Stream.Write([2]);
        taken.Commit();
        received.Commit();

        Assert.Equal([2], Read(Open(disk), 5));
        Assert.Single(disk.List());
    }

    [Fact]
    [Trait("Duration", "Long")]
    public void A_power_loss_at_any_step_leaves_either_the_old_or_the_new_snapshot()
    {
        for (var seed = 0; seed < 1000; seed++)
        {
            var random = new Random(seed);
            var disk = new FaultyDisk();
            Write(Open(disk), 1, [1]);
            var data = new byte[random.Next(300_000)];
            disk.ChangesLeft = random.Next(12);
            var isCommitted = TryWrite(Open(disk), 2, data);
            disk.CutPower(random, random.Next(3) / 2.0);

            var store = Open(disk);

            Assert.Null(store.Damage);
            Assert.True(store.Latest!.Content.Position.Index == 2 || !isCommitted);
            Assert.Equal(store.Latest.Content.Position.Index == 2 ? data : [1], Read(store, store.Latest.Content.Position.Index));
            Assert.DoesNotContain(disk.List(), name => name.EndsWith(".new", StringComparison.Ordinal));
        }
    }

    [Fact]
    public void A_truncated_or_corrupt_snapshot_falls_back_to_the_previous_one()
    {
        var disk = new FaultyDisk();
        var store = Open(disk);
        Write(store, 1, [1, 2, 3]);
        Write(store, 2, [4, 5, 6, 7, 8]);
        var name = disk.List().Order(StringComparer.Ordinal).Last();
        var whole = disk.Read(name);
        for (var i = 0; i < whole.Length; i++)
        {
            var cut = disk.Copy();
            cut.Overwrite(name, whole[..i]);
            AssertFallsBack(cut);

            var corrupted = disk.Copy();
            corrupted.Flip(name, i, i % 8);
            AssertFallsBack(corrupted);
        }
    }

    [Fact]
    public void After_falling_back_to_an_older_snapshot_the_log_continues_or_reports_the_gap()
    {
        // The snapshot at index 40 is corrupt. The entries after the snapshot at index 20 exist only if the log wasn't compacted past it.
        foreach (var compacted in new[] { 20, 40 })
        {
            var disk = new FaultyDisk();
            LogWrites.Open(disk).Dispose();
            var store = Open(disk);
            Write(store, 20, [1]);
            Write(store, 40, [2]);
            using (var log = LogWrites.Open(disk, limits: SmallSegments))
            {
                for (var i = 0; i < 10; i++)
                {
                    log.Write(LogWrites.Append(LogWrites.Entries(2, (i * 5) + 1, 5, payloadBytes: 90)));
                }

                log.Log.Compact(compacted);
            }

            disk.Flip(
                disk.List().Where(name => name.StartsWith("snapshot", StringComparison.Ordinal)).Order(StringComparer.Ordinal).Last(),
                5,
                5);
            store = Open(disk);
            Assert.Equal(20, store.Content.Position.Index);
            using var found = LogWrites.Open(disk, store.Content.Position, SmallSegments);
            Assert.Equal(compacted == 20 ? 30 : 0, found.State.Entries.Count);
            Assert.Equal(compacted == 40, found.Damage is not null);
            Assert.Equal(compacted == 40 ? new LogPosition(2, 50) : LogPosition.Origin, found.State.HardState.RepairTarget);
        }
    }

    [Fact]
    [Trait("Duration", "Long")]
    public void A_power_loss_during_a_snapshot_compaction_or_reset_loses_no_entries()
    {
        // Covers scenario J13 in docs/reference/scenarios.md.
        for (var seed = 0; seed < 1000; seed++)
        {
            var random = new Random(seed);
            var disk = new FaultyDisk();
            var entries = LogWrites.Entries(2, 1, 30, payloadBytes: 90);
            using (var log = LogWrites.Open(disk, limits: SmallSegments))
            {
                for (var i = 0; i < 6; i++)
                {
                    log.Write(LogWrites.Append(entries[(i * 5)..((i * 5) + 5)]));
                }

                disk.ChangesLeft = random.Next(25);
                var store = Open(disk);
                if (TryWrite(store, 17, [1]) && TryDo(() => log.Log.Compact(17)) && TryWrite(store, 99, [2]))
                {
                    TryDo(() => log.Write(new LogWrite { Number = 1, Reset = new LogPosition(2, 99) }));
                }
            }

            disk.CutPower(random, random.Next(3) / 2.0);
            var snapshot = Open(disk).Content.Position;
            using var found = LogWrites.Open(disk, snapshot, SmallSegments);

            Assert.Null(found.Damage);
            Assert.Equal(entries.Skip((int)snapshot.Index), found.State.Entries);
        }
    }

    [Fact]
    public void The_snapshot_of_another_node_is_rejected()
    {
        var disk = new FaultyDisk();
        Write(Open(disk), 1, [1]);

        Assert.Throws<LogException>(() => SnapshotStore.Open(disk, LogWrites.Identity with { MemberId = 8 }));
    }

    private static void AssertFallsBack(FaultyDisk disk)
    {
        var store = Open(disk);
        Assert.Equal(1, store.Latest!.Content.Position.Index);
        Assert.NotNull(store.Damage);
        Assert.Equal([1, 2, 3], Read(store, 1));
        Assert.Single(disk.List());
    }

    private static SnapshotStore Open(IDisk disk) => SnapshotStore.Open(disk, LogWrites.Identity);

    private static SnapshotMetadata Content(long index) => new(new LogPosition(2, index), Members);

    private static void Write(SnapshotStore store, long index, byte[] data)
    {
        using var draft = store.Begin(Content(index), isReceived: false);
        draft.Stream.Write(data);
        draft.Complete();
        draft.Commit();
    }

    private static bool TryWrite(SnapshotStore store, long index, byte[] data) => TryDo(() => Write(store, index, data));

    private static bool TryDo(Action action)
    {
        try
        {
            action();
            return true;
        }
        catch (DiskException)
        {
            return false;
        }
    }

    private static byte[] Read(SnapshotStore store, long index)
    {
        using var stream = store.OpenRead(new LogPosition(2, index))!;
        using var data = new MemoryStream();
        stream.CopyTo(data);
        return data.ToArray();
    }
}
