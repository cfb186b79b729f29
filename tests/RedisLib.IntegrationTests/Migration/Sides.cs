using RedisLib.Administration.Migration;
using RedisLib.Connections;
using RedisLib.IntegrationTests.Modes;
using TestServers;

namespace RedisLib.IntegrationTests.Migration;

/// <summary>Helper methods for starting and querying the source and target servers of a migration.</summary>
internal static class Sides
{
    /// <summary>
    /// Configuration lines that start a full resynchronization without delay and keep replication pings from advancing the offset during a
    /// test.
    /// </summary>
    public static readonly string[] FastSyncConfig = ["repl-diskless-sync no", "repl-ping-replica-period 3600"];

    public static Task<RedisProcess> StartAsync(params string[] lines) => RedisProcess.StartAsync([.. FastSyncConfig, .. lines]);

    public static RedisOptions Options(this RedisProcess server) =>
        new RedisOptions { Mode = RedisMode.MasterReplica, Endpoints = [server.Endpoint], Password = server.Password }.WithLongTimeouts();

    /// <summary>Creates migration options with a maximum write pause that is long enough for a busy machine.</summary>
    public static MigrationOptions To(this RedisOptions source, RedisOptions target) =>
        new() { Source = source, Target = target, MaxPause = TimeSpan.FromSeconds(10) };

    /// <summary>Sends a command and returns the reply as text, or the error code of an error reply.</summary>
    public static async Task<string> SendAsync(this RedisProcess server, string command, params RedisArgument[] arguments)
    {
        await using var node = new NodeConnection(new() { Endpoint = server.Endpoint, Password = server.Password });
        await node.WaitUntilConnectedAsync();
        var reply = await node.SendAsync(RedisCommand.Create(command, arguments));
        return reply.IsError ? reply.ErrorCode : reply.AsString();
    }

    public static async Task AssertRejectedAsync(string expected, Task step) =>
        Assert.Contains(expected, (await Assert.ThrowsAsync<RedisAdministrationException>(() => step)).Message, StringComparison.Ordinal);
}
