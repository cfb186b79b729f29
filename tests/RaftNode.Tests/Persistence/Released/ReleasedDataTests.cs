using System.IO.Compression;
using RaftNode.Tests.Server;
using TestServers;

namespace RaftNode.Tests.Persistence.Released;

/// <summary>Tests that data written by the first release (0.1.0) still loads completely.</summary>
/// <remarks>
/// That release wrote the archives in this directory. They contain keys of all types and changes made after the last snapshot. The expected
/// digests are its replies to DEBUG DIGEST.
/// </remarks>
public sealed class ReleasedDataTests
{
    [Theory]
    [InlineData("rdb", "7cf898513ce343ba3027cea2d20eda60b12a2140")]
    [InlineData("aof", "a90220cff81fef040a149c1daeca2f178cb4d126", "--appendonly", "yes")]
    [InlineData("raft", "fe6677352d5025c712dc7f379fd1c4e478a7a3c1", "--raft.enabled", "yes", "--raft.secret", "released")]
    public async Task Data_from_the_first_release_loads_completely(string name, string digest, params string[] settings)
    {
        using var folder = new TemporaryDirectory();
        await ZipFile.ExtractToDirectoryAsync(
            Path.Combine(AppContext.BaseDirectory, "Persistence", "Released", $"{name}.zip"), folder.Path);
        string[] ports = name == "raft" ? ["--raft.port", $"{FreePorts.Next()}"] : [];

        await using var server = await RaftNodeProcess.StartAsync(["--dir", folder.Path, .. settings, .. ports]);
        await using var client = await TextClient.ConnectAsync(server.Endpoint);

        // Retry, because a single-node Raft group must first elect itself leader again.
        await Eventually.Is(async () => await client.ExecuteAsync("DEBUG DIGEST") == $"+{digest}", expression: digest);
        Assert.Equal(":-41", await client.ExecuteAsync(name == "rdb" ? "INCR number" : "DECRBY number 0"));
    }
}
