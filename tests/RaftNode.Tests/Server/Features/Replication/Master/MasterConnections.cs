using System.Globalization;
using RaftNode.Tests.Commands;
using RaftNode.Tests.Server.Features.Acl;
using TestServers;

namespace RaftNode.Tests.Server.Features.Replication.Master;

internal static class MasterConnections
{
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    public static string? Field(this TestConnection server, string name) =>
        server.Text("INFO").Split("\r\n")
            .FirstOrDefault(line => line.StartsWith(name + ":", StringComparison.Ordinal))?[(name.Length + 1)..];

    public static long Number(this TestConnection server, string name) => long.Parse(server.Field(name)!, CultureInfo.InvariantCulture);

    public static Task WaitForFieldAsync(this TestConnection server, string name, string value) =>
        Eventually.Is(() => server.Field(name) == value, WaitTimeout, $"{name} is {value}");

    public static Task FollowAsync(this TestConnection replica, int port)
    {
        replica.Do($"REPLICAOF 127.0.0.1 {port}");
        return replica.WaitForFieldAsync("master_link_status", "up");
    }

    public static Task WaitForSameDataAsync(this TestConnection replica, TestConnection master) =>
        Eventually.Is(() => replica.Text("DEBUG DIGEST") == master.Text("DEBUG DIGEST"), WaitTimeout);

    /// <summary>Sends random commands. Each command is wrapped in a transaction so that it can't block.</summary>
    public static void SendRandomCommands(this TestConnection master, int seed, int count)
    {
        var requests = new Tests.Commands.RandomRequests(new Random(seed), hasNewer: false);
        IReadOnlyList<byte[]>[] One(int number) => [CommandRunner.Words("MULTI"), requests.Next(), CommandRunner.Words("EXEC")];
        master.ExecuteAll([.. Enumerable.Range(0, count).SelectMany(One)]);
    }

    public static void WriteMegabytes(this TestConnection master, int count) =>
        master.ExecuteAll(
            [.. Enumerable.Repeat<IReadOnlyList<byte[]>>(["SET"u8.ToArray(), "large"u8.ToArray(), new byte[1 << 20]], count)]);
}
