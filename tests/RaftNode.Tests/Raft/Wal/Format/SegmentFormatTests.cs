using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Format;
using Simulation.Disks;

namespace RaftNode.Tests.Raft.Wal.Format;

/// <summary>Tests that the on-disk format stays readable, and that unsupported files are rejected with a reason (scenario B20).</summary>
public sealed class SegmentFormatTests
{
    private const string First = "log-00000000000000000001";

    [Fact]
    public void The_version_1_format_is_stable()
    {
        var disk = new FaultyDisk();
        using (var log = LogWrites.Open(disk))
        {
            log.Write(
                LogWrites.Append(LogWrites.Entry(1, 1, "hello")),
                new LogWrite { Number =
                    2, TruncateFrom = 1, Entries = [new LogEntry(new LogPosition(2, 1), EntryKind.TermStart, default)] });
        }

        AssertBytes(
            """
            524146544C4F470A01000000000000001032547698BADCFEEFCDAB8967452301
            0700000000000000010000000000000001000000000000000000000000000000
            000000000000000000000000000000000000000000000000000000009ACAF510
            """,
            disk.Read(First).AsSpan(0, SegmentHeader.Length));
        AssertBytes(
            """
            8DD3550C1000000002000000000000000100000000000000032D42415443480A
            01000000000000006800000000000000452673ED050000000100000000000000
            0100000000000000010100000000000068656C6C6F0000008D5A352700000000
            0000000000000000010000000000000002000000000000009977045D00000000
            020000000000000001000000000000000102000000000000
            """,
            disk.Read(First).AsSpan(SegmentHeader.Length));
        AssertBytes(
            """
            5445524D01000000070000000000000002000000000000000100000000000000
            0200000000000000010000000000000000000000000000000000000000000000
            00000000000000000000000000000000000000000000000000000000BF7B3E7E
            """,
            disk.Read("term").AsSpan(3 * 4096, 96));
        Assert.Equal(
            """
            raftnode-log 1
            cluster 0123456789abcdeffedcba9876543210
            member 7
            checksum b27dc644

            """,
            System.Text.Encoding.ASCII.GetString(disk.Read("identity")));
    }

    [Fact]
    public void Entry_kinds_keep_their_on_disk_values() =>
        Assert.Equal([(EntryKind)1, (EntryKind)2, (EntryKind)3], new[] { EntryKind.Data, EntryKind.TermStart, EntryKind.Members });

    [Fact]
    public void A_segment_with_a_newer_version_is_rejected_and_not_treated_as_corrupt()
    {
        var disk = CreateDisk();
        var bytes = disk.Read(First);
        Assert.True(SegmentHeader.TryRead(bytes, out var header));
        (header with { Version = 2 }).Write(bytes);
        disk.Overwrite(First, bytes);

        var error = Assert.Throws<LogException>(() => LogWrites.Open(disk));

        Assert.Equal(
            $"The file {First} uses log format version 2, but this server supports only version 1. "
            + "Run the server version that wrote the file.",
            error.Message);
    }

    [Fact]
    public void An_identity_file_with_a_newer_version_is_rejected()
    {
        var disk = CreateDisk();
        var text = $"raftnode-log 2\ncluster {LogWrites.Identity.ClusterId:x32}\nmember 7\n";
        disk.Overwrite(
            "identity",
            System.Text.Encoding.ASCII.GetBytes($"{text}checksum {Crc32C.Append(0, System.Text.Encoding.ASCII.GetBytes(text)):x8}\n"));

        Assert.Contains("version 2", Assert.Throws<LogException>(() => LogWrites.Open(disk)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_segment_of_another_node_is_rejected()
    {
        var disk = CreateDisk();
        var other = new FaultyDisk();
        using (var log = LogWrites.Open(other, identity: LogWrites.Identity with { MemberId = 8 }))
        {
            log.Write(LogWrites.Append(LogWrites.Entry(1, 1)));
        }

        disk.Overwrite(First, other.Read(First));

        var error = Assert.Throws<LogException>(() => LogWrites.Open(disk));
        Assert.StartsWith($"The file {First} belongs to node 8 of cluster 0123", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_renamed_segment_is_treated_as_corrupt()
    {
        var disk = CreateDisk();
        disk.Rename(First, "log-00000000000000000002");

        using var log = LogWrites.Open(disk);

        Assert.NotNull(log.Damage);
        Assert.Empty(log.State.Entries);
        Assert.Equal(new LogPosition(1, 1), log.State.HardState.RepairTarget);
    }

    private static void AssertBytes(string expected, ReadOnlySpan<byte> bytes) =>
        Assert.Equal(expected.Replace("\n", "", StringComparison.Ordinal), Convert.ToHexString(bytes));

    private static FaultyDisk CreateDisk()
    {
        var disk = new FaultyDisk();
        using var log = LogWrites.Open(disk);
        log.Write(LogWrites.Append(LogWrites.Entry(1, 1, "hello")));
        return disk;
    }
}
