using Microsoft.Extensions.Logging.Abstractions;
using RaftNode.Server.Features.Persistence.Snapshots;
using TestServers;

namespace RaftNode.Tests.Server.Features.Persistence.Snapshots;

/// <summary>
/// Tests which temporary files are deleted at startup. The large process IDs in the file names don't belong to any running process.
/// </summary>
public sealed class TemporaryFilesTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Stale_temporary_files_are_deleted_but_similarly_named_data_files_are_kept()
    {
        string[] data = ["temp-999999999.rdb", "temp-999999998-log", "temp-999999998-log.1.base.rdb"];
        string[] left = ["temp-999999997.rdb", "temp-999999997-2.rdb", $"temp-{Environment.ProcessId}.rdb"];
        foreach (var name in data.Concat(left))
        {
            File.WriteAllText(Path.Combine(_folder.Path, name), "data");
        }

        TemporaryFiles.Remove(_folder.Path, data[..2], NullLogger.Instance);

        Assert.Equal(
            data.Order(StringComparer.Ordinal), Directory.GetFiles(_folder.Path).Select(Path.GetFileName).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_data_file_named_like_a_temporary_file_survives_a_restart()
    {
        string[] settings = [$"dir {_folder.Path}", "dbfilename temp-999999999.rdb"];
        using (var server = new InProcessServer(settings))
        {
            using var connection = server.Connect();
            connection.Execute("SET k v");
            connection.Execute("SAVE");
        }

        using var again = new InProcessServer(settings);
        using var reader = again.Connect();
        Assert.Equal("v", reader.Execute("GET k").AsString());
    }
}
