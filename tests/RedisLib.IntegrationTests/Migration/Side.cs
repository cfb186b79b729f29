using RaftNode.Tests;
using RedisLib.Connections;
using RedisLib.IntegrationTests.Modes;
using TestServers;

namespace RedisLib.IntegrationTests.Migration;

/// <summary>A side of a migration that can crash: a redis-server without persistence but SAVE, or a Raft group of one node.</summary>
internal sealed class Side(RedisProcess? redis, RaftGroupServers? group) : IAsyncDisposable
{
    public RedisEndpoint Endpoint => redis?.Endpoint ?? group!.Servers[0].Endpoint;

    public RedisOptions Options =>
        new RedisOptions { Mode = group is null ? RedisMode.MasterReplica : RedisMode.Raft, Endpoints = [Endpoint] }.Patiently();

    public static async Task<Side> StartAsync(bool isGroup) => isGroup
        ? new Side(redis: null, await InProcess.FormGroupAsync(1, "--raft.election-timeout", "300"))
        : new Side(await Sides.StartAsync(), group: null);

    /// <summary>Kills the server, and starts it from its files.</summary>
    public async Task CrashAsync()
    {
        await (redis?.RestartAsync() ?? group!.RestartAsync(group.Servers[0]));
        await (group?.LeaderAsync() ?? Task.CompletedTask);
    }

    /// <summary>Returns the reply as text, the code of an error, or null.</summary>
    public async Task<string?> AskAsync(string line)
    {
        var words = line.Split(' ');
        await using var node = new NodeConnection(new() { Endpoint = Endpoint, CommandTimeout = Eventually.DefaultDeadline });
        await node.WaitUntilConnectedAsync();
        var reply = await node.SendAsync(RedisCommand.Create(words[0], [.. words[1..].Select(word => (RedisArgument)word)]));
        return reply.IsError ? reply.ErrorCode : reply.IsNull ? null : reply.AsString();
    }

    public ValueTask DisposeAsync() => redis?.DisposeAsync() ?? group!.DisposeAsync();
}
