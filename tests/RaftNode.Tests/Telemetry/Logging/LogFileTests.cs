using RaftNode.Telemetry.Logging.Writers;
using TestServers;

namespace RaftNode.Tests.Telemetry.Logging;

public sealed class LogFileTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();
    private readonly LogSettings _settings = new() { MaxFileBytes = 10, MaxOldFiles = 2 };

    private string Path => System.IO.Path.Combine(_folder.Path, "server.log");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_full_log_file_is_rotated_and_the_oldest_is_deleted()
    {
        var file = new LogFile(Path, _settings);

        foreach (var line in new[] { "first", "second", "third", "fourth", "five", "six" })
        {
            file.Write(System.Text.Encoding.ASCII.GetBytes(line + "\n"));
        }

        Assert.Equal("five\nsix\n", File.ReadAllText(Path));
        Assert.Equal("fourth\n", File.ReadAllText(Path + ".1"));
        Assert.Equal("third\n", File.ReadAllText(Path + ".2"));
        Assert.False(File.Exists(Path + ".3"));
    }

    [Fact]
    public void A_log_file_that_was_moved_is_recreated()
    {
        var file = new LogFile(Path, _settings);
        file.Write("first\n"u8);

        File.Move(Path, Path + ".moved");
        file.Write("second\n"u8);

        Assert.Equal("first\n", File.ReadAllText(Path + ".moved"));
        Assert.Equal("second\n", File.ReadAllText(Path));
    }

    [Fact]
    public void Rotation_discards_the_log_if_no_old_files_are_kept()
    {
        _settings.MaxOldFiles = 0;
        var file = new LogFile(Path, _settings);

        file.Write("the first\n"u8);
        file.Write("second\n"u8);

        Assert.Equal("second\n", File.ReadAllText(Path));
        Assert.Single(Directory.GetFiles(_folder.Path));
    }

    [Fact]
    public void A_maximum_size_of_zero_disables_rotation()
    {
        _settings.MaxFileBytes = 0;
        var file = new LogFile(Path, _settings);

        file.Write("the first\n"u8);
        file.Write("second\n"u8);

        Assert.Equal("the first\nsecond\n", File.ReadAllText(Path));
    }

    [Fact]
    public void Check_throws_if_the_log_file_cannot_be_written()
    {
        var file = new LogFile(System.IO.Path.Combine(_folder.Path, "absent", "server.log"), _settings);

        Assert.Throws<DirectoryNotFoundException>(file.Check);
    }
}
