using RedisLib;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Drills.Recording;

namespace RedisTopologies.Hosting.Drills.Servers;

/// <summary>Samples the keys that have no expiration, and later finds the patterns that are gone.</summary>
internal sealed class DurableKeys(DrillServers servers)
{
    /// <summary>The maximum number of keys that are sampled to find lost data.</summary>
    private const int MaxSampledKeys = 20_000;

    /// <summary>
    /// Returns the next cursor of a database, and then the first bytes of each key followed by its TTL. A script avoids a round trip for
    /// each key, and keeps the connection's database unchanged.
    /// </summary>
    private const string ScanScript = """
        redis.call('SELECT', ARGV[1])
        local page = redis.call('SCAN', ARGV[2], 'COUNT', 1000)
        local found = { page[1] }
        for _, key in ipairs(page[2]) do
          found[#found + 1] = string.sub(key, 1, 200)
          found[#found + 1] = redis.call('PTTL', key)
        end
        return found
        """;

    private readonly KeyPatterns _patterns = new();
    private HashSet<string> _before = [];

    public static async Task<DurableKeys> SampleAsync(DrillServers servers, CancellationToken cancellationToken)
    {
        var keys = new DurableKeys(servers);
        (keys._before, _) = await keys.ScanAsync(includesVolatile: false, cancellationToken).ConfigureAwait(false);
        return keys;
    }

    /// <summary>Returns the patterns that no key matches anymore. If there are too many keys to tell, it returns none.</summary>
    public async Task<IEnumerable<string>> FindLostAsync(CancellationToken cancellationToken) =>
        await ScanAsync(includesVolatile: true, cancellationToken).ConfigureAwait(false) is (var left, true) ? _before.Except(left) : [];

    /// <summary>Returns the patterns of a sample of the keys, and whether the sample includes all keys.</summary>
    private async Task<(HashSet<string> Patterns, bool IsComplete)> ScanAsync(bool includesVolatile, CancellationToken cancellationToken)
    {
        List<(byte[] Key, bool IsVolatile)> keys = [];
        var info = await servers.GetInfoAsync(servers.Primaries[0], cancellationToken).ConfigureAwait(false);
        foreach (var (database, _) in info.GetDatabaseCounts("keys"))
        {
            for (string? cursor = null; cursor != "0" && keys.Count < MaxSampledKeys;)
            {
                var scan = RedisCommand.Create("EVAL", ScanScript, 0, database, cursor ?? "0");
                var page = (await servers.ExecuteAsync(servers.Primaries[0], scan, cancellationToken).ConfigureAwait(false)).AsArray();
                keys.AddRange(page.Skip(1).Chunk(2).Select(pair => (pair[0].AsBytes(), pair[1].AsInt64() != -1)));
                cursor = page[0].AsString();
            }
        }

        // The first pass finds the positions in which the words vary.
        byte[][] selected = [.. keys.Where(key => includesVolatile || !key.IsVolatile).Select(key => key.Key)];
        Array.ForEach(selected, key => _patterns.Get(key));
        return ([.. selected.Select(key => _patterns.Get(key, hidesFirstWords: true))], keys.Count < MaxSampledKeys);
    }
}
