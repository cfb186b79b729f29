using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Recovery;
using RaftNode.Tests.Raft.Core;
using Simulation.Disks;

namespace RaftNode.Tests.Raft.Wal;

/// <summary>Tests recovery of the write-ahead log at node startup.</summary>
public sealed class LogRecoveryTests
{
    private static readonly LogLimits SmallSegments = new() { SegmentBytes = 500 };

    [Fact]
    public void A_directory_without_an_identity_starts_as_a_new_node()
    {
        // Scenario K3: a node that lost its whole directory has also lost its vote, so it must not resume its old identity.
        var disk = new FaultyDisk();
        Assert.Null(IdentityFile.Read(disk));

        using (var log = LogWrites.Open(disk))
        {
            Assert.Null(log.Damage);
            Assert.Equal(default, log.State.HardState);
            Assert.Empty(log.State.Entries);
        }

        Assert.Equal(LogWrites.Identity, IdentityFile.Read(disk));
    }

    /// <summary>
    /// A node with an identity but no bootstrap entry would wait forever for its membership and couldn't be initialized again.
    /// </summary>
    [Fact]
    public void An_interrupted_bootstrap_leaves_either_no_identity_or_the_bootstrap_entry()
    {
        var bootstrap = RecoveredState.Bootstrap(TestNode.Voters(1));
        var outcomes = new HashSet<bool>();
        for (var step = 0; step < 40; step++)
        {
            foreach (var end in new Action<FaultyDisk>[] { disk =>
                disk.ChangesLeft = null, disk => disk.Kill(), disk => disk.CutPower(new Random(step), 0.5) })
            {
                var disk = new FaultyDisk { ChangesLeft = step };
                try
                {
                    LogWrites.Open(disk, bootstrap: bootstrap).Dispose();
                }
                catch (DiskException)
                {
                    // This is the injected crash.
                }

                end(disk);
                var known = IdentityFile.Read(disk);
                using var log = LogWrites.Open(
                    disk, identity: known ?? LogWrites.Identity with { ClusterId = 5 }, bootstrap: known is null ? bootstrap : null);
                Assert.Equal(bootstrap.Entries, log.State.Entries);
                Assert.Equal(bootstrap.HardState, log.State.HardState);
                outcomes.Add(known is null);
            }
        }

        Assert.Equal(2, outcomes.Count);
    }

    [Fact]
    public void A_large_entry_and_the_entries_after_it_are_recovered()
    {
        var disk = new FaultyDisk();
        LogEntry[] entries = [.. LogWrites.Entries(1, 1, 1, payloadBytes: 2_000_000), .. LogWrites.Entries(1, 2, 2)];
        using (var log = LogWrites.Open(disk))
        {
            log.Write(LogWrites.Append(entries[..2]));
            log.Write(LogWrites.Append(entries[2]));
        }

        using var again = LogWrites.Open(disk);
        Assert.Equal(entries, again.State.Entries);
    }

    [Fact]
    public void Only_the_latest_entries_stay_in_memory_and_the_terms_of_the_others_are_kept()
    {
        var disk = new FaultyDisk();
        LogEntry[] entries = [.. LogWrites.Entries(1, 1, 3), .. LogWrites.Entries(2, 4, 5)];
        using var log = LogWrites.Open(disk);
        log.Write(LogWrites.Append(entries));

        var (outline, tail) = LogTail.Read(log.Reader, LogPosition.Origin, last: 8, maxBytes: 2 * entries[0].Size);

        Assert.Equal([new(1, 1), new(2, 4), new(2, 6)], outline.Select(entry => entry.Position));
        Assert.Equal(entries[^2..], tail);
    }

    [Fact]
    public void A_log_or_snapshot_without_an_identity_file_is_rejected()
    {
        foreach (var name in new[] { "log-00000000000000000001", "snapshot-00000000000000000001-00000000000000000001" })
        {
            var disk = new FaultyDisk();
            disk.Create(name).Dispose();

            var error = Assert.Throws<LogException>(() => LogWrites.Open(disk));
            Assert.Equal(
                $"The directory contains '{name}' but no 'identity' file, so its owner can't be determined. "
                + "Delete the directory and join the Raft group as a new node.",
                error.Message);
        }
    }

    [Fact]
    public void Randomly_corrupted_files_are_rejected_or_recover_a_prefix_of_the_log()
    {
        for (var seed = 0; seed < 500; seed++)
        {
            var random = new Random(seed);
            var disk = new FaultyDisk();
            using (var log = LogWrites.Open(disk, limits: SmallSegments))
            {
                for (var i = 0; i < 3; i++)
                {
                    log.Write(LogWrites.Append(LogWrites.Entries(1, (i * 5) + 1, 5, payloadBytes: 90)));
                }
            }

            foreach (var name in disk.List().Where(name => name != IdentityFile.Name))
            {
                var bytes = disk.Read(name);
                for (var i = random.Next(40); i >= 0; i--)
                {
                    random.NextBytes(bytes.AsSpan(random.Next(bytes.Length - 8), random.Next(8)));
                }

                disk.Overwrite(name, bytes);
            }

            try
            {
                using var log = LogWrites.Open(disk, limits: SmallSegments);
                Assert.Equal(LogWrites.Entries(1, 1, 15, payloadBytes: 90).Take(log.State.Entries.Count), log.State.Entries);
            }
            catch (LogException)
            {
                // The term file is corrupt beyond recovery.
            }
        }
    }

    [Fact]
    public void The_first_start_survives_a_power_loss_at_any_step()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var disk = new FaultyDisk { ChangesLeft = random.Next(30) };
            try
            {
                LogWrites.Open(disk).Dispose();
            }
            catch (DiskException)
            {
                // This is the injected crash.
            }

            disk.CutPower(random, random.Next(3) / 2.0);
            using var log = LogWrites.Open(disk);
            Assert.Null(log.Damage);
            log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 2)));
        }
    }

    [Fact]
    public void The_identity_survives_a_killed_first_start_followed_by_a_power_loss()
    {
        for (var step = 0; step < 30; step++)
        {
            for (var seed = 0; seed < 10; seed++)
            {
                var disk = new FaultyDisk { ChangesLeft = step };
                try
                {
                    LogWrites.Open(disk).Dispose();
                }
                catch (DiskException)
                {
                    // This is the injected crash.
                }

                disk.Kill();
                using (var log = LogWrites.Open(disk))
                {
                    // Crash after a segment file is created but before its directory entry is fsynced.
                    disk.ChangesLeft = 2;
                    Assert.Throws<DiskException>(() => log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 2))));
                }

                disk.CutPower(new Random(seed), 0.5);
                LogWrites.Open(disk).Dispose();
            }
        }
    }

    [Fact]
    public void The_directory_of_another_node_is_rejected()
    {
        var disk = new FaultyDisk();
        LogWrites.Open(disk).Dispose();

        var error = Assert.Throws<LogException>(() => LogWrites.Open(disk, identity: LogWrites.Identity with { MemberId = 9 }));
        Assert.StartsWith(
            "The directory belongs to node 7 of cluster 0123456789abcdeffedcba9876543210, but this is node 9",
            error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_replaced_tail_and_the_entries_before_it_survive_a_power_loss()
    {
        // Covers scenario J18 in docs/reference/scenarios.md.
        var disk = new FaultyDisk();
        using (var log = LogWrites.Open(disk))
        {
            log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 10)));
            log.Write(new LogWrite
            {
                Number = 2,
                TruncateFrom = 6,
                Entries = LogWrites.Entries(2, 6, 2),
                HardState = new HardState(2, 0, LogPosition.Origin),
            });
        }

        disk.CutPower(new Random(1), 0);
        using (var log = LogWrites.Open(disk))
        {
            Assert.Equal([.. LogWrites.Entries(1, 1, 5), .. LogWrites.Entries(2, 6, 2)], log.State.Entries);
        }
    }

    [Fact]
    public void The_term_and_vote_survive_compaction_and_a_log_reset()
    {
        // Covers scenario J17 in docs/reference/scenarios.md.
        var disk = new FaultyDisk();
        var state = new HardState(5, 3, LogPosition.Origin);
        using (var log = LogWrites.Open(disk, limits: SmallSegments))
        {
            log.Write(new LogWrite { Number = 1, HardState = state });
            for (var i = 0; i < 10; i++)
            {
                log.Write(LogWrites.Append(LogWrites.Entries(5, (i * 5) + 1, 5, payloadBytes: 90)));
            }

            log.Log.Compact(45);
            log.Write(new LogWrite { Number = 2, Reset = new LogPosition(5, 100) });
        }

        disk.CutPower(new Random(1), 0);
        using (var log = LogWrites.Open(disk, new LogPosition(5, 100), SmallSegments))
        {
            Assert.Equal(state, log.State.HardState);
            Assert.Empty(log.State.Entries);
        }
    }

    [Fact]
    public void A_log_that_does_not_contain_the_last_snapshot_entry_is_reset()
    {
        // Scenario F1: the snapshot was persisted, but power was lost before the old log was discarded.
        foreach (var snapshot in new[] { new LogPosition(2, 5), new LogPosition(2, 50) })
        {
            var disk = new FaultyDisk();
            using (var log = LogWrites.Open(disk))
            {
                log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 10)));
            }

            for (var start = 0; start < 2; start++)
            {
                using var log = LogWrites.Open(disk, snapshot);
                Assert.Null(log.Damage);
                Assert.Empty(log.State.Entries);
                Assert.Equal(snapshot, log.State.Start);
                Assert.Equal(snapshot, log.Log.Index.Last);
                Assert.Equal(new HardState(2, 0, LogPosition.Origin), log.State.HardState);
            }
        }
    }

    [Fact]
    public void An_unsynced_log_reset_is_persisted_before_the_old_log_is_deleted()
    {
        for (var step = 0; step < 20; step++)
        {
            var disk = new FaultyDisk();
            using (var log = LogWrites.Open(disk))
            {
                log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 10)));

                // Allow two disk operations, so that the file is created and written but not fsynced.
                disk.ChangesLeft = 2;
                Assert.Throws<DiskException>(() => log.Write(new LogWrite { Number = 1, Reset = new LogPosition(2, 50) }));
            }

            disk.Kill();
            disk.ChangesLeft = step;
            try
            {
                LogWrites.Open(disk, new LogPosition(2, 50)).Dispose();
            }
            catch (DiskException)
            {
                // This is the injected crash.
            }

            disk.CutPower(new Random(step), 0);
            using (var log = LogWrites.Open(disk, new LogPosition(2, 50)))
            {
                Assert.Null(log.Damage);
                Assert.Empty(log.State.Entries);
            }
        }
    }

    [Fact]
    public void A_log_that_contains_the_last_snapshot_entry_continues_after_it()
    {
        var disk = new FaultyDisk();
        using (var log = LogWrites.Open(disk))
        {
            log.Write(LogWrites.Append(LogWrites.Entries(1, 1, 10)));
        }

        using (var log = LogWrites.Open(disk, new LogPosition(1, 4)))
        {
            Assert.Equal(LogWrites.Entries(1, 5, 6), log.State.Entries);
        }

        using (var log = LogWrites.Open(disk, new LogPosition(1, 10)))
        {
            Assert.Empty(log.State.Entries);
            log.Write(LogWrites.Append(LogWrites.Entries(1, 11, 1)));
        }
    }

    [Fact]
    public void The_repair_target_is_cleared_only_when_the_log_reaches_it()
    {
        var disk = new FaultyDisk();
        using (var log = LogWrites.Open(disk))
        {
            log.Write(new LogWrite { Number = 1, HardState = new HardState(3, 1, new LogPosition(2, 2)) });
        }

        for (var step = 0; ; step++)
        {
            var copy = disk.Copy();
            var isWritten = false;
            using (var log = LogWrites.Open(copy))
            {
                Assert.Equal(new LogPosition(2, 2), log.State.HardState.RepairTarget);
                copy.ChangesLeft = step;
                try
                {
                    log.Write(new LogWrite
                    {
                        Number = 2,
                        Entries = LogWrites.Entries(2, 1, 2),
                        HardState = new HardState(4, 0, LogPosition.Origin),
                    });
                    isWritten = true;
                }
                catch (DiskException)
                {
                    // This is the injected crash.
                }
            }

            copy.CutPower(new Random(step), 0);
            using (var log = LogWrites.Open(copy))
            {
                Assert.Equal(log.State.Entries.Count == 0, log.State.HardState.RepairTarget != LogPosition.Origin);
                Assert.True(log.State.Entries.Count == 0 || log.State.HardState.Term == 4);
            }

            if (isWritten)
            {
                Assert.True(step > 4);
                return;
            }
        }
    }
}
