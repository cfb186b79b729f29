using RaftNode.Persistence.Files;
using TestServers;

namespace RaftNode.Tests.Persistence.Files;

/// <summary>
/// Tests that access-denied errors are reported as ordinary I/O errors. The tests use a directory as a file, which fails even for root.
/// </summary>
public sealed class DataFilesTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Access_denied_is_reported_as_an_IOException()
    {
        Assert.ThrowsAny<IOException>(() => DataFiles.OpenRead(_folder.Path));
        Assert.ThrowsAny<IOException>(() => DataFiles.OpenAppend(_folder.Path));
        Assert.ThrowsAny<IOException>(() => DataFiles.ReadText(_folder.Path));
        Assert.ThrowsAny<IOException>(() => DataFiles.Truncate(_folder.Path, 0));
        Assert.ThrowsAny<IOException>(() => DataFiles.Delete(_folder.Path));
    }

    [Fact]
    public void The_length_of_a_missing_file_is_null()
    {
        var path = Path.Combine(_folder.Path, "file");
        Assert.Null(DataFiles.GetLength(path));

        File.WriteAllText(path, "12345");

        Assert.Equal(5, DataFiles.GetLength(path));
    }
}
