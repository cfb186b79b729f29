using System.Globalization;
using System.Text;
using RedisLib.Resp;

namespace Conformance.Tests.Random;

/// <summary>Generates random commands for all data types from a seed. The keyspace is small so that commands interact.</summary>
/// <param name="seed">The random seed.</param>
/// <param name="templates">An optional set of templates from <see cref="RandomTemplates"/> to use instead of the defaults.</param>
/// <remarks>
/// Templates use these placeholders: <c>{k}</c> for a key, <c>{l}</c> for a sorted set whose members have equal scores, <c>{v}</c> for a
/// value, <c>{m}</c> for a member or field, <c>{n}</c> for a small signed integer, <c>{c}</c> for a non-negative count, <c>{f}</c> for a
/// floating-point number, <c>{s}</c> for a score, <c>{S}</c> for a score range bound, <c>{L}</c> for a lexicographical range bound,
/// <c>{t}</c> for a timestamp far in the future, <c>{x}</c> for a key that is usually a stream, <c>{i}</c> for the time part of a stream
/// ID, and <c>{g}</c> for a consumer group. Commands with random results are excluded.
/// </remarks>
internal sealed class RandomCommands(int seed, IReadOnlyList<string>? templates = null)
{
    private const int Keys = 8;
    private const int Members = 24;

    private static readonly string[] Templates =
    [
        "SET {k} {v}", "SET {k} {v} NX GET", "SET {k} {v} XX KEEPTTL", "SET {k} {v} PXAT {t}", "GET {k}", "GETSET {k} {v}", "GETDEL {k}",
        "GETEX {k} PXAT {t}", "GETEX {k} PERSIST", "SETNX {k} {v}", "APPEND {k} {v}", "STRLEN {k}", "GETRANGE {k} {n} {n}",
        "SETRANGE {k} {c} {v}",
        "INCR {k}", "DECRBY {k} {n}", "INCRBY {k} {n}", "INCRBYFLOAT {k} {f}", "MSET {k} {v} {k} {v}", "MSETNX {k} {v} {k} {v}",
        "MGET {k} {k} {k}",
        "LCS {k} {k} IDX",
        "DEL {k}", "UNLINK {k} {k}", "EXISTS {k} {k}", "TYPE {k}", "RENAME {k} {k}", "RENAMENX {k} {k}", "COPY {k} {k}",
        "COPY {k} {k} REPLACE",
        "PEXPIREAT {k} {t}", "PEXPIREAT {k} {t} GT", "PERSIST {k}", "PEXPIRETIME {k}", "MOVE {k} 1", "DBSIZE", "OBJECT ENCODING {k}",
        "SORT {k} ALPHA LIMIT 0 10", "SORT {k} ALPHA DESC STORE {k}",
        "LPUSH {k} {v} {v}", "RPUSH {k} {v} {n} {v}", "LPUSHX {k} {v}", "RPUSHX {k} {v}", "LPOP {k}", "RPOP {k} {c}", "LLEN {k}",
        "LRANGE {k} {n} {n}",
        "LINDEX {k} {n}", "LSET {k} {n} {v}", "LINSERT {k} BEFORE {m} {v}", "LINSERT {k} AFTER {m} {m}", "RPUSH {k} {m} {m} {m} {m}",
        "LREM {k} {n} {m}",
        "LTRIM {k} {n} {n}", "LPOS {k} {m} RANK 2 COUNT 0", "LMOVE {k} {k} LEFT RIGHT", "RPOPLPUSH {k} {k}", "LMPOP 2 {k} {k} LEFT COUNT 3",
        "HSET {k} {m} {v} {m} {v}", "HSETNX {k} {m} {v}", "HGET {k} {m}", "HMGET {k} {m} {m}", "HGETALL {k}", "HDEL {k} {m} {m}",
        "HLEN {k}",
        "HEXISTS {k} {m}", "HKEYS {k}", "HVALS {k}", "HINCRBY {k} {m} {n}", "HINCRBYFLOAT {k} {m} {f}", "HSTRLEN {k} {m}",
        "SADD {k} {m} {m} {m}", "SADD {k} {n} {n}", "SREM {k} {m} {n}", "SCARD {k}", "SISMEMBER {k} {m}", "SMISMEMBER {k} {m} {n}",
        "SMEMBERS {k}",
        "SMOVE {k} {k} {m}", "SINTER {k} {k}", "SUNION {k} {k}", "SDIFF {k} {k} {k}", "SINTERSTORE {k} {k} {k}", "SUNIONSTORE {k} {k} {k}",
        "SDIFFSTORE {k} {k} {k}", "SINTERCARD 2 {k} {k} LIMIT 3",
        "ZADD {k} {s} {m} {s} {m}", "ZADD {k} {s} {m} {s} {m} {s} {m}", "ZADD {k} GT CH {s} {m}", "ZADD {k} XX LT {s} {m}",
        "ZADD {k} INCR {s} {m}",
        "ZINCRBY {k} {s} {m}", "ZCARD {k}", "ZSCORE {k} {m}", "ZMSCORE {k} {m} {m}", "ZRANK {k} {m}", "ZREVRANK {k} {m}",
        "ZCOUNT {k} {S} {S}",
        "ZADD {l} 0 {m} 0 {m}", "ZREM {l} {m}", "ZLEXCOUNT {l} {L} {L}", "ZRANGE {k} {n} {n} WITHSCORES",
        "ZRANGE {k} {S} {S} BYSCORE LIMIT 1 3", "ZRANGE {k} {S} {S} BYSCORE REV WITHSCORES",
        "ZRANGE {l} {L} {L} BYLEX", "ZREVRANGEBYLEX {l} {L} {L} LIMIT 1 2", "ZREVRANGE {k} {n} {n}", "ZRANGESTORE {k} {k} {n} {n}",
        "ZREM {k} {m} {m}", "ZREMRANGEBYRANK {k} {n} {n}",
        "ZREMRANGEBYSCORE {k} {S} {S}", "ZREMRANGEBYLEX {l} {L} {L}", "ZPOPMIN {k}", "ZPOPMAX {k} {c}", "ZMPOP 2 {k} {k} MIN COUNT 2",
        "ZUNION 2 {k} {k} WITHSCORES", "ZINTER 2 {k} {k} AGGREGATE MAX WITHSCORES", "ZDIFF 2 {k} {k} WITHSCORES",
        "ZUNIONSTORE {k} 2 {k} {k} WEIGHTS 2 -1",
        "ZINTERSTORE {k} 2 {k} {k} AGGREGATE MIN", "ZDIFFSTORE {k} 2 {k} {k}", "ZINTERCARD 2 {k} {k}",
        "XADD {x} {i}-* {m} {v}", "XADD {x} {i}-* {m} {v} {m} {v}", "XADD {x} {i} {m} {v}", "XADD {x} MAXLEN ~ {c} {i}-* {m} {v}",
        "XADD {k} MINID {i} {i}-* {m} {v}",
        "XLEN {x}", "XRANGE {x} {i} {i} COUNT {c}", "XREVRANGE {x} + {i}", "XREAD COUNT {c} STREAMS {x} {x} {i} {i}", "XDEL {x} {i} {i}-1",
        "XTRIM {x} MAXLEN {c}",
        "XTRIM {x} MINID ~ {i}", "XSETID {x} {i} ENTRIESADDED 99 MAXDELETEDID {i}", "XGROUP CREATE {x} {g} {i} MKSTREAM",
        "XGROUP CREATE {k} {g} $",
        "XGROUP SETID {x} {g} {i}", "XGROUP DELCONSUMER {x} {g} {m}", "XREADGROUP GROUP {g} {m} COUNT {c} STREAMS {x} >",
        "XREADGROUP GROUP {g} {m} STREAMS {x} {i}",
        "XREADGROUP GROUP {g} {m} NOACK STREAMS {x} >", "XACK {x} {g} {i}-0 {i}-1", "XPENDING {x} {g}", "XCLAIM {x} {g} {m} 0 {i}-0 {i}-1",
        "XCLAIM {x} {g} {m} 0 {i}-0 {i}-1 FORCE JUSTID", "XAUTOCLAIM {x} {g} {m} 0 {i} COUNT 3", "XINFO GROUPS {x}",
    ];

    /// <summary>The commands whose reply elements can be in any order.</summary>
    private static readonly HashSet<string> Unordered = ["HGETALL", "HKEYS", "HVALS", "SMEMBERS", "SINTER", "SUNION", "SDIFF"];

    private static readonly string[] Values =
        ["", "0", "7", "-42", "3.5", "10000000000", "9223372036854775807", "a", "abcdefghijklmnopqrstuvwxyz", "\0\xff"];
    private static readonly string[] Fractions = ["0.1", "-2.5", "3", "1e3", "0.333333333333", "1e-5"];
    private static readonly string[] Scores = ["0", "1", "-1", "2.5", "1e10", "-3.75", "inf", "-inf", "100", "0.1"];
    private static readonly string[] ScoreBounds = ["-inf", "+inf", "0", "(1", "2.5", "(-1", "100"];
    private static readonly string[] LexBounds = ["-", "+", "[member:05", "(member:10", "[m", "(member:20"];

    private static readonly string[] Distances = ["0", "0.5", "10", "100", "1500", "25000", "400000", "30000000"];
    private static readonly string[] Units = ["m", "km", "ft", "mi"];

    private readonly IReadOnlyList<string> _templates = templates ?? Templates;
    private readonly System.Random _random = new(seed);

    /// <summary>Gets all keys that the generated commands can use.</summary>
    public static IReadOnlyList<string> AllKeys { get; } =
        [.. Enumerable.Range(0, Keys).Select(number => $"key:{number}"), "lex", "stream"];

    /// <summary>Generates the next random command.</summary>
    public RandomCommand Next()
    {
        var words = _templates[_random.Next(_templates.Count)].Split(' ').Select(Expand).ToList();
        return new RandomCommand(words, Unordered.Contains(words[0]));
    }

    private string Expand(string word) => word switch
    {
        "{k}" => $"key:{_random.Next(Keys)}",
        "{l}" => "lex",
        "{x}" => _random.Next(6) == 0 ? $"key:{_random.Next(Keys)}" : "stream",
        "{g}" => $"group:{_random.Next(2)}",
        _ when word.StartsWith("{i}", StringComparison.Ordinal) => Number(_random.Next(1, 60)) + word[3..],
        "{v}" => _random.Next(8) == 0 ? new string((char)('a' + _random.Next(26)), _random.Next(300)) : Pick(Values),
        "{m}" => $"member:{_random.Next(Members):D2}",
        "{n}" => Number(_random.Next(-6, 12)),
        "{c}" => Number(_random.Next(12)),
        "{f}" => Pick(Fractions),
        "{s}" => Pick(Scores),
        "{S}" => Pick(ScoreBounds),
        "{L}" => Pick(LexBounds),
        "{bit}" => Number(_random.Next(2)),
        "{offset}" => Number(_random.Next(_random.Next(8) == 0 ? 3000 : 100)),
        "{type}" => _random.Next(2) == 0 ? $"i{_random.Next(1, 65)}" : $"u{_random.Next(1, 64)}",
        "{element}" => Number(_random.Next(100_000)),
        "{longitude}" => Near(180),
        "{latitude}" => Near(85.05),
        "{distance}" => Pick(Distances),
        "{unit}" => Pick(Units),
        "{t}" => Number(4_000_000_000_000 + _random.Next(1000)),
        _ => word,
    };

    /// <summary>
    /// Returns a random coordinate. Most coordinates are within one degree of a fixed point so that searches find nearby members.
    /// </summary>
    private string Near(double max) => (_random.Next(3) == 0 ? ((_random.NextDouble() * 2) - 1) * max : 40 + _random.NextDouble()).ToString(
        "F8", CultureInfo.InvariantCulture);

    private string Pick(string[] choices) => choices[_random.Next(choices.Length)];

    private static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);
}

/// <summary>Represents a generated command.</summary>
/// <param name="Words">The command name and arguments, with one character per byte (Latin-1).</param>
/// <param name="IsUnordered">Whether the reply's elements can be in any order.</param>
internal sealed record RandomCommand(IReadOnlyList<string> Words, bool IsUnordered)
{
    public byte[] Request()
    {
        var writer = new RespWriter(RespVersion.Resp2);
        writer.WriteArrayHeader(Words.Count);
        foreach (var word in Words)
        {
            writer.WriteBulkString(Encoding.Latin1.GetBytes(word));
        }

        return writer.Written.ToArray();
    }

    public override string ToString() =>
        string.Join(' ', Words.Select(word => word.Length == 0 ? "\"\"" : Notation.Format(Encoding.Latin1.GetBytes(word))));
}
