using RedisLib;
using RedisTopologies.Testing;

namespace Testing.Tests.Checks;

/// <summary>Stores IDs in a Redis list with a unique key, through a client of its own.</summary>
internal sealed class IdList(RedisOptions options, string? key = null) : IAsyncDisposable
{
    private static readonly TimeSpan LongTimeout = TimeSpan.FromSeconds(20);

    public IRedisConnection Client { get; } = RedisConnection.Create(options);

    public string Key { get; } = key ?? $"ids:{Guid.NewGuid():N}";

    /// <summary>Creates a list whose commands don't time out when a busy machine stalls, so that only a fault can fail them.</summary>
    public static IdList WithLongTimeouts(TestTopology topology, Func<RedisOptions, RedisOptions>? configure = null)
    {
        var options = configure?.Invoke(topology.Options) ?? topology.Options;
        return new(options with { ConnectTimeout = LongTimeout, CommandTimeout = LongTimeout, OperationTimeout = 2 * LongTimeout });
    }

    public async Task AddAsync(int id) => await Client.ExecuteAsync(RedisCommand.Create("RPUSH", Key, id));

    public async Task<int[]?> ReadAsync() =>
        [.. (await Client.ExecuteAsync(RedisCommand.Create("LRANGE", Key, 0, -1))).AsArray().Select(id => int.Parse(id.AsString()))];

    public ValueTask DisposeAsync() => Client.DisposeAsync();
}
