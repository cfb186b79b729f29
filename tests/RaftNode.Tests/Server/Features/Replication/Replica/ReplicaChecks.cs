using TestServers;

namespace RaftNode.Tests.Server.Features.Replication.Replica;

/// <summary>Provides helpers for querying masters and replicas in tests.</summary>
internal static class ReplicaChecks
{
    /// <summary>
    /// Sends a command and returns its string, integer, or error reply as text, or <see langword="null"/> for a null reply.
    /// </summary>
    public static string? GetText(this TestConnection server, string line) =>
        server.Execute(line) is { IsNull: false } text ? text.AsString() : null;

    public static void Do(this TestConnection server, params string[] lines) =>
        Assert.All(lines, line => Assert.False(server.Execute(line).IsError));

    public static string InfoField(this TestConnection server, string name) =>
        server.GetText("INFO")!.Split("\r\n").Select(line => line.Split(':', 2)).FirstOrDefault(pair => pair[0] == name)?[1] ?? "";

    public static Task WaitForInfoAsync(this TestConnection server, string name, string part) =>
        Eventually.Is(() => server.InfoField(name) is var value && value.Contains(part, StringComparison.Ordinal)
            ? true
            : throw new InvalidOperationException(server.GetText("INFO replication")));

    public static async Task WaitForSyncAsync(this TestConnection replica, TestConnection master)
    {
        await replica.WaitForInfoAsync("master_link_status", "up");
        await Eventually.Is(() => replica.InfoField("slave_repl_offset") == master.InfoField("master_repl_offset"));
        Assert.Equal(master.GetText("DEBUG DIGEST"), replica.GetText("DEBUG DIGEST"));
    }
}
