using System.Text;
using RedisLib.Resp;

namespace RaftNode.Tests.Commands;

/// <summary>Describes the contents of databases as text, so that tests can compare them.</summary>
internal static class DataSet
{
    /// <summary>Sends a request and returns the reply.</summary>
    public delegate RespValue RequestSender(IReadOnlyList<byte[]> words);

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
    public static IReadOnlyList<string> Describe(RequestSender send, params IEnumerable<int> databases)
    {
        var lines = new List<string>();
        foreach (var database in databases)
        {
            Send(send, "SELECT", $"{database}");
            lines.AddRange(Describe(send, database));
        }

        return lines;
    }

    /// <summary>Returns one line for each key in the selected database, with its name, expiration time, type and value.</summary>
    private static IEnumerable<string> Describe(RequestSender send, int database) =>
        Send(send, "KEYS", "*").AsArray().Select(key => $"{database} {Describe(send, key.AsBytes())}").Order(StringComparer.Ordinal);

    private static string Describe(RequestSender send, byte[] key)
    {
        var type = Send(send, "TYPE", key).AsString();
        var value = type switch
        {
            "string" => Text(Send(send, "GET", key)),
            "list" => Text(Send(send, "LRANGE", key, "0", "-1")),
            "set" => Sorted(Send(send, "SMEMBERS", key).AsArray().Select(Text)),
            "hash" => Sorted(Send(send, "HGETALL", key).AsArray().Chunk(2)
                .Select(pair => $"{Text(pair[0])}={Text(pair[1])}{DescribeExpiry(send, key, pair[0].AsBytes())}")),
            "zset" => Text(Send(send, "ZRANGE", key, "0", "-1", "WITHSCORES")),
            "stream" => StreamDescriber.Describe(send, key),
            _ => throw new FormatException($"Unknown data type {type}."),
        };
        return $"{Text(RespValue.BulkString(key))} {Text(Send(send, "PEXPIRETIME", key))} {type} {value}";
    }

    /// <summary>
    /// Returns a hash field's expiration time as text, or an empty string if the field has no TTL or the server doesn't support field TTLs.
    /// </summary>
    private static string DescribeExpiry(RequestSender send, byte[] key, byte[] field) =>
        send(["HPEXPIRETIME"u8.ToArray(), key, "FIELDS"u8.ToArray(), "1"u8.ToArray(), field]) is { IsError: false } reply
            && reply.AsArray()[0].AsInt64() is > 0 and var expiresAt
            ? $" until {expiresAt}"
            : "";

    private static string Sorted(IEnumerable<string> elements) => string.Join(' ', elements.Order(StringComparer.Ordinal));

    private static RespValue Send(RequestSender send, string command, string argument) =>
        Send(send, command, Encoding.UTF8.GetBytes(argument));

    private static RespValue Send(RequestSender send, string command, byte[] key, params string[] rest) =>
        send([Encoding.UTF8.GetBytes(command), key, .. rest.Select(Encoding.UTF8.GetBytes)]);

    private static string Text(RespValue value) => value.IsAggregate
        ? string.Join(' ', value.AsArray().Select(Text))
        : value.Type == RespType.BulkString ? Convert.ToHexString(value.AsBytes()) : value.ToString()!;
}
