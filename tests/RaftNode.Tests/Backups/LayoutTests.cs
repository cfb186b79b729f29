using RaftNode.Backups.Layout;
using RaftNode.Backups.Stores;
using RaftNode.Raft.Core.Log;
using RaftNode.Server;
using RaftNode.Server.Configuration;

namespace RaftNode.Tests.Backups;

public sealed class LayoutTests
{
    private static readonly BackupChunk Early = new(new BackupSnapshot(Index: 5, Time: 100, Term: 2, ChunkCount: 1), Number: 1);
    private static readonly BackupChunk Late = new(new BackupSnapshot(Index: 25, Time: 300, Term: 3, ChunkCount: 1), Number: 1);

    /// <summary>Log ranges that overlap, as if two leaders had both backed up entries 11 to 15.</summary>
    private static readonly LogRange[] Logs = [new(1, 10, 100), new(11, 20, 200), new(11, 15, 150), new(16, 30, 300), new(31, 40, 400)];

    [Fact]
    public async Task The_names_and_bytes_of_version_1_never_change()
    {
        var (range, entry) = (new LogRange(7, 7, 99), new LogEntry(new LogPosition(2, 7), EntryKind.Data, "hi"u8.ToArray()));
        var bytes = Convert.FromHexString("02000000000000000102000000686985d9e958");

        Assert.Equal(range, BackupObject.Parse("g/v1/log-0000000000000000007-0000000000000000007-99"));
        Assert.Equal(Early, BackupObject.Parse("g/v1/snapshot-0000000000000000005-100-2-1-1"));
        Assert.Equal(bytes, ObjectCodec.Seal(range.GetName("g"), ObjectCodec.Encode([entry], new MemoryStream())).ToArray());
        Assert.Equal([entry], ObjectCodec.Decode(range, await OpenAsync(range.GetName("g"), bytes)));
        Assert.Null(await OpenAsync(range.GetName("other"), bytes));
    }

    [Fact]
    public async Task The_checksum_is_found_wherever_a_read_ends_and_truncation_is_detected()
    {
        foreach (var length in Enumerable.Range(1, 6).Concat(Enumerable.Range(65_528, 12)))
        {
            var content = new byte[length];
            new Random(length).NextBytes(content);
            using var buffer = new MemoryStream();
            await buffer.WriteAsync(content);
            var bytes = ObjectCodec.Seal("name", buffer).ToArray();

            Assert.Equal(content, await OpenAsync("name", bytes));
            Assert.Null(await OpenAsync("name", bytes[..^1]));
        }

        Assert.Null(await OpenAsync("name", []));
    }

    [Fact]
    public void Damaged_objects_count_as_missing_until_they_expire()
    {
        var catalog = new BackupCatalog([Early, Late, .. Logs]);

        catalog.MarkDamaged([Late]);
        Assert.Empty(catalog.GetExpired(999));

        catalog.Add(Late);
        catalog.MarkDamaged([Early, Logs[1], Logs[2]]);
        Assert.Equal([(11L, 15L)], catalog.Holes);
        Assert.Equal(new HashSet<BackupObject>([Early, .. Logs[..3]]), [.. catalog.GetExpired(999)]);
    }

    [Fact]
    public void Overlapping_objects_form_one_restore_window()
    {
        var catalog = new BackupCatalog([Early, Late, .. Logs]);

        Assert.Equal([new BackupWindow(100, 399)], catalog.Windows);
        Assert.Equal([10, 20, 30, 40], catalog.GetLogsAfter(5).Select(range => range.Last));
        Assert.Equal(
            [0, 1, 1, 2, 2, 0], new long[] { 99, 100, 299, 300, 399, 400 }.Select(timestamp => catalog.FindBases(timestamp).Count));
    }

    [Fact]
    public void Retention_keeps_the_last_complete_snapshot_before_its_time_and_the_log_after_it()
    {
        var partial = Late with { Snapshot = Late.Snapshot with { ChunkCount = 2 } };

        Assert.Empty(new BackupCatalog([Early, Late, .. Logs]).GetExpired(299));
        Assert.Empty(new BackupCatalog([Early, partial, .. Logs]).GetExpired(999));
        Assert.Equal([Early, .. Logs[..3]], new BackupCatalog([Early, Late, .. Logs]).GetExpired(999));
    }

    [Theory]
    [InlineData(450, 200)]
    [InlineData(1_000_000, 250)]
    public void A_clock_jump_ages_a_backup_by_at_most_one_step(long end, long oldest) =>
        Assert.Equal(oldest, new BackupCatalog([.. Logs, new LogRange(41, 41, end)]).TimeBeforeEnd(duration: 250, maxStep: 100));

    [Theory]
    [InlineData("2026-12-21T10:00:00Z")]
    [InlineData("2026-12-21t10:00z")]
    [InlineData("2026-12-21 11:00:00 +0100")]
    [InlineData("2026-12-21 10:00:00 UTC")]
    [InlineData("2026-12-21 10:00:00+00")]
    [InlineData("2026-12-21T05:00:00,000123456-05:00\r")]
    public void Timestamps_are_parsed_in_the_formats_that_common_tools_print(string text) =>
        Assert.Equal("2026-12-21T10:00:00.000Z", IsoTimestamp.Format(IsoTimestamp.Parse(text)!.Value));

    [Theory]
    [InlineData("raft.backup", "s3://key:hunter2@bucket")]
    [InlineData("raft.backup", "https://127.0.0.1/container?sig=hunter2")]
    [InlineData("raft.backup", "relative/hunter2")]
    [InlineData("raft.backup-retention", "7")]
    [InlineData("raft.backup-retention", "0d")]
    public void An_invalid_setting_is_rejected_without_revealing_its_value(string name, string value)
    {
        var error = Assert.Throws<ConfigurationException>(() => ServerSetup.Read(CommandLine.Read([$"--{name}", value])));

        Assert.Contains($"{name}: argument must be", error.Message);
        Assert.DoesNotContain("hunter2", error.Message);
    }

    [Theory]
    [InlineData(StoreVariables.SecretKey, "hunter2==\r\n")]
    [InlineData(StoreVariables.ConnectionString, "AccountName=a;AccountKey=hunter2==;")]
    [InlineData(StoreVariables.ConnectionString, "SharedAccessSignature=sv=1&sig=hunter2==")]
    [InlineData(StoreVariables.SasToken, "?sv=1&sig=hunter2%3D%3D")]
    [InlineData("AZURE_CLIENT_SECRET", "hunter2==")]
    public void An_error_names_its_inner_causes_without_credentials(string variable, string value)
    {
        var cause = new IOException("hunter2== and eyJhbGc.eyJzdWI.c2ln failed\nat http://user:password@proxy.\nHeaders:\nDate: today");
        var error = new AggregateException(new IOException("No connection, see inner exception.", cause));

        Assert.Equal(
            "No connection: (redacted) and (redacted) failed at http://(redacted)@proxy",
            StoreErrors.Describe(error, new StoreVariables(name => name == variable ? value : null)));
    }

    private static async Task<byte[]?> OpenAsync(string name, byte[] bytes)
    {
        using var content = new MemoryStream();
        return await ObjectCodec.OpenAsync(name, new MemoryStream(bytes), content, default) is null ? null : content.ToArray();
    }
}
