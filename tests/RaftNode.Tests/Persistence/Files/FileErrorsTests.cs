using RaftNode.Persistence.Files;

namespace RaftNode.Tests.Persistence.Files;

public sealed class FileErrorsTests
{
    /// <summary>The path of a device on which every write and fsync fails.</summary>
    private const string Full = "/dev/full";

    [Fact]
    public void A_failed_append_reports_the_OS_error_message_without_the_path()
    {
        using var file = new AppendFile(Full);

        Assert.Equal("No space left on device", Assert.Throws<IOException>(() => file.Append("x"u8)).Message);
        Assert.Equal(0, file.Length);
    }

    [Fact]
    public void A_failed_sync_is_reported_by_the_portable_call_too()
    {
        using var file = DataFiles.OpenAppend(Full);

        Assert.Throws<IOException>(() => FileSync.FlushData(file));
        Assert.Throws<IOException>(() => FileSync.Flush(file));
    }

    [Theory]
    [InlineData(0x80070027, true)]
    [InlineData(0x80070070, true)]
    [InlineData(0x8007050F, true)]
    [InlineData(0x8007001C, false)]
    [InlineData(0x8007045D, false)]
    public void Windows_disk_full_and_quota_errors_are_distinguished_from_other_errors(uint result, bool isFull) =>
        Assert.Equal(isFull, FileErrors.IsFull(new IOException("", unchecked((int)result))));
}
