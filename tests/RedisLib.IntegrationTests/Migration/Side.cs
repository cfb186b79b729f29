using RaftNode.Tests;
using RedisLib.Connections;
using RedisLib.IntegrationTests.Modes;
using TestServers;

namespace RedisLib.IntegrationTests.Migration;

/// <summary>
/// Represents a migration source or target that a test can crash. The server is either a single-node Raft group or a redis-server that
/// persists data only on <c>SAVE</c>.
/// </summary>
internal sealed class Side(RedisProcess? redis, RaftGroupServers? group) : IAsyncDisposable
{
    public RedisEndpoint Endpoint => redis?.Endpoint ?? group!.Servers[0].Endpoint;

    public RedisOptions Options =>
        new RedisOptions { Mode = group is null ? RedisMode.MasterReplica : RedisMode.Raft, Endpoints = [Endpoint] }.WithLongTimeouts();

    public static async Task<Side> StartAsync(bool isGroup) => isGroup
        ? new Side(redis: null, await InProcess.FormGroupAsync(1, "--raft.election-timeout", "300"))
        : new Side(await Sides.StartAsync(), group: null);

    /// <summary>Kills the server and restarts it from its data files.</summary>
    public async Task CrashAsync()
    {
        await (redis?.RestartAsync() ?? group!.RestartAsync(group.Servers[0]));
        await (group?.LeaderAsync() ?? Task.CompletedTask);
    }

    /// <summary>
    /// Sends a command and returns the reply as text, the error code of an error reply, or <see langword="null"/> for a null reply.
    /// </summary>
    public async Task<string?> SendAsync(string line)
    {
        var words = line.Split(' ');
        await using var node = new NodeConnection(new() { Endpoint = Endpoint, CommandTimeout = Eventually.DefaultDeadline });
        await node.WaitUntilConnectedAsync();
        var reply = await node.SendAsync(RedisCommand.Create(words[0], [.. words[1..].Select(word => (RedisArgument)word)]));
        return reply.IsError ? reply.ErrorCode : reply.IsNull ? null : reply.AsString();
    }

    public ValueTask DisposeAsync() => redis?.DisposeAsync() ?? group!.DisposeAsync();
}
