using RedisLib;
using RedisLib.Connections;
using RedisLib.Resp;

namespace RaftNode.Bench;

/// <summary>
/// Populates a server with benchmark data. Each data set has a million elements, with 16-byte keys or members and 32-byte values.
/// </summary>
internal static class TestData
{
    public const int Million = 1_000_000;

    /// <summary>The number of commands in flight at once, which is enough to keep the server busy without growing its buffers.</summary>
    private const int Batch = 1000;

    /// <summary>The number of elements in each small collection.</summary>
    private const int SmallSize = 10;

    /// <summary>Writes a million strings.</summary>
    public static Task StringsAsync(NodeConnection connection) =>
        FillAsync(connection, Million, i => RedisCommand.Create("SET", Name(i), Value(i)));

    /// <summary>Writes a million strings with TTLs of 10 to 11 hours.</summary>
    public static Task ExpiringStringsAsync(NodeConnection connection) =>
        FillAsync(connection, Million, i => RedisCommand.Create("SET", Name(i), Value(i), "EX", 36_000 + (i % 3600)));

    /// <summary>Writes one hash with a million fields.</summary>
    public static Task LargeHashAsync(NodeConnection connection) =>
        FillAsync(connection, Million, i => RedisCommand.Create("HSET", "hash", Name(i), Value(i)));

    /// <summary>Writes one set with a million members.</summary>
    public static Task LargeSetAsync(NodeConnection connection) =>
        FillAsync(connection, Million, i => RedisCommand.Create("SADD", "set", Name(i)));

    /// <summary>Writes one sorted set with a million members.</summary>
    public static Task LargeSortedSetAsync(NodeConnection connection) =>
        FillAsync(connection, Million, i => RedisCommand.Create("ZADD", "zset", i * 7919L % Million, Name(i)));

    /// <summary>Writes one list with a million elements.</summary>
    public static Task LargeListAsync(NodeConnection connection) =>
        FillAsync(connection, Million, i => RedisCommand.Create("RPUSH", "list", Value(i)));

    /// <summary>Writes 100,000 hashes with ten fields each.</summary>
    public static Task SmallHashesAsync(NodeConnection connection) =>
        FillAsync(connection, Million, i => RedisCommand.Create("HSET", Name(i / SmallSize), $"field:{i % SmallSize}", Value(i)));

    /// <summary>Writes 100,000 sorted sets with ten members each.</summary>
    public static Task SmallSortedSetsAsync(NodeConnection connection) =>
        FillAsync(connection, Million, i => RedisCommand.Create("ZADD", Name(i / SmallSize), i % SmallSize, Name(i)));

    /// <summary>Writes 100,000 lists with ten elements each.</summary>
    public static Task SmallListsAsync(NodeConnection connection) =>
        FillAsync(connection, Million, i => RedisCommand.Create("RPUSH", Name(i / SmallSize), Value(i)));

    /// <summary>Returns the 16-byte key name for a number.</summary>
    public static string Name(int number) => $"key:{number:D12}";

    private static string Value(int number) => $"{number:D10}-value-of-32-bytes-xxxx";

    private static async Task FillAsync(NodeConnection connection, int count, Func<int, RedisCommand> command)
    {
        var batch = new List<Task<RespValue>>(Batch);
        for (var i = 0; i < count; i++)
        {
            batch.Add(connection.ExecuteAsync(command(i)).AsTask());
            if (batch.Count == Batch || i == count - 1)
            {
                await Task.WhenAll(batch);
                batch.Clear();
            }
        }
    }
}
