using System.IO.Compression;
using System.Text;
using RaftNode.Tests.Server;
using TestServers;

namespace RaftNode.Tests.Persistence.Released;

/// <summary>Tests that data written by earlier releases still loads completely.</summary>
/// <remarks>
/// <para>Release 0.1 wrote the archives that have no version in their name. They contain keys of all types and changes made after the last
/// snapshot. The expected digests are its replies to DEBUG DIGEST.</para>
/// <para>The others are from a single Raft node with the ACL user <c>app</c>. It ran <c>INCR counter</c> with RAFT.ONCE in session 1 before
/// its snapshot, and in session 2 after it. Release 0.7 also loaded a script at each of those points.</para>
/// </remarks>
public sealed class ReleasedDataTests
{
    [Theory]
    [InlineData("rdb", "7cf898513ce343ba3027cea2d20eda60b12a2140")]
    [InlineData("aof", "a90220cff81fef040a149c1daeca2f178cb4d126", "--appendonly", "yes")]
    [InlineData("raft", "fe6677352d5025c712dc7f379fd1c4e478a7a3c1")]
    public async Task Data_from_the_first_release_loads_completely(string name, string digest, params string[] settings)
    {
        using var folder = new TemporaryDirectory();
        await using var server = await StartAsync(folder, name, settings);
        await using var client = await TextClient.ConnectAsync(server.Endpoint);

        // Retry, because a single-node Raft group must first elect itself leader again.
        await Eventually.Is(async () => await client.ExecuteAsync("DEBUG DIGEST") == $"+{digest}", expression: digest);
        Assert.Equal(":-41", await client.ExecuteAsync(name == "rdb" ? "INCR number" : "DECRBY number 0"));
    }

    [Theory]
    [InlineData("raft-0.3")]
    [InlineData("raft-0.7")]
    public async Task Retry_sessions_and_users_of_an_earlier_release_still_apply(string name)
    {
        using var folder = new TemporaryDirectory();
        await using var server = await StartAsync(folder, name);
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        await Eventually.Is(async () => await client.ExecuteAsync("DECRBY counter 0") == ":2");

        Assert.Equal(":1", await client.ExecuteAsync("RAFT.ONCE 1 1 0 INCR counter"));
        Assert.Equal(":2", await client.ExecuteAsync("RAFT.ONCE 2 1 0 INCR counter"));
        Assert.Equal("+OK", await client.ExecuteAsync("AUTH app app"));
        Assert.Equal(":3", await client.ExecuteAsync("RAFT.ONCE 3 1 0 INCR counter"));

        // Release 0.3 didn't write this record. After a rollback, release 0.7 needs it to find the new session.
        var log = File.ReadAllText(Path.Combine(folder.Path, "raft", "log-00000000000000000001"), Encoding.Latin1);
        Assert.Equal(1, log.AsSpan().Count("RAFT.VERSION"));
    }

    [Fact]
    public async Task Scripts_that_release_0_7_stored_with_a_marker_keep_their_hash()
    {
        using var folder = new TemporaryDirectory();
        await using var server = await StartAsync(folder, "raft-0.7");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        await Eventually.Is(async () => await client.ExecuteAsync("DECRBY counter 0") == ":2");

        Assert.Equal(":1", await client.ExecuteAsync("EVALSHA 0f64f618a4a3692f434488a0a575c9c3b82a8004 0"));
        Assert.Equal(":2", await client.ExecuteAsync("EVALSHA 1fd311fd66e13bdc033cc39f5a1c55651d771566 0"));
    }

    private static async Task<RaftNodeProcess> StartAsync(TemporaryDirectory folder, string name, params string[] settings)
    {
        await ZipFile.ExtractToDirectoryAsync(
            Path.Combine(AppContext.BaseDirectory, "Persistence", "Released", $"{name}.zip"), folder.Path);
        string[] raft = name.StartsWith("raft", StringComparison.Ordinal)
            ? ["--raft.enabled", "yes", "--raft.secret", "released", "--raft.port", $"{FreePorts.Next()}"]
            : [];
        return await RaftNodeProcess.StartAsync(["--dir", folder.Path, .. settings, .. raft]);
    }
}
