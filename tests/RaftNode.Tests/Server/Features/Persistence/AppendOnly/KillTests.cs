using TestServers;

namespace RaftNode.Tests.Server.Features.Persistence.AppendOnly;

/// <summary>
/// Tests that a server killed at a random point under write load keeps every acknowledged write and leaves no partial files after a
/// restart.
/// </summary>
public sealed class KillTests
{
    private const int Writers = 4;

    /// <summary>The number of keys to create in advance, so that writing a snapshot takes some time.</summary>
    private const int OldKeys = 20_000;

    [Theory]
    [InlineData("always", "")]
    [InlineData("always", "BGSAVE")]
    [InlineData("always", "BGREWRITEAOF")]
    [InlineData("everysec", "")]
    [InlineData("everysec", "BGSAVE")]
    [InlineData("everysec", "BGREWRITEAOF")]
    [InlineData("no", "")]
    [InlineData("no", "BGSAVE")]
    [InlineData("no", "BGREWRITEAOF")]
    public async Task No_acknowledged_write_is_lost(string policy, string backgroundCommand)
    {
        string[] settings = ["--appendonly", "yes", "--appendfsync", policy];
        await using var server = await RaftNodeProcess.StartAsync(settings);
        Fill(server);
        var past = new List<WriteLoad>();
        var begun = 0;
        for (var round = 1; round <= KillRounds.Count; round++)
        {
            var load = new WriteLoad(server.Endpoint.Port, round, Writers);
            var saveLoop = new SaveLoop(server.Endpoint.Port, backgroundCommand);
            await load.WaitForAsync(new Random(round).Next(Writers * 10, 4000));
            await server.KillAsync();
            load.Join();
            begun += saveLoop.Join();
            await CheckSnapshotAsync(server);
            await server.RestartAsync(settings);

            using var connection = new TestConnection(server.Endpoint.Port);
            Assert.Equal(OldKeys, connection.Execute("EXISTS " + string.Join(' ', Enumerable.Range(0, OldKeys).Select(OldKey))).AsInt64());
            past.Add(load);
            past.ForEach(each => each.Check(connection));
            Assert.Empty(Directory.GetFiles(server.DataDirectory, "temp-*", SearchOption.AllDirectories));
        }

        Assert.Equal(backgroundCommand.Length > 0, begun > 0);
    }

    private static string GetSnapshotPath(RaftNodeProcess server) => Path.Combine(server.DataDirectory, "dump.rdb");

    /// <summary>Asserts that the snapshot file, if it exists, is complete and valid.</summary>
    private static async Task CheckSnapshotAsync(RaftNodeProcess server)
    {
        if (File.Exists(GetSnapshotPath(server)))
        {
            Assert.Contains("RDB looks OK", await Tool.RunAsync("redis-check-rdb", [GetSnapshotPath(server)]), StringComparison.Ordinal);
        }
    }

    private static string OldKey(int number) => $"old:{number}";

    private static void Fill(RaftNodeProcess server)
    {
        using var connection = new TestConnection(server.Endpoint.Port);
        foreach (var keys in Enumerable.Range(0, OldKeys).Chunk(1000))
        {
            connection.Execute("MSET " + string.Join(' ', keys.Select(key => $"{OldKey(key)} value-{key}")));
        }
    }

    /// <summary>Repeatedly sends BGSAVE or BGREWRITEAOF on a background thread until the server is killed.</summary>
    private sealed class SaveLoop
    {
        private readonly Thread _thread;
        private int _begun;

        public SaveLoop(int port, string command)
        {
            _thread = new Thread(() => Run(port, command)) { IsBackground = true };
            _thread.Start();
        }

        /// <summary>Waits until the connection is closed, and returns the number of saves or rewrites that were started.</summary>
        public int Join()
        {
            _thread.Join();
            return _begun;
        }

        private void Run(int port, string command)
        {
            try
            {
                using var connection = new TestConnection(port);
                while (command.Length > 0)
                {
                    _begun += connection.Execute(command).IsError ? 0 : 1;
                }
            }
            catch (Exception error) when (error is IOException or System.Net.Sockets.SocketException)
            {
                // The server was killed.
            }
        }
    }
}
