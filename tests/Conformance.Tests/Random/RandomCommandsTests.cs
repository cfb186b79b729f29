using System.Text;
using System.Text.RegularExpressions;
using RaftNode.Tests;
using RedisLib.Resp;
using TestServers;

namespace Conformance.Tests.Random;

/// <summary>Sends the same random commands to redis-server and RaftNode, and verifies that the replies and the final data match.</summary>
public sealed partial class RandomCommandsTests
{
    private const int Commands = 4000;

    /// <summary>The number of commands to pipeline, which keeps round trips from dominating the test's run time.</summary>
    private const int Batch = 200;

    /// <summary>Low encoding thresholds that make values switch encodings frequently.</summary>
    private static readonly string[] SmallLimits =
    [
        "hash-max-listpack-entries 6", "hash-max-listpack-value 40", "set-max-intset-entries 6", "zset-max-listpack-entries 6",
        "zset-max-listpack-value 40", "list-max-listpack-size 5", "stream-node-max-entries 5",
    ];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(7)]
    [InlineData(8)]
    [Trait("Duration", "Long")]
    public Task Random_commands_match_Redis(int seed) => CompareAsync(seed);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public Task Random_bitmap_commands_match_Redis(int seed) => CompareAsync(seed, RandomTemplates.Bitmaps);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Duration", "Long")]
    public Task Random_HyperLogLogs_match_Redis_byte_for_byte(int seed) => CompareAsync(seed, RandomTemplates.HyperLogLogs);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public Task Corrupted_HyperLogLogs_are_rejected_as_in_Redis(int seed) =>
        CompareAsync(seed, [.. RandomTemplates.HyperLogLogs, .. RandomTemplates.Corruptions]);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [Trait("Duration", "Long")]
    public Task Random_geo_commands_match_Redis(int seed) => CompareAsync(seed, RandomTemplates.Geo);

    private static async Task CompareAsync(int seed, IReadOnlyList<string>? templates = null)
    {
        var limits = seed % 2 == 0 ? SmallLimits : [];
        await using var redis = await RedisProcess.StartAsync(limits);
        await using var raftNode = await InProcess.StartAsync([.. limits.SelectMany(line => ("--" + line).Split(' '))]);
        await using var theirs = await RawConnection.OpenAsync(redis.Endpoint, RespVersion.Resp2);
        await using var ours = await RawConnection.OpenAsync(raftNode.Endpoint, RespVersion.Resp2);
        var random = new RandomCommands(seed, templates);
        var history = new List<RandomCommand>();
        for (var sent = 0; sent < Commands; sent += Batch)
        {
            var commands = Enumerable.Range(0, Batch).Select(_ => random.Next()).ToList();
            var requests = commands.SelectMany(command => command.Request()).ToArray();
            await theirs.SendAsync(requests);
            await ours.SendAsync(requests);
            foreach (var command in commands)
            {
                history.Add(command);
                var (expected, actual) = (await ReplyAsync(theirs, command), await ReplyAsync(ours, command));
                if (expected != actual)
                {
                    // Build the message only on failure, because it scans the whole history.
                    Assert.Fail($"seed {seed}, command {history.Count}: {command}\nexpected {expected}\nactual   {actual}\n"
                        + $"before:\n{Before(history)}");
                }
            }
        }

        Assert.Equal(await DataAsync(theirs), await DataAsync(ours));
        Assert.Equal(await CountsAsync(theirs), await CountsAsync(ours));
    }

    /// <summary>
    /// Returns the <c>INFO</c> counters for keyspace hits and misses, errors by type, and calls, rejections and failures per command.
    /// </summary>
    private static async Task<IReadOnlyList<string>> CountsAsync(RawConnection connection)
    {
        var text = Encoding.ASCII.GetString(await connection.ExecuteAsync("INFO everything\r\n"u8.ToArray()));
        return
        [
            .. text.Split("\r\n")
                .Where(line => line.StartsWith("keyspace_", StringComparison.Ordinal)
                    || line.StartsWith("errorstat_", StringComparison.Ordinal) || line.StartsWith("cmdstat_", StringComparison.Ordinal))
                .Select(line => Times().Replace(line, ""))
                .Order(StringComparer.Ordinal),
        ];
    }

    [GeneratedRegex("usec=[^,]*,usec_per_call=[^,]*,", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Times();

    private static async Task<string> ReplyAsync(RawConnection connection, RandomCommand command)
    {
        var reply = Notation.Format(await connection.ExecuteAsync(Array.Empty<byte>()));
        return command.IsUnordered && reply[0] != '-' ? Elements.Sorted(reply) : reply;
    }

    /// <summary>Returns the most recent commands that accessed the same keys as the last command.</summary>
    private static string Before(List<RandomCommand> history)
    {
        var keys = history[^1].Words.Where(word => word.StartsWith("key:", StringComparison.Ordinal)).ToHashSet();
        return string.Join('\n', history.SkipLast(1).Where(command => command.Words.Any(keys.Contains)).TakeLast(20));
    }

    /// <summary>Dumps the type, encoding, expiration time and contents of every key as text.</summary>
    private static async Task<string> DataAsync(RawConnection connection)
    {
        var data = new StringBuilder();
        foreach (var database in (int[])[0, 1])
        {
            await connection.ExecuteAsync(Encoding.ASCII.GetBytes($"SELECT {database}\r\n"));
            foreach (var key in RandomCommands.AllKeys)
            {
                var type = await QueryAsync($"TYPE {key}");
                var content = type switch
                {
                    "+none|" => "",
                    "+string|" => await QueryAsync($"GET {key}"),
                    "+list|" => await QueryAsync($"LRANGE {key} 0 -1"),
                    "+hash|" => Elements.Sorted(await QueryAsync($"HGETALL {key}")),
                    "+set|" => Elements.Sorted(await QueryAsync($"SMEMBERS {key}")),
                    "+stream|" => await QueryAsync($"XRANGE {key} - +") + await QueryAsync($"XINFO GROUPS {key}"),
                    "+zset|" => await QueryAsync($"ZRANGE {key} 0 -1 WITHSCORES"),
                    _ => throw new InvalidOperationException($"{key} is of type {type}"),
                };
                data.Append(key).Append(' ').Append(type).Append(await QueryAsync($"OBJECT ENCODING {key}"))
                    .Append(await QueryAsync($"PEXPIRETIME {key}")).Append(content).Append('\n');
            }
        }

        data.Append(await QueryAsync("DEBUG DIGEST"));
        return data.ToString();

        async Task<string> QueryAsync(string request) =>
            Notation.Format(await connection.ExecuteAsync(Encoding.ASCII.GetBytes(request + "\r\n")));
    }
}
