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
    public void The_latest_state_that_was_synced_is_there_whenever_the_power_goes()
    {
        for (var seed = 0; seed < 1000; seed++)
        {
            var random = new Random(seed);
            var disk = Created();
            var known = default(HardState);
            for (var life = 0; life < 6; life++)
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
                        file.Note(new DurableMark(known.Term, known.MustReach));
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
    public void No_byte_that_decays_takes_a_vote_back()
    {
        var disk = Created();
        var state = new HardState(7, 3, new LogPosition(6, 99));
        using (var file = TermFile.Open(disk, LogWrites.Identity))
        {
            file.Write(new HardState(6, 1, LogPosition.Origin));
            file.Write(state);
            file.Note(new DurableMark(5, new LogPosition(6, 10)));
        }

        foreach (var offset in disk.Offsets(TermFile.Name))
        {
            var decayed = disk.Copy();
            decayed.Flip(TermFile.Name, offset, offset % 8);
            using var file = TermFile.Open(decayed, LogWrites.Identity);
            Assert.Equal(state, file.HardState);
        }
    }

    [Fact]
    public void A_file_that_has_only_an_older_state_is_refused()
    {
        var disk = Created();
        byte[] before;
        using (var file = TermFile.Open(disk, LogWrites.Identity))
        {
            before = disk.Read(TermFile.Name);
            file.Write(new HardState(7, 3, LogPosition.Origin));
        }

        // Revert both hard state pages. The sync marker pages still show that a newer state was written.
        disk.Overwrite(TermFile.Name, [.. before[..8192], .. disk.Read(TermFile.Name)[8192..]]);

        var problem = Assert.Throws<LogException>(() => TermFile.Open(disk, LogWrites.Identity));
        Assert.Equal(
            "The file 'term' is corrupt and contains only an outdated state, so this node's term and vote are unknown. "
            + "Remove the node from the Raft group, delete its directory, and join as a new node.",
            problem.Message);
    }

    [Fact]
    public void The_file_of_another_member_is_not_read()
    {
        var disk = Created();

        Assert.Throws<LogException>(() => TermFile.Open(disk, LogWrites.Identity with { MemberId = 8 }));
        Assert.Throws<LogException>(() => TermFile.Open(disk, LogWrites.Identity with { ClusterId = 8 }));
    }

    [Fact]
    public void A_file_of_a_later_version_is_refused()
    {
        // Covers scenario B20 in docs/reference/scenarios.md.
        var disk = Created();
        var bytes = disk.Read(TermFile.Name);
        new TermPage(2, 1, 0, 0, 0, 0).Write(bytes, LogWrites.Identity.Seed(0));
        disk.Overwrite(TermFile.Name, bytes);

        Assert.Contains("version 2", Assert.Throws<LogException>(() => TermFile.Open(disk, LogWrites.Identity)).Message, StringComparison.Ordinal);
    }

    private static HardState AssertEither(FaultyDisk disk, HardState one, HardState other)
    {
        using var file = TermFile.Open(disk, LogWrites.Identity);
        Assert.Contains(file.HardState, new[] { one, other });
        return file.HardState;
    }

    private static FaultyDisk Created()
    {
        var disk = new FaultyDisk();
        TermFile.Create(disk, LogWrites.Identity);
        disk.SyncFolder();
        return disk;
    }
}
