using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Terms;
using Simulation.Disks;

namespace RaftNode.Tests.Raft.Wal.Terms;

/// <summary>Tests that a persisted vote is never lost or reverted by a torn write (scenario B9).</summary>
public sealed class TermFileTests
{
    [Fact]
    public void The_last_synced_state_survives_a_power_loss_at_any_point()
    {
        for (var seed = 0; seed < 1000; seed++)
        {
            var random = new Random(seed);
            var disk = CreateDisk();
            var known = default(HardState);
            for (var run = 0; run < 6; run++)
            {
                disk.ChangesLeft = random.Next(20);
                disk.SyncsLeft = random.Next(4) == 0 ? random.Next(5) : null;
                var tried = known;
                try
                {
                    using var file = TermFile.Open(disk, LogWrites.Identity);
                    Assert.Equal(known, file.HardState);
                    while (true)
                    {
                        tried = new HardState(known.Term + 1, (ulong)random.Next(5), new LogPosition(known.Term, random.Next(9)));
                        file.Write(tried);
                        known = tried;
                        file.WriteMarker(new SyncMarker(known.Term, known.RepairTarget));
                    }
                }
                catch (DiskException)
                {
                    if (random.Next(2) == 0)
                    {
                        disk.Kill();
                    }
                    else
                    {
                        disk.CutPower(random, random.Next(3) / 2.0);
                    }
                }

                known = AssertEither(disk, known, tried);
            }
        }
    }

    [Fact]
    public void No_single_corrupt_byte_reverts_a_vote()
    {
        var disk = CreateDisk();
        var state = new HardState(7, 3, new LogPosition(6, 99));
        using (var file = TermFile.Open(disk, LogWrites.Identity))
        {
            file.Write(new HardState(6, 1, LogPosition.Origin));
            file.Write(state);
            file.WriteMarker(new SyncMarker(5, new LogPosition(6, 10)));
        }

        foreach (var offset in disk.Offsets(TermFile.Name))
        {
            var corrupted = disk.Copy();
            corrupted.Flip(TermFile.Name, offset, offset % 8);
            using var file = TermFile.Open(corrupted, LogWrites.Identity);
            Assert.Equal(state, file.HardState);
        }
    }

    [Fact]
    public void A_file_with_only_an_outdated_state_is_rejected()
    {
        var disk = CreateDisk();
        byte[] before;
        using (var file = TermFile.Open(disk, LogWrites.Identity))
        {
            before = disk.Read(TermFile.Name);
            file.Write(new HardState(7, 3, LogPosition.Origin));
        }

        // Revert both hard state pages. The sync marker pages still show that a newer state was written.
        disk.Overwrite(TermFile.Name, [.. before[..8192], .. disk.Read(TermFile.Name)[8192..]]);

        var error = Assert.Throws<LogException>(() => TermFile.Open(disk, LogWrites.Identity));
        Assert.Equal(
            "The file 'term' is corrupt and contains only an outdated state, so this node's term and vote are unknown. "
            + "Remove the node from the Raft group, delete its directory, and join as a new node.",
            error.Message);
    }

    [Fact]
    public void The_term_file_of_another_node_is_rejected()
    {
        var disk = CreateDisk();

        Assert.Throws<LogException>(() => TermFile.Open(disk, LogWrites.Identity with { MemberId = 8 }));
        Assert.Throws<LogException>(() => TermFile.Open(disk, LogWrites.Identity with { ClusterId = 8 }));
    }

    [Fact]
    public void A_term_file_with_a_newer_version_is_rejected()
    {
        // Covers scenario B20 in docs/reference/scenarios.md.
        var disk = CreateDisk();
        var bytes = disk.Read(TermFile.Name);
        new TermPage(2, 1, 0, 0, 0, 0).Write(bytes, LogWrites.Identity.Seed(0));
        disk.Overwrite(TermFile.Name, bytes);

        Assert.Contains(
            "version 2", Assert.Throws<LogException>(() => TermFile.Open(disk, LogWrites.Identity)).Message, StringComparison.Ordinal);
    }

    private static HardState AssertEither(FaultyDisk disk, HardState one, HardState other)
    {
        using var file = TermFile.Open(disk, LogWrites.Identity);
        Assert.Contains(file.HardState, new[] { one, other });
        return file.HardState;
    }

    private static FaultyDisk CreateDisk()
    {
        var disk = new FaultyDisk();
        TermFile.Create(disk, LogWrites.Identity);
        disk.SyncDirectory();
        return disk;
    }
}
