using RedisLib;
using RedisLib.Administration;
using RedisLib.Resp;
using StackExchange.Redis;

namespace ApiService.Clients;

/// <summary>A topology through StackExchange.Redis.</summary>
/// <param name="options">The options of the connection.</param>
/// <param name="calls">Makes the calls to the nodes.</param>
/// <param name="observer">Describes the topology, which StackExchange.Redis does not.</param>
internal class StackExchangeConnection(RedisOptions options, StackExchangeCalls calls, IRedisConnection observer) : IRedisConnection
{
    public string Name => options.Name;

    public RedisMode Mode => options.Mode;

    public RedisEndpoint? MasterEndpoint => RolesOf(key: null).Master;

    public RedisEndpoint? ReplicaEndpoint => RolesOf(key: null).Replica;

    protected StackExchangeCalls Calls => calls;

    public ValueTask<ReadResult> ReadAsync(string key, CancellationToken cancellationToken = default) =>
        ReadAsync(
            key, options.ReadFrom == ReadPreference.Master ? CommandFlags.PreferMaster : CommandFlags.PreferReplica, cancellationToken);

    public ValueTask<ReadResult> ReadRandomAsync(string key, CancellationToken cancellationToken = default)
    {
        // The client takes the replicas by turns: only whether it is the master's turn is left to chance.
        var isMastersTurn = Random.Shared.Next(1 + RolesOf(key).ReplicaCount) == 0;
        return ReadAsync(key, isMastersTurn ? CommandFlags.PreferMaster : CommandFlags.PreferReplica, cancellationToken);
    }

    public async ValueTask<WriteResult> WriteAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default)
    {
        var (_, node) = await calls.RunAsync("SET", isWrite: true, redis => redis.StringSetAsync(key, value), cancellationToken);
        return new WriteResult(node, node, RolesOf(key).Replica);
    }

    /// <summary>Runs a command on the master. One that blocks or changes the connection is not refused: no route sends any.</summary>
    public async ValueTask<RespValue> ExecuteAsync(RedisLib.RedisCommand command, CancellationToken cancellationToken = default)
    {
        // As a key, the first argument leads to the master of its slot.
        object[] arguments = [.. Enumerable.Range(0, command.ArgumentCount).Select(index =>
            index == 0 ? (object)(RedisKey)command.Argument(index).ToArray() : command.Argument(index).ToArray())];
        var (reply, _) =
            await calls.RunAsync(command.Name, isWrite: true, redis => redis.ExecuteAsync(command.Name, arguments), cancellationToken);
        return StackExchangeReplies.Convert(reply);
    }

    public async ValueTask<TopologyDescription> DescribeAsync(CancellationToken cancellationToken = default)
    {
        var description = await observer.DescribeAsync(cancellationToken);
        return calls.IsConnected ? description : description with
        {
            Health = TopologyHealth.Unhealthy,
            Problems = [.. description.Problems, $"StackExchange.Redis is not connected to {Name}."],
        };
    }

    public async ValueTask DisposeAsync()
    {
        await calls.DisposeAsync();
        await observer.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    /// <summary>The nodes that may serve a key, or any key, as far as the client knows.</summary>
    protected virtual (RedisEndpoint? Master, RedisEndpoint? Replica, int ReplicaCount) RolesOf(string? key)
    {
        var connected = calls.Servers.Where(server => server.IsConnected)
            .ToLookup(server => server.IsReplica, server => StackExchangeCalls.ToEndpoint(server.EndPoint));
        return (connected[false].FirstOrDefault(), connected[true].FirstOrDefault(), connected[true].Count());
    }

    /// <summary>Whether a node may say that there is no such key where another one has it.</summary>
    protected virtual bool MayLack(string key, RedisEndpoint node) => false;

    private async ValueTask<ReadResult> ReadAsync(string key, CommandFlags from, CancellationToken cancellationToken)
    {
        var (value, node) = await calls.RunAsync("GET", isWrite: false, redis => redis.StringGetAsync(key, from), cancellationToken);
        if (value.IsNull && MayLack(key, node))
        {
            (value, node) = await calls.RunAsync(
                "GET", isWrite: false, redis => redis.StringGetAsync(key, CommandFlags.PreferMaster), cancellationToken);
        }

        var (master, replica, _) = RolesOf(key);
        return new ReadResult(value, node, master, replica);
    }
}
