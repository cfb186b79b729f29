using RaftNode.Commands.Keys;
using RaftNode.Persistence.Rdb.Types;

namespace RaftNode.Server.Replay;

/// <summary>Changes of hashes in the logs of Redis 8 and Valkey 9. Times are absolute there, and options come in any order.</summary>
internal static class NewerHashes
{
    /// <summary><c>HGETDEL key FIELDS count field...</c></summary>
    public static void Delete(RequestWords words, ReplayedData data)
    {
        var key = words.Take();
        words.TakeKeyword("FIELDS");
        var fields = words.TakeCounted();
        words.End();
        data.Run("HDEL", [key, .. fields]);
    }

    /// <summary><c>HPEXPIREAT key time [NX | XX | GT | LT]... FIELDS count field...</c></summary>
    public static void Expire(RequestWords words, ReplayedData data)
    {
        var (found, endsAt, conditions) = (data.Hash(words.Take()), TakeTime(words), default(ExpiryConditions));
        byte[][]? fields = null;
        while (words.Left > 0 || fields is null)
        {
            if (words.TryTakeKeyword("FIELDS") is not null)
            {
                fields = words.TakeCounted();
            }
            else if (!conditions.TryAdd(words.Take()))
            {
                throw words.Wrong();
            }
        }

        foreach (var field in fields)
        {
            if (found is { } hash && hash.Contains(field) && conditions.Allow(hash.EndOf(field), endsAt))
            {
                hash.SetEnd(data.Database, field, endsAt);
            }
        }
    }

    /// <summary><c>HSETEX key [NX | XX] [FNX | FXX] [PXAT time | KEEPTTL] FIELDS count (field value)...</c></summary>
    /// <remarks>Both servers log HINCRBYFLOAT as this. They log only requests whose conditions held, so none is checked again.</remarks>
    public static void Set(RequestWords words, ReplayedData data)
    {
        var key = words.Take();
        long? endsAt = 0;
        byte[][]? pairs = null;
        while (words.Left > 0 || pairs is null)
        {
            switch (words.TakeKeyword("FIELDS", "PXAT", "KEEPTTL", "NX", "XX", "FNX", "FXX"))
            {
                case "FIELDS":
                    pairs = words.TakeCounted(groupSize: 2);
                    break;
                case "PXAT":
                    endsAt = TakeTime(words);
                    break;
                case "KEEPTTL":
                    endsAt = null;
                    break;
            }
        }

        foreach (var pair in pairs.Chunk(2))
        {
            var time = endsAt ?? data.Hash(key)?.EndOf(pair[0]) ?? 0;
            data.Run("HSET", key, pair[0], pair[1]);
            if (time > 0)
            {
                data.Hash(key)!.Value.SetEnd(data.Database, pair[0], time);
            }
        }
    }

    private static long TakeTime(RequestWords words) => Math.Clamp(words.TakeInteger(), 1, LoadedTimes.LastTime);
}
