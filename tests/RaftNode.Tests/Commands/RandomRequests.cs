using System.Text;

namespace RaftNode.Tests.Commands;

/// <summary>
/// Generates random requests for every write command. It uses only a few keys, so that commands encounter missing keys and values of every
/// type.
/// </summary>
/// <param name="random">The random number generator.</param>
/// <param name="timeUnit">A multiplier for TTLs. Use a large value to keep keys from expiring in tests that run in real time.</param>
/// <param name="hasNewer">Whether to include commands that Redis 7.0 doesn't support.</param>
internal sealed class RandomRequests(Random random, int timeUnit = 1, bool hasNewer = false)
{
    private const int KeyCount = 12;

    /// <summary>The request templates. Placeholders that start with <c>$</c> are replaced when a request is generated.</summary>
    /// <remarks>
    /// <c>$key</c> is a key, <c>$value</c> is text or a number, and <c>$member</c> is one of a few member names. <c>$int</c> and
    /// <c>$float</c> are small numbers, and <c>$index</c> is a positive or negative index. <c>$time</c> and <c>$seconds</c> are short TTLs
    /// in milliseconds and seconds, and <c>$at</c> is a timestamp. <c>$id</c> is the time part of a stream ID, and <c>$group</c> is one of
    /// two consumer groups. <c>$payload</c> is the DUMP payload of a set.
    /// </remarks>
    private static readonly string[] Templates =
    [
        "APPEND $key $value", "COPY $key $key", "DECR $key", "DECRBY $key $int", "DEL $key", "DEL $key $key $key",
        "EXPIRE $key $seconds", "EXPIRE $key 0", "EXPIRE $key $seconds NX", "EXPIREAT $key 1001", "FLUSHALL", "FLUSHDB ASYNC",
        "GETDEL $key",
        "GETEX $key", "GETEX $key PX $time", "GETEX $key PXAT $at", "GETEX $key PERSIST", "GETSET $key $value",
        "HDEL $key $member", "HINCRBY $key $member $int", "HINCRBYFLOAT $key $member $float", "HMSET $key $member $value",
        "HSET $key $member $value", "HSET $key $member $value $member $value", "HSETNX $key $member $value",
        "INCR $key", "INCRBY $key $int", "INCRBYFLOAT $key $float", "MOVE $key 1", "MSET $key $value $key $value",
        "MSETNX $key $value $key $value", "PERSIST $key", "PEXPIRE $key $time", "PEXPIRE $key $time GT", "PEXPIREAT $key $at",
        "PEXPIREAT $key $at LT", "PSETEX $key $time $value", "RENAME $key $key", "RENAMENX $key $key",
        "RESTORE $key 0 $payload REPLACE", "RESTORE $key $time $payload", "RESTORE $key $at $payload ABSTTL REPLACE",
        "SADD $key $member $member", "SDIFFSTORE $key $key $key", "SET $key $value", "SET $key $value EX $seconds",
        "SET $key $value PX $time NX",
        "SET $key $value PXAT $at", "SET $key $value KEEPTTL", "SET $key $value GET", "SET $key $value XX GET KEEPTTL",
        "SET $key $value NX GET PX $time", "SETEX $key $seconds $value", "SETNX $key $value", "SETRANGE $key $int $value",
        "SINTERSTORE $key $key $key", "SMOVE $key $key $member", "SPOP $key", "SPOP $key 2", "SPOP $key 100", "SREM $key $member",
        "SUNIONSTORE $key $key $key", "SWAPDB 0 1", "SWAPDB 1 2", "UNLINK $key $key",

        "BLMOVE $key $key LEFT RIGHT 0.001", "BLMPOP 0.001 2 $key $key RIGHT COUNT 2", "BLPOP $key $key 0.001", "BRPOP $key 0.001",
        "BRPOPLPUSH $key $key 0.001",
        "LINSERT $key BEFORE $member $value", "LMOVE $key $key RIGHT LEFT", "LMPOP 2 $key $key LEFT COUNT 2", "LPOP $key", "LPOP $key 2",
        "LPUSH $key $member $value", "LPUSHX $key $member", "LREM $key $index $member", "LSET $key $index $value",
        "LTRIM $key $index $index",
        "RPOP $key", "RPOP $key 2", "RPOPLPUSH $key $key", "RPUSH $key $member $member $value", "RPUSHX $key $value",
        "SORT $key ALPHA", "SORT $key ALPHA DESC STORE $key",

        "SETBIT $key $int 1", "SETBIT $key $int 0", "BITOP XOR $key $key $key", "BITOP NOT $key $key",
        "BITFIELD $key INCRBY i5 $int $int SET u7 #1 $int",
        "BITFIELD $key OVERFLOW FAIL INCRBY u2 900 9", "PFADD $key $member $value", "PFADD $key", "PFCOUNT $key", "PFMERGE $key $key $key",
        "PFDEBUG TODENSE $key",
        "GEOADD $key $float 40 $member 1 $float $member", "GEORADIUS $key 1 40 5000 km STOREDIST $key",
        "GEORADIUSBYMEMBER $key $member 3000 km STORE $key",
        "GEOSEARCHSTORE $key $key FROMLONLAT 1 40 BYBOX 3000 3000 km",

        "BZMPOP 0.001 2 $key $key MAX", "BZPOPMAX $key 0.001", "BZPOPMIN $key $key 0.001",
        "ZADD $key $int $member $float $member", "ZADD $key GT CH $int $member", "ZADD $key NX INCR $int $member",
        "ZDIFFSTORE $key 2 $key $key",
        "ZINCRBY $key $float $member", "ZINTERSTORE $key 2 $key $key WEIGHTS 2 0.5", "ZMPOP 2 $key $key MIN COUNT 2", "ZPOPMAX $key",
        "ZPOPMIN $key 2",
        "ZRANGESTORE $key $key 0 $index", "ZREM $key $member", "ZREMRANGEBYLEX $key [a (n", "ZREMRANGEBYRANK $key $index $index",
        "ZREMRANGEBYSCORE $key $index $int", "ZUNIONSTORE $key 2 $key $key AGGREGATE MAX",

        "XADD $key $id $member $value", "XADD $key $id-* $member $value $member $value", "XADD $key $id-* $member $value",
        "XADD $key $id-* 1 $value",
        "XADD $key MAXLEN ~ $int $id-* $member $value", "XADD $key MINID $id * $member $value",
        "XADD $key NOMKSTREAM MAXLEN $int $id-* $member $value",
        "XACK $key $group $id-1 $id-2 $id", "XAUTOCLAIM $key $group $member 0 $id COUNT 2", "XCLAIM $key $group $member 0 $id-1 $id-1",
        "XCLAIM $key $group $member 0 $id-1 $id FORCE RETRYCOUNT 3 JUSTID", "XCLAIM $key $group $member 5 $id-1 IDLE 7 LASTID $id",
        "XDEL $key $id $id-1",
        "XGROUP CREATE $key $group $id MKSTREAM", "XGROUP CREATE $key $group $", "XGROUP CREATECONSUMER $key $group $member",
        "XGROUP DELCONSUMER $key $group $member", "XGROUP DESTROY $key $group", "XGROUP SETID $key $group $id",
        "XREADGROUP GROUP $group $member COUNT 2 STREAMS $key >", "XREADGROUP GROUP $group $member NOACK COUNT 1 STREAMS $key >",
        "XREADGROUP GROUP $group $member STREAMS $key >", "XSETID $key $id-5 ENTRIESADDED 40 MAXDELETEDID $id", "XTRIM $key MAXLEN $int",
        "XTRIM $key MINID ~ $id",
    ];

    private static readonly string[] NewerTemplates =
    [
        "SET $key $value IFEQ $value GET", "SET $key $value IFNE $value PX $time", "SET $key $value IFNE $value KEEPTTL",
        "DELEX $key IFNE $value", "DELEX $key",
        "INCREX $key BYINT $int UBOUND 50 SATURATE PX $time ENX", "INCREX $key BYFLOAT $float", "INCREX $key PERSIST", "INCREX $key EXAT 1",
        "MSETEX 2 $key $value $key $value PX $time", "MSETEX 1 $key $value XX KEEPTTL", "MSETEX 2 $key $value $key $value NX",

        "HEXPIRE $key $seconds FIELDS 2 $member $member", "HEXPIRE $key 0 FIELDS 1 $member", "HEXPIREAT $key 1001 LT FIELDS 1 $member",
        "HPEXPIRE $key $time FIELDS 1 $member", "HPEXPIRE $key $time NX FIELDS 2 $member $member",
        "HPEXPIREAT $key $at GT FIELDS 1 $member",
        "HPERSIST $key FIELDS 1 $member",
        "HSETEX $key PX $time FIELDS 2 $member $value $member $value", "HSETEX $key FXX KEEPTTL FIELDS 1 $member $value",
        "HSETEX $key FNX FIELDS 1 $member $value", "HSETEX $key PXAT $at FIELDS 1 $member $value", "HGETDEL $key FIELDS 2 $member $member",
        "HGETEX $key PXAT $at FIELDS 2 $member $member", "HGETEX $key PERSIST FIELDS 1 $member", "DELIFEQ $key $value",
        "ZUNIONSTORE $key 2 $key $key WEIGHTS $float 2 AGGREGATE COUNT",

        "XACKDEL $key $group ACKED IDS 2 $id-1 $id", "XDELEX $key DELREF IDS 2 $id-1 $id", "XTRIM $key MAXLEN ~ 1 ACKED",
        "XNACK $key $group FAIL IDS 2 $id-1 $id FORCE", "XREADGROUP GROUP $group $member COUNT 2 CLAIM $int STREAMS $key >",
        "XADD $key IDMP $group $member * $member $value", "XCFGSET $key IDMP-MAXSIZE 2", "XIDMPRECORD $key $group $member $id-1",

        // Redis doesn't propagate a consumer's re-read of its pending entries.
        "XREADGROUP GROUP $group $member STREAMS $key 0",
    ];

    private readonly string[] _templates = hasNewer ? [.. Templates, .. NewerTemplates, .. NewerTemplates] : Templates;

    // The DUMP payload of a set: the type, a single one-byte element, the RDB version and the checksum.
    private static readonly byte[] Payload = [.. "\x02\x01\x01m\x0a\0"u8, 0xc6, 0xfc, 0xb6, 0x57, 0xe0, 0x86, 0xa5, 0xb0];

    /// <summary>Gets the names of all commands that the templates use.</summary>
    public static IEnumerable<string> Names =>
        Templates.Concat(NewerTemplates).Select(template => template.Split(' ')[0]).Distinct(StringComparer.Ordinal);

    public IReadOnlyList<byte[]> Next() =>
        [.. _templates[random.Next(_templates.Length)].Split(' ')
            .Select(word => word == "$payload" ? Payload : Encoding.UTF8.GetBytes(Expand(word)))];

    private string Expand(string word) => word switch
    {
        "$key" => $"key{random.Next(KeyCount)}",
        "$value" => random.Next(4) switch { 0 =>
            "", 1 => $"{random.Next(100)}", 2 => new string('v', random.Next(100)), _ => $"value {random.Next(100)}" },
        "$member" => random.Next(2) == 0 ? $"{random.Next(6)}" : $"member{random.Next(6)}",
        "$int" => $"{random.Next(20)}",
        "$float" => $"{random.Next(-99, 99)}.{random.Next(99)}",
        "$index" => $"{random.Next(-3, 3)}",
        "$group" => $"group{random.Next(2)}",
        "$time" => $"{timeUnit * random.Next(1, 60)}",
        "$seconds" => $"{timeUnit * random.Next(1, 3)}",
        "$at" => $"{random.Next(1_000_000, 1_010_000)}",
        _ when word.StartsWith("$id", StringComparison.Ordinal) => $"{random.Next(1, 40)}{word[3..]}",
        _ => word,
    };
}
