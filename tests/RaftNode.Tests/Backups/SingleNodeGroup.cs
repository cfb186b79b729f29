using RaftNode.Server;
using RaftNode.Tests.Server;
using TestServers;

namespace RaftNode.Tests.Backups;

/// <summary>A single-node Raft group that runs in the test process. Its directory may already contain a node's data.</summary>
internal sealed class SingleNodeGroup : IDisposable
{
    private readonly TestConnection _connection;

    private SingleNodeGroup(string directory, string[] settings)
    {
        string[] own = [$"dir {directory}", "raft.enabled yes", $"raft.port {FreePorts.Next()}", "raft.election-timeout 100"];
        Server = new InProcessServer(Logs.CreateLogger("member"), [.. own, "enable-debug-command yes", .. settings]);
        _connection = new TestConnection(Server.Port, TimeSpan.FromSeconds(90));
    }

    public InProcessServer Server { get; }

    public RecordedLogs Logs { get; } = new();

    public static async Task<SingleNodeGroup> StartAsync(string directory, string[] settings, string id = "")
    {
        var node = new SingleNodeGroup(directory, settings);
        node.Send($"RAFT.CLUSTER INIT {id}".Trim());
        await Eventually.Is(() => node.Info("role") == "master" && !node._connection.Execute("DEL nothing").IsError);
        return node;
    }

    public static Task<SingleNodeGroup> RestoreAsync(string directory, string backup, string? until, params string[] settings)
    {
        Restorer.Run(["--restore", backup, "--dir", directory, .. until is null ? (string[])[] : ["--until", until]], TextWriter.Null);
        return StartAsync(directory, settings);
    }

    public string Send(string line) => _connection.Execute(line).AsString();

    /// <summary>Sends commands that must succeed, and returns the last reply.</summary>
    public string Run(params string[] lines)
    {
        var replies = Array.ConvertAll(lines, _connection.Execute);
        Assert.All(replies, reply => Assert.False(reply.IsError, $"{reply}"));
        return replies[^1].AsString();
    }

    public string Info(string name) =>
        Send("INFO").Split("\r\n").Single(line => line.StartsWith($"{name}:", StringComparison.Ordinal))[(name.Length + 1)..];

    public void Dispose()
    {
        _connection.Dispose();
        Server.Dispose();
        Assert.Null(Server.Failure);
    }
}
