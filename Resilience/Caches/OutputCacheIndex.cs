using System.Collections.Concurrent;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.OutputCaching.StackExchangeRedis;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Updates the output cache's tags with confirmed writes, on the store's own connection.</summary>
/// <remarks>
/// The store keeps a sorted set of keys for each tag, and doesn't wait for replies when it tags or evicts an entry. It therefore reports
/// success on a demoted primary. In a cluster, it can also untag an entry that it failed to delete, which no later eviction finds.
/// </remarks>
internal sealed class OutputCacheIndex
{
    /// <summary>The number of entries that an eviction deletes at a time.</summary>
    private const int BatchSize = 1000;

    /// <summary>The batches that might have lost their tag without being deleted. The tag's next eviction deletes them first.</summary>
    private readonly ConcurrentDictionary<RedisValue[], string> _untagged = new();

    private readonly string? _instanceName;
    private volatile IDatabase? _database;

    public OutputCacheIndex(RedisOutputCacheOptions options, Func<IOutputCacheStore> createStore)
    {
        _instanceName = options.InstanceName;
        var connect = options.ConnectionMultiplexerFactory ?? (() => ConnectAsync(options));
        options.ConnectionMultiplexerFactory = async () =>
        {
            var connection = await connect().ConfigureAwait(false);
            _database = connection.GetDatabase();
            return connection;
        };
        Store = createStore();
    }

    public IOutputCacheStore Store { get; }

    /// <summary>Gets the store's database, or null until it has connected.</summary>
    public IDatabase? Database => _database;

    public string ValuePrefix => $"{_instanceName}__MSOCV_";

    public string TagKey(string tag) => $"{_instanceName}__MSOCT_{tag}";

    public Task<byte[]?> ReadAsync(string key) => Store.GetAsync(key, CancellationToken.None).AsTask();

    /// <summary>Tags an entry that the store is writing. The score is the expiration time, as in the store.</summary>
    public Task TagAsync(string key, string[] tags, TimeSpan validFor) => Task.WhenAll(tags.Select(async tag =>
    {
        var database = await GetDatabaseAsync().ConfigureAwait(false);
        var expiration = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() + (long)validFor.TotalMilliseconds;
        await database.SortedSetAddAsync(TagKey(tag), key, expiration).ConfigureAwait(false);
    }));

    public async Task DeleteAsync(string key) =>
        await (await GetDatabaseAsync().ConfigureAwait(false)).KeyDeleteAsync(ValueKey(key)).ConfigureAwait(false);

    /// <summary>Sends the deletions of the entries that have a tag. The inner task completes when Redis has confirmed them.</summary>
    public async Task<Task> StartEvictionAsync(string tag)
    {
        var database = await GetDatabaseAsync().ConfigureAwait(false);
        List<Task> deletions = [.. _untagged.Where(one => one.Value == tag).Select(one => RepairAsync(one.Key))];
        List<RedisValue> batch = [];
        var entries = database.SortedSetScanAsync(TagKey(tag), pageSize: BatchSize);
        await foreach (var entry in entries.ConfigureAwait(false))
        {
            if (batch.Count == BatchSize)
            {
                deletions.Add(EvictBatchAsync());
            }

            batch.Add(entry.Element);
        }

        if (batch.Count > 0)
        {
            return Task.WhenAll([.. deletions, EvictBatchAsync()]);
        }

        // The tag has no entries. A no-op write verifies that the server is still the primary, because a replica could be out of date.
        // The store tries too, in case a later version of it names its keys differently.
        deletions.Add(UntagAsync([RedisValue.EmptyString]));
        return Task.WhenAll([.. deletions, Store.EvictByTagAsync(tag, CancellationToken.None).AsTask()]);

        async Task UntagAsync(RedisValue[] keys) => await database.SortedSetRemoveAsync(TagKey(tag), keys).ConfigureAwait(false);

        async Task RepairAsync(RedisValue[] keys)
        {
            await DeleteAllAsync(keys).ConfigureAwait(false);
            _untagged.TryRemove(keys, out _);
        }

        // An entry keeps its tag until it's gone. The second deletion removes an entry that was stored again just before it was untagged.
        async Task EvictBatchAsync()
        {
            var keys = batch.ToArray();
            batch.Clear();
            await DeleteAllAsync(keys).ConfigureAwait(false);
            try
            {
                await UntagAsync(keys).ConfigureAwait(false);
                await DeleteAllAsync(keys).ConfigureAwait(false);
            }
            catch
            {
                _untagged[keys] = tag;
                throw;
            }
        }

        Task DeleteAllAsync(RedisValue[] keys) => Task.WhenAll(keys.Select(key => database.KeyDeleteAsync(ValueKey(key!))));
    }

    /// <summary>Connects as the store does when it has no connection factory.</summary>
    private static async Task<IConnectionMultiplexer> ConnectAsync(RedisOutputCacheOptions options)
    {
        var configuration = options.ConfigurationOptions ?? ConfigurationOptions.Parse(options.Configuration!);
        configuration.AbortOnConnectFail = false;
        return await ConnectionMultiplexer.ConnectAsync(configuration).ConfigureAwait(false);
    }

    private async ValueTask<IDatabase> GetDatabaseAsync()
    {
        if (_database is null)
        {
            // Any call makes the store connect.
            await ReadAsync("redis-resilience-probe").ConfigureAwait(false);
        }

        return _database!;
    }

    private RedisKey ValueKey(string key) => ValuePrefix + key;
}
