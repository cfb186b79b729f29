using System.Collections.Concurrent;
using System.IO.Enumeration;
using System.Text;
using RedisLib;
using RedisTopologies.Hosting.Drills.Servers;

namespace RedisTopologies.Hosting.Drills.Caches;

/// <summary>Deletes matching keys from the drill's copy soon after an app has used them, so that its next read misses.</summary>
internal sealed class KeyDeleter(IReadOnlyList<string> patterns, DrillServers servers)
{
    /// <summary>The interval between deletions. It divides the interval of the requests, so that the misses are regular.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>The maximum number of keys that wait to be deleted. Further keys are deleted when they're used again.</summary>
    private const int MaxPending = 1000;

    private const int MaxKeyBytes = 2048;

    private const string Script = "redis.call('SELECT', ARGV[1]) return redis.call('DEL', unpack(KEYS))";

    private readonly ConcurrentQueue<(int Database, byte[] Key)> _pending = [];
    private readonly ConcurrentDictionary<string, bool> _matched = [];

    /// <summary>Gets the patterns that no key has matched.</summary>
    public IEnumerable<string> Unmatched => patterns.Except(_matched.Keys);

    /// <summary>Queues a key for deletion if it matches a pattern, or if <paramref name="isCacheEntry"/> is true.</summary>
    public void OnUsed(int database, ReadOnlySpan<byte> key, bool isCacheEntry)
    {
        if (key.Length is > 0 and <= MaxKeyBytes && _pending.Count < MaxPending && Encoding.UTF8.GetString(key) is var name
            && patterns.Where(pattern => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false)).ToList() is var all
            && (all.Count > 0 || isCacheEntry))
        {
            all.ForEach(pattern => _matched[pattern] = true);
            _pending.Enqueue((database, key.ToArray()));
        }
    }

    public async Task DeleteAsync(CancellationToken cancellationToken)
    {
        List<(int Database, byte[] Key)> keys = [];
        while (servers.IsCopy && keys.Count < MaxPending && _pending.TryDequeue(out var key))
        {
            keys.Add(key);
        }

        // Errors are ignored, because a scenario might have made the server fail. The keys are deleted after their next use.
        foreach (var database in keys.GroupBy(one => one.Database, one => one.Key))
        {
            var command = RedisCommand.Create("EVAL", [Script, database.Count(), .. database, database.Key]);
            await servers.TryExecuteAsync(servers.Primaries[0], command, cancellationToken).ConfigureAwait(false);
        }
    }
}
