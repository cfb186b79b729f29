using RaftNode.Persistence.Files;
using TestServers;

namespace RaftNode.Tests.Persistence.Files;

public sealed class DirectorySyncTests
{
    [Fact]
    public void Fsync_succeeds_for_an_existing_directory_and_fails_for_a_missing_one()
    {
        using var folder = new TemporaryDirectory();

        DirectorySync.Flush(folder.Path);

        var error = Assert.Throws<IOException>(() => DirectorySync.Flush(Path.Combine(folder.Path, "missing")));
        Assert.EndsWith("No such file or directory", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_system_without_directory_fsync_is_tolerated()
    {
        // On procfs, fsync fails with EINVAL.
        DirectorySync.Flush("/proc/self");
    }
}
