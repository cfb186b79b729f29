using RedisLib.Administration.Migration;
using RedisLib.Connections;
using RedisLib.IntegrationTests.Modes;
using TestServers;

namespace RedisLib.IntegrationTests.Migration;

/// <summary>Starts and asks the sides of migrations.</summary>
internal static class Sides
{
    /// <summary>The copy begins at once, and no ping moves the offset behind a test's back.</summary>
    public static readonly string[] QuickCopy = ["repl-diskless-sync no", "repl-ping-replica-period 3600"];

    public static Task<RedisProcess> StartAsync(params string[] lines) => RedisProcess.StartAsync([.. QuickCopy, .. lines]);

    public static RedisOptions Options(this RedisProcess server) =>
        new RedisOptions { Mode = RedisMode.MasterReplica, Endpoints = [server.Endpoint], Password = server.Password }.Patiently();

    /// <summary>A migration whose pause is long enough for a busy machine.</summary>
    public static MigrationOptions To(this RedisOptions source, RedisOptions target) =>
        new() { Source = source, Target = target, MaxPause = TimeSpan.FromSeconds(10) };

    /// <summary>Returns the reply as text, or the code of an error.</summary>
    public static async Task<string> AskAsync(this RedisProcess server, string command, params RedisArgument[] arguments)
    {
        await using var node = new NodeConnection(new() { Endpoint = server.Endpoint, Password = server.Password });
        await node.WaitUntilConnectedAsync();
        var reply = await node.SendAsync(RedisCommand.Create(command, arguments));
        return reply.IsError ? reply.ErrorCode : reply.AsString();
    }

    public static async Task AssertRefusedAsync(string words, Task step) =>
        Assert.Contains(words, (await Assert.ThrowsAsync<RedisAdministrationException>(() => step)).Message, StringComparison.Ordinal);
}
