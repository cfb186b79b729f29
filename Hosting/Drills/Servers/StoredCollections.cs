using RedisLib;
using RedisLib.Resp;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Drills.Recording;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Servers;

/// <summary>Finds and clears the keys that an app might use as job queues: lists, sets, sorted sets, and streams.</summary>
internal sealed class StoredCollections(DrillServers servers, string server)
{
    /// <summary>The maximum number of collections, whose keys are all held in memory.</summary>
    private const int MaxCollections = 200_000;

    /// <summary>The number of keys that one script examines or empties.</summary>
    private const int BatchSize = 1000;

    /// <summary>The list in which ASP.NET Core Data Protection stores its keys.</summary>
    private const string KeyRing = "DataProtection-Keys";

    /// <summary>Returns the next cursor of a database, and then the key, type, and length of each collection that has items.</summary>
    private const string ScanScript = """
        redis.call('SELECT', ARGV[1])
        local commands = { list = 'LLEN', set = 'SCARD', zset = 'ZCARD', stream = 'XLEN' }
        local page = redis.call('SCAN', ARGV[2], 'COUNT', ARGV[3])
        local found = { page[1] }
        for _, key in ipairs(page[2]) do
          local kind = redis.call('TYPE', key).ok
          local length = commands[kind] and redis.call(commands[kind], key) or 0
          if length > 0 then found[#found + 1] = { key, kind, length } end
        end
        return found
        """;

    /// <summary>Empties collections. A stream is trimmed instead of deleted, so that it keeps its consumer groups.</summary>
    private const string EmptyScript = """
        redis.call('SELECT', ARGV[1])
        for _, key in ipairs(KEYS) do
          if redis.call('TYPE', key).ok == 'stream' then redis.call('XTRIM', key, 'MAXLEN', 0) else redis.call('UNLINK', key) end
        end
        """;

    /// <summary>Returns the collections that have items, grouped by key pattern. Those of ASP.NET Core itself are omitted.</summary>
    /// <exception cref="DistributedApplicationException">There are too many collections.</exception>
    public async Task<List<Group>> FindAsync(CancellationToken cancellationToken)
    {
        List<Collection> all = [];
        var info = await servers.GetInfoAsync(server, cancellationToken).ConfigureAwait(false);
        foreach (var (database, _) in info.GetDatabaseCounts("keys"))
        {
            for (string? cursor = null; cursor != "0";)
            {
                var scan = RedisCommand.Create("EVAL", ScanScript, 0, database, cursor ?? "0", BatchSize);
                var page = (await servers.ExecuteAsync(server, scan, cancellationToken).ConfigureAwait(false)).AsArray();
                all.AddRange(page.Skip(1).Select(item => Parse(database, item)));
                cursor = all.Count <= MaxCollections ? page[0].AsString() : throw new DistributedApplicationException(
                    $"The data has more than {MaxCollections} lists, sets, and streams, which is too many to search for queues. "
                    + "Drill less data, or pass --yes to let any queued job run again.");
            }
        }

        // The first pass finds the positions in which the words vary.
        var patterns = new KeyPatterns();
        all.ForEach(one => patterns.Get(one.Key));
        return
        [
            .. all.GroupBy(one => patterns.Get(one.Key, hidesFirstWords: true), (pattern, same) => new Group(pattern, [.. same]))
                .Where(group => !group.Pattern.StartsWith(Signal.OutputCache, StringComparison.Ordinal) && group.Pattern != KeyRing)
                .OrderBy(group => group.Pattern, StringComparer.Ordinal),
        ];
    }

    public async Task EmptyAsync(Group group, CancellationToken cancellationToken)
    {
        foreach (var batch in group.Items.GroupBy(one => one.Database).SelectMany(same => same.Chunk(BatchSize)))
        {
            var command = RedisCommand.Create("EVAL", [EmptyScript, batch.Length, .. batch.Select(one => one.Key), batch[0].Database]);
            await servers.ExecuteAsync(server, command, cancellationToken).ConfigureAwait(false);
        }
    }

    private static Collection Parse(string database, RespValue item) =>
        new(database, item.AsArray()[0].AsBytes(), item.AsArray()[1].AsString(), item.AsArray()[2].AsInt64());

    internal sealed record Collection(string Database, byte[] Key, string Type, long Length);

    /// <summary>Holds the collections whose keys match one pattern.</summary>
    internal sealed record Group(string Pattern, Collection[] Items)
    {
        public string Type => Items[0].Type == "zset" ? "sorted set" : Items[0].Type;

        public long Length => Items.Sum(one => one.Length);
    }
}
