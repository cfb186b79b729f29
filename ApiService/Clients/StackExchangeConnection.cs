using RedisLib;
using RedisLib.Administration;
using RedisLib.Resp;
using StackExchange.Redis;

namespace ApiService.Clients;

/// <summary>A connection to a Redis topology that uses StackExchange.Redis.</summary>
/// <param name="options">The connection options.</param>
/// <param name="calls">The executor that sends commands to the nodes.</param>
/// <param name="observer">A RedisLib connection used to describe the topology, which StackExchange.Redis can't do.</param>
internal class StackExchangeConnection(RedisOptions options, StackExchangeExecutor calls, IRedisConnection observer) : IRedisConnection
{
    public string Name => options.Name;

    public RedisMode Mode => options.Mode;

    public RedisEndpoint? MasterEndpoint => GetRoles(key: null).Master;

    public RedisEndpoint? ReplicaEndpoint => GetRoles(key: null).Replica;

    protected StackExchangeExecutor Calls => calls;

    private CommandFlags ReadFlags => options.ReadFrom switch
    {
        ReadPreference.Replica => CommandFlags.PreferReplica,
        ReadPreference.Master => CommandFlags.DemandMaster,
        _ => CommandFlags.PreferMaster,
    };

    public ValueTask<ReadResult> ReadAsync(string key, CancellationToken cancellationToken = default) =>
        ReadAsync(key, ReadFlags, cancellationToken);

    public ValueTask<ReadResult> ReadRandomAsync(string key, CancellationToken cancellationToken = default)
    {
        // StackExchange.Redis selects replicas round-robin, so only the choice between the master and a replica is random.
        var useMaster = Random.Shared.Next(1 + GetRoles(key).ReplicaCount) == 0;
        return ReadAsync(key, useMaster ? CommandFlags.PreferMaster : CommandFlags.PreferReplica, cancellationToken);
    }

    public async ValueTask<WriteResult> WriteAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default)
    {
        var (_, node) = await calls.RunAsync("SET", isWrite: true, redis => redis.StringSetAsync(key, value), cancellationToken);
        return new WriteResult(node, node, GetRoles(key).Replica);
    }

    /// <summary>
    /// Executes a command on the master. Commands that block or change the connection state aren't rejected, because no API endpoint sends
    /// them.
    /// </summary>
    public async ValueTask<RespValue> ExecuteAsync(RedisLib.RedisCommand command, CancellationToken cancellationToken = default)
    {
        // Pass the first argument as a key so that the command is routed to the master that owns its hash slot.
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

    /// <summary>
    /// Returns the master, one replica, and the replica count for a key, based on the client's current view of the topology. Pass a
    /// <see langword="null"/> key if the result doesn't need to be for a specific key.
    /// </summary>
    protected virtual (RedisEndpoint? Master, RedisEndpoint? Replica, int ReplicaCount) GetRoles(string? key)
    {
        var connected = calls.Servers.Where(server => server.IsConnected)
            .ToLookup(server => server.IsReplica, server => StackExchangeExecutor.ToEndpoint(server.EndPoint));
        return (connected[false].FirstOrDefault(), connected[true].FirstOrDefault(), connected[true].Count());
    }

    /// <summary>Determines whether a node might report a key as missing even though it exists on another node.</summary>
    protected virtual bool MayBeMissingKey(string key, RedisEndpoint node) => false;

    private async ValueTask<ReadResult> ReadAsync(string key, CommandFlags from, CancellationToken cancellationToken)
    {
        var (value, node) = await calls.RunAsync("GET", isWrite: false, redis => redis.StringGetAsync(key, from), cancellationToken);
        if (value.IsNull && MayBeMissingKey(key, node))
        {
            (value, node) = await calls.RunAsync(
                "GET", isWrite: false, redis => redis.StringGetAsync(key, CommandFlags.PreferMaster), cancellationToken);
        }

        var (master, replica, _) = GetRoles(key);
        return new ReadResult(value, node, master, replica);
    }
}
