using RedisLib;
using RedisLib.Resp;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Recording;

/// <summary>Specifies the data structure of a queue.</summary>
internal enum QueueKind
{
    /// <summary>A list, a set, or a sorted set.</summary>
    Collection,

    /// <summary>A list to which a consumer moves the jobs that it is processing.</summary>
    ProcessingList,
    Stream,
}

/// <summary>Identifies a queue that an app consumes. Only its <paramref name="Name"/>, which is a pattern, reaches the timeline.</summary>
internal sealed record ConsumedQueue(string Name, QueueKind Kind, int Database, byte[] Key, byte[] Group)
{
    /// <summary>Gets or sets the number of commands that have used the key as this kind of queue.</summary>
    public long Uses { get; set; }
}

/// <summary>Reads the length of a queue and its unacknowledged entries, without changing them.</summary>
internal static class QueueProbe
{
    /// <summary>The maximum number of pending entries that are examined in one consumer group.</summary>
    private const int MaxPending = 1000;

    /// <summary>
    /// Returns the backlog, the number of pending entries, and their longest idle time. A script keeps the connection's database unchanged.
    /// </summary>
    private const string Script = """
        if ARGV[1] ~= '0' then redis.call('SELECT', ARGV[1]) end
        local kind = redis.call('TYPE', KEYS[1]).ok
        if kind == 'list' then return { redis.call('LLEN', KEYS[1]), 0, 0 } end
        if kind == 'set' then return { redis.call('SCARD', KEYS[1]), 0, 0 } end
        if kind == 'zset' then return { redis.call('ZCARD', KEYS[1]), 0, 0 } end
        local lag, count, idle = 0, 0, 0
        for _, group in ipairs(kind == 'stream' and redis.call('XINFO', 'GROUPS', KEYS[1]) or {}) do
          if group[2] == ARGV[2] then
            for i = 1, #group, 2 do
              if group[i] == 'lag' then lag = group[i + 1] or 0 end
            end
            for _, entry in ipairs(redis.call('XPENDING', KEYS[1], ARGV[2], '-', '+', ARGV[4])) do
              if entry[3] < tonumber(ARGV[3]) then count, idle = count + 1, math.max(idle, entry[3]) end
            end
          end
        end
        return { lag, count, idle }
        """;

    /// <summary>Returns the levels of the queues. A queue that can't be read at the moment is omitted.</summary>
    /// <param name="queues">The queues.</param>
    /// <param name="age">The seconds since the apps started. Entries that were delivered before that aren't counted.</param>
    /// <param name="query">Sends a command to the server that has its key. It returns null if the command fails.</param>
    public static async Task<QueueLevel[]> ReadAsync(
        IEnumerable<ConsumedQueue> queues, double age, Func<RedisCommand, Task<RespValue?>> query)
    {
        List<QueueLevel> levels = [];
        foreach (var queue in queues)
        {
            var command = RedisCommand.Create("EVAL", Script, 1, queue.Key, queue.Database, queue.Group, (long)(age * 1000), MaxPending);
            if ((await query(command).ConfigureAwait(false))?.AsArray() is [var length, var pending, var idle])
            {
                var measure = queue.Kind == QueueKind.ProcessingList ? QueueMeasure.InProgress : QueueMeasure.Backlog;
                levels.Add(new(queue.Name, measure, length.AsInt64()));
                levels.AddRange(queue.Kind != QueueKind.Stream ? [] :
                [
                    new QueueLevel(queue.Name, QueueMeasure.Pending, pending.AsInt64()),
                    new QueueLevel(queue.Name, QueueMeasure.PendingAge, idle.AsInt64() / 1000),
                ]);
            }
        }

        return
        [
            .. levels.GroupBy(level => level with { Value = 0 }, level => level.Value, (level, values) =>
                level with { Value = level.Measure == QueueMeasure.PendingAge ? values.Max() : values.Sum() }),
        ];
    }
}
