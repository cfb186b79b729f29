using Microsoft.Extensions.Logging;
using RedisLib.Connections;
using RedisTopologies.Shared;

namespace RedisLib.NearCaching;

/// <summary>
/// Implements the near cache of a topology connection. It has one shared table of entries and one invalidation source per master.
/// </summary>
internal sealed partial class NearCache : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<NodeConnection, CacheSource> _sources = [];
    private readonly StripedCounter _hits = new();
    private readonly StripedCounter _misses = new();
    private readonly LeaseClock _clock;
    private readonly Func<RedisEndpoint, NodeConnectionOptions> _nodeOptions;
    private readonly ILogger _logger;
    private string? _lastRejection;
    private bool _isDisposed;

    public NearCache(RedisOptions options, CacheProtocol protocol, Func<RedisEndpoint, NodeConnectionOptions> nodeOptions, ILogger logger)
    {
        Name = options.Name;
        Table = new CacheTable(options.NearCache!);
        Protocol = protocol;
        _clock = new LeaseClock(options.TimeProvider);
        _nodeOptions = nodeOptions;
        _logger = logger;
        NearCacheMetrics.Register(this);
    }

    public string Name { get; }

    public CacheTable Table { get; }

    public CacheProtocol Protocol { get; }

    public TimeSpan Now => _clock.Now;

    public NearCacheStatistics Statistics =>
        new(_hits.Value, _misses.Value, Table.Invalidations, Table.Evictions, Table.Count, Table.Bytes, Protocol.IsExact);

    /// <summary>Returns the cached entry for a read if it came from the key's current master, and records a hit or miss.</summary>
    public CacheEntry? Find(string key, ReadOnlySpan<string> fields, NodeConnection? master)
    {
        var entry = Table.Find(key, fields, Now) is { } found && found.Lease.Server == master ? found : null;
        (entry is null ? _misses : _hits).Increment();
        return entry;
    }

    /// <summary>
    /// Returns the cache source for a master, opening one if necessary. Returns null if there is no source and one can't be opened yet.
    /// </summary>
    public CacheSource? GetSource(NodeConnection master)
    {
        lock (_lock)
        {
            if ((!_sources.TryGetValue(master, out var source) || source.MayBeReplaced) && master.IsConnected && !_isDisposed)
            {
                _sources[master] = source = new CacheSource(this, master, _nodeOptions(master.Endpoint));
            }

            return source;
        }
    }

    /// <summary>
    /// Opens sources for the current masters so that the first reads can be cached, and stops the sources of former masters.
    /// </summary>
    public void UpdateMasters(IReadOnlyList<NodeConnection> masters)
    {
        lock (_lock)
        {
            foreach (var (former, source) in _sources.Where(pair => !masters.Contains(pair.Key)).ToList())
            {
                source.Stop();
                if (source.Closed.IsCompleted)
                {
                    _sources.Remove(former);
                }
            }

            foreach (var master in masters)
            {
                _ = GetSource(master);
            }
        }
    }

    /// <summary>Logs that a server rejected near caching, unless the reason is the same as the last one logged.</summary>
    public void LogRejection(RedisEndpoint node, string reason)
    {
        if (Interlocked.Exchange(ref _lastRejection, reason) != reason)
        {
            Refused(_logger, Name, node, reason);
        }
    }

    /// <summary>Logs that a server rejected HPTTL, unless the reason is the same as the last one logged.</summary>
    public void LogHashRejection(RedisEndpoint node, string reason)
    {
        if (Interlocked.Exchange(ref _lastRejection, reason) != reason)
        {
            HashesRefused(_logger, Name, node, reason);
        }
    }

    public async ValueTask DisposeAsync()
    {
        Task closed;
        lock (_lock)
        {
            _isDisposed = true;
            closed = Task.WhenAll(_sources.Values.Select(source => source.DisposeAsync().AsTask()));
        }

        NearCacheMetrics.Unregister(this);
        await closed.ConfigureAwait(false);
    }

    [LoggerMessage(
        5001,
        LogLevel.Warning,
        "{Topology}: reads are not cached because {Node} rejected the near cache commands: {Reason}. "
        + "Upgrade the server, grant the user the required permission, or set Redis:NearCache to off")]
    private static partial void Refused(ILogger logger, string topology, RedisEndpoint node, string reason);

    [LoggerMessage(
        5002,
        LogLevel.Warning,
        "{Topology}: hashes are not cached because {Node} rejected HPTTL: {Reason}. Grant the user the +hpttl permission")]
    private static partial void HashesRefused(ILogger logger, string topology, RedisEndpoint node, string reason);
}
