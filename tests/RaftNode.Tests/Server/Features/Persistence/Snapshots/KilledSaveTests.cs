using System.Globalization;
using TestServers;

namespace RaftNode.Tests.Server.Features.Persistence.Snapshots;

/// <summary>Tests that a server killed at a random point during a background save restarts from the last completed snapshot.</summary>
public sealed class KilledSaveTests
{
    /// <summary>The number of keys to create in advance, so that a save takes some time.</summary>
    private const int OldKeys = 50_000;

    /// <summary>The maximum number of replies to wait for before killing the server. This many progress polls span several saves.</summary>
    private const int MaxReplies = 2000;

    [Fact]
    public async Task The_last_completed_save_survives_a_kill()
    {
        await using var server = await RaftNodeProcess.StartAsync();
        using (var connection = new TestConnection(server.Endpoint.Port))
        {
            connection.Execute("MSET left 0 right 0");
            Assert.Equal("OK", connection.Execute($"DEBUG POPULATE {OldKeys}").ToString());
            Assert.Equal("OK", connection.Execute("SAVE").ToString());
        }

        var past = 0L;
        for (var round = 1; round <= KillRounds.Count; round++)
        {
            var load = new SaveLoad(server.Endpoint.Port, targetReplies: new Random(round).Next(1, MaxReplies));
            await load.WaitAsync();
            await server.KillAsync();
            load.Join();
            await server.RestartAsync();

            using var connection = new TestConnection(server.Endpoint.Port);
            var left = connection.Execute("GET left").AsString();
            Assert.Equal(left, connection.Execute("GET right").AsString());
            var found = long.Parse(left, CultureInfo.InvariantCulture);
            Assert.InRange(found, load.Saved ?? past, load.Sent);
            past = found;
            Assert.Equal(OldKeys + 2, connection.Execute("DBSIZE").AsInt64());
            Assert.Equal($"value:{OldKeys - 1}", connection.Execute($"GET key:{OldKeys - 1}").AsString());
            Assert.Equal(["dump.rdb"], Directory.GetFiles(server.DataDirectory).Select(Path.GetFileName));
        }
    }
}
