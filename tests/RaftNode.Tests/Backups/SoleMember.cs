using RaftNode.Server;
using RaftNode.Tests.Server;
using TestServers;

namespace RaftNode.Tests.Backups;

/// <summary>A single-node Raft group that runs in the test process. Its directory may already contain a node's data.</summary>
internal sealed class SoleMember : IDisposable
{
    private readonly TestConnection _connection;

    private SoleMember(string folder, string[] settings)
    {
        string[] own = [$"dir {folder}", "raft.enabled yes", $"raft.port {FreePorts.Next()}", "raft.election-timeout 100"];
        Server = new InProcessServer(Logs.CreateLogger("member"), [.. own, "enable-debug-command yes", .. settings]);
        _connection = new TestConnection(Server.Port, TimeSpan.FromSeconds(90));
    }

    public InProcessServer Server { get; }

    public RecordedLogs Logs { get; } = new();

    public static async Task<SoleMember> StartAsync(string folder, string[] settings, string id = "")
    {
        var member = new SoleMember(folder, settings);
        member.Ask($"RAFT.CLUSTER INIT {id}".Trim());
        await Eventually.Is(() => member.Info("role") == "master" && !member._connection.Ask("DEL nothing").IsError);
        return member;
    }

    public static Task<SoleMember> RestoreAsync(string folder, string backup, string? until, params string[] settings)
    {
        Restorer.Run(["--restore", backup, "--dir", folder, .. until is null ? (string[])[] : ["--until", until]], TextWriter.Null);
        return StartAsync(folder, settings);
    }

    public string Ask(string line) => _connection.Ask(line).AsString();

    /// <summary>Sends commands that must succeed, and returns the last reply.</summary>
    public string Do(params string[] lines)
    {
        var replies = Array.ConvertAll(lines, _connection.Ask);
        Assert.All(replies, reply => Assert.False(reply.IsError, $"{reply}"));
        return replies[^1].AsString();
    }

    public string Info(string name) =>
        Ask("INFO").Split("\r\n").Single(line => line.StartsWith($"{name}:", StringComparison.Ordinal))[(name.Length + 1)..];

    public void Dispose()
    {
        _connection.Dispose();
        Server.Dispose();
        Assert.Null(Server.Failure);
    }
}
