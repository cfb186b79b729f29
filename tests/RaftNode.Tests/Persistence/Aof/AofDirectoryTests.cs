using Microsoft.Extensions.Logging.Abstractions;
using RaftNode.Persistence.Aof;
using RaftNode.Persistence.Files;
using TestServers;

namespace RaftNode.Tests.Persistence.Aof;

/// <summary>Tests the AOF directory when the manifest can't be replaced or the directory fsync fails.</summary>
public sealed class AofDirectoryTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly AofSettings _settings = new();
    private bool _isDiskBad;

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_renamed_manifest_takes_effect_even_if_the_directory_fsync_fails()
    {
        var folder = Open();
        using (folder.AddIncrement())
        {
            Assert.Null(folder.Error);
        }

        _isDiskBad = true;
        using (var file = folder.AddIncrement())
        {
            file.Append("*1\r\n$4\r\nPING\r\n"u8);
        }

        Assert.Equal("Input/output error", folder.Error);
        Assert.Equal(2, folder.Manifest.Increments.Count);

        // Reopening the directory must show the complete AOF.
        var read = Open();
        Assert.Equal(folder.Manifest.Increments, read.Manifest.Increments);
        Assert.Equal(14, new FileInfo(read.GetPath(read.Manifest.Increments[1])).Length);
    }

    [Fact]
    public void A_successful_manifest_write_clears_an_earlier_fsync_error()
    {
        var folder = Open();
        folder.AddIncrement().Dispose();
        _isDiskBad = true;
        folder.AddIncrement().Dispose();
        _isDiskBad = false;

        folder.Replace(folder.Manifest);

        Assert.Null(folder.Error);
    }

    [Fact]
    public void A_failed_manifest_rename_leaves_the_AOF_unchanged()
    {
        var folder = Open();
        folder.AddIncrement().Dispose();
        var before = folder.Manifest;
        var path = Path.Combine(_directory.Path, "appendonlydir", "appendonly.aof.manifest");
        File.Move(path, path + ".aside");
        Directory.CreateDirectory(Path.Combine(path, "in the way"));

        Assert.ThrowsAny<IOException>(folder.AddIncrement);

        Assert.Same(before, folder.Manifest);
        Assert.Null(folder.Error);
        Assert.False(File.Exists(folder.GetPath(AofFile.Increment("appendonly.aof", 2))));
    }

    private AofDirectory Open()
    {
        var folder = new AofDirectory(_directory.Path, _settings, NullLogger.Instance, SyncDirectory);
        folder.Open(migrate: false);
        return folder;
    }

    private void SyncDirectory(string folder)
    {
        if (_isDiskBad)
        {
            throw new IOException("Input/output error");
        }

        DirectorySync.Flush(folder);
    }
}
