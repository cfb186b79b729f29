using System.Text;
using RedisLib.Resp;

namespace RaftNode.Tests.Commands;

/// <summary>Describes the contents of databases as text, so that tests can compare them.</summary>
internal static class DataSet
{
    /// <summary>Sends a request and returns the reply.</summary>
    public delegate RespValue Asking(IReadOnlyList<byte[]> words);

    /// <summary>Describes the data in all databases of a <see cref="CommandRunner"/>.</summary>
    public static IReadOnlyList<string> Describe(CommandRunner runner)
    {
        var lines = new List<string>();
        for (runner.Database = 0; runner.Database < runner.Databases.Length; runner.Database++)
        {
            lines.AddRange(Describe(words => runner.Run(words), runner.Database));
        }

        runner.Database = 0;
        return lines;
    }

    /// <summary>Describes the data in the given databases of a server.</summary>
    public static IReadOnlyList<string> Describe(Asking ask, params IEnumerable<int> databases)
    {
        var lines = new List<string>();
        foreach (var database in databases)
        {
            Ask(ask, "SELECT", $"{database}");
            lines.AddRange(Describe(ask, database));
        }

        return lines;
    }

    /// <summary>Returns one line for each key in the selected database, with its name, expiration time, type and value.</summary>
    private static IEnumerable<string> Describe(Asking ask, int database) =>
        Ask(ask, "KEYS", "*").AsArray().Select(key => $"{database} {Describe(ask, key.AsBytes())}").Order(StringComparer.Ordinal);

    private static string Describe(Asking ask, byte[] key)
    {
        var type = Ask(ask, "TYPE", key).AsString();
        var value = type switch
        {
            "string" => Text(Ask(ask, "GET", key)),
            "list" => Text(Ask(ask, "LRANGE", key, "0", "-1")),
            "set" => Sorted(Ask(ask, "SMEMBERS", key).AsArray().Select(Text)),
            "hash" => Sorted(Ask(ask, "HGETALL", key).AsArray().Chunk(2).Select(pair => $"{Text(pair[0])}={Text(pair[1])}{EndOf(ask, key, pair[0].AsBytes())}")),
            "zset" => Text(Ask(ask, "ZRANGE", key, "0", "-1", "WITHSCORES")),
            "stream" => StreamSet.Describe(ask, key),
            _ => throw new FormatException($"Unknown data type {type}."),
        };
        return $"{Text(RespValue.BulkString(key))} {Text(Ask(ask, "PEXPIRETIME", key))} {type} {value}";
    }

    /// <summary>
    /// Returns a hash field's expiration time as text, or an empty string if the field has no TTL or the server doesn't support field TTLs.
    /// </summary>
    private static string EndOf(Asking ask, byte[] key, byte[] field) =>
        ask(["HPEXPIRETIME"u8.ToArray(), key, "FIELDS"u8.ToArray(), "1"u8.ToArray(), field]) is { IsError: false } reply && reply.AsArray()[0].AsInt64() is > 0 and var endsAt
            ? $" until {endsAt}"
            : "";

    private static string Sorted(IEnumerable<string> elements) => string.Join(' ', elements.Order(StringComparer.Ordinal));

    private static RespValue Ask(Asking ask, string command, string argument) => Ask(ask, command, Encoding.UTF8.GetBytes(argument));

    private static RespValue Ask(Asking ask, string command, byte[] key, params string[] rest) =>
        ask([Encoding.UTF8.GetBytes(command), key, .. rest.Select(Encoding.UTF8.GetBytes)]);

    private static string Text(RespValue value) => value.IsAggregate
        ? string.Join(' ', value.AsArray().Select(Text))
        : value.Type == RespType.BulkString ? Convert.ToHexString(value.AsBytes()) : value.ToString()!;
}
