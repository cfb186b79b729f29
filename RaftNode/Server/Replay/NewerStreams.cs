using RaftNode.Persistence.Rdb;
using RaftNode.Store.Streams;

namespace RaftNode.Server.Replay;

/// <summary>Changes of streams in the logs of Redis 8.2 and later. A policy is <c>KEEPREF | DELREF | ACKED</c>.</summary>
internal static class NewerStreams
{
    /// <summary><c>XADD key [NOMKSTREAM] [policy] [IDMPAUTO producer | IDMP producer id] [trimming] id (field value)...</c></summary>
    public static void Add(RequestWords words, ReplayedData data)
    {
        var key = words.Take();
        var (trim, policy, hasProducer) = TakeTrimming(words);
        var id = words.Take();
        if (hasProducer)
        {
            data.Note(Adaptation.Producers);

            // Redis logs a duplicate too, for its counters. Only an entry that was added has its id in the log.
            if (id is [(byte)'*'])
            {
                return;
            }
        }

        data.Run("XADD", [key, id, .. words.Take(words.Left)]);
        if (trim is not null)
        {
            data.Stream(key)?.Trim(trim.Value, policy);
        }
    }

    /// <summary><c>XTRIM key trimming [policy]</c></summary>
    public static void Trim(RequestWords words, ReplayedData data)
    {
        var stream = data.Stream(words.Take());
        var (trim, policy, _) = TakeTrimming(words);
        words.End();
        stream?.Trim(trim ?? throw words.Wrong(), policy);
    }

    /// <summary><c>XDELEX key [policy] IDS count id...</c></summary>
    public static void Delete(RequestWords words, ReplayedData data)
    {
        var stream = data.Stream(words.Take());
        var (ids, policy) = TakeDeletion(words);
        Array.ForEach(ids, id => stream?.Delete(id, policy));
    }

    /// <summary><c>XACKDEL key group [policy] IDS count id...</c></summary>
    public static void AcknowledgeAndDelete(RequestWords words, ReplayedData data)
    {
        var (stream, group) = TakeGroup(words, data);
        var (ids, policy) = TakeDeletion(words);
        foreach (var id in ids)
        {
            if (group.Pending.Find(id) is { IsNone: false } entry)
            {
                group.Remove(entry);
                stream.Delete(id, policy);
            }
        }
    }

    /// <summary><c>XNACK key group (SILENT | FAIL | FATAL) IDS count id... [RETRYCOUNT count] [FORCE]</c></summary>
    public static void Release(RequestWords words, ReplayedData data)
    {
        var (stream, group) = TakeGroup(words, data);
        var mode = words.TakeKeyword("SILENT", "FAIL", "FATAL");
        long? deliveries = mode == "FATAL" ? long.MaxValue : null;
        var takesNew = false;
        StreamId[]? ids = null;
        while (words.Left > 0 || ids is null)
        {
            switch (words.TakeKeyword("IDS", "RETRYCOUNT", "FORCE"))
            {
                case "IDS":
                    ids = words.TakeCountedIds();
                    break;
                case "RETRYCOUNT":
                    deliveries = words.TakeInteger();
                    break;
                default:
                    takesNew = true;
                    break;
            }
        }

        foreach (var id in ids)
        {
            var entry = group.Pending.Find(id);
            entry = entry.IsNone && takesNew && stream.Has(id) ? group.AddPending(id) : entry;
            if (!entry.IsNone)
            {
                group.Release(entry, deliveries ?? Math.Max(0, entry.Deliveries - (mode == "SILENT" ? 1 : 0)));
                data.Note(Adaptation.ReleasedEntries);
            }
        }
    }

    private static (StreamValue Stream, StreamGroup Group) TakeGroup(RequestWords words, ReplayedData data) =>
        data.Stream(words.Take()) is { } stream && stream.Groups.Find(words.Take()) is { } group ? (stream, group) : throw words.Wrong();

    private static (StreamId[] Ids, ReferencePolicy Policy) TakeDeletion(RequestWords words)
    {
        var policy = TryTakePolicy(words);
        words.TakeKeyword("IDS");
        var ids = words.TakeCountedIds();
        policy ??= TryTakePolicy(words);
        words.End();
        return (ids, policy ?? ReferencePolicy.Keep);
    }

    /// <summary>Takes the options of XADD and XTRIM. A log has the exact outcome of a rough trimming, so its LIMIT means nothing.</summary>
    private static (StreamTrim? Trim, ReferencePolicy Policy, bool HasProducer) TakeTrimming(RequestWords words)
    {
        var (trim, policy, hasProducer) = ((StreamTrim?)null, TryTakePolicy(words), false);
        while (words.TryTakeKeyword("MAXLEN", "MINID", "LIMIT", "IDMP", "IDMPAUTO", "NOMKSTREAM") is { } option)
        {
            switch (option)
            {
                case "MAXLEN" or "MINID":
                    words.TryTakeKeyword("=");
                    trim = option == "MAXLEN" ? new() { MaxLength = words.TakeInteger() } : new StreamTrim { FirstId = words.TakeId() };
                    break;
                case "LIMIT":
                    words.TakeInteger();
                    break;
                case "IDMP" or "IDMPAUTO":
                    words.Take(option == "IDMP" ? 2 : 1);
                    hasProducer = true;
                    break;
            }

            policy ??= TryTakePolicy(words);
        }

        return (trim, policy ?? ReferencePolicy.Keep, hasProducer);
    }

    private static ReferencePolicy? TryTakePolicy(RequestWords words) => words.TryTakeKeyword("KEEPREF", "DELREF", "ACKED") switch
    {
        null => null,
        "DELREF" => ReferencePolicy.Delete,
        "ACKED" => ReferencePolicy.Acknowledged,
        _ => ReferencePolicy.Keep,
    };
}
