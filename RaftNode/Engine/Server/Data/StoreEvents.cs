using RaftNode.Commands;
using RaftNode.Server.Blocking;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Data;

/// <summary>
/// Handles store events, such as expiration and eviction, by updating statistics, propagating the change and notifying observers.
/// </summary>
internal sealed class StoreEvents(
    KeyspaceEvents news, BlockedClients blocked, Propagation propagation, ServerStatistics statistics, Reclaimer reclaimer)
    : IStoreObserver
{
    public void Expired(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        statistics.ExpiredKeys++;
        propagation.Removed(keyspace.Number, key);
        news.Notify(KeyEvents.Expired, "expired"u8, keyspace, key);
        news.Expired(keyspace, key);
        blocked.KeyLost(keyspace, key);
    }

    public void Evicted(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        statistics.EvictedKeys++;
        propagation.Removed(keyspace.Number, key);
        news.Changed(keyspace, key, changer: null);
        news.Notify(KeyEvents.Evicted, "evicted"u8, keyspace, key);
        blocked.KeyLost(keyspace, key);
    }

    public void ElementExpired(Keyspace keyspace, ReadOnlySpan<byte> key, ReadOnlySpan<byte> name, bool isLast)
    {
        propagation.FieldExpired(keyspace.Number, key, name);
        news.Notify(KeyEvents.Hash, "hexpired"u8, keyspace, key);
        news.Changed(keyspace, key, changer: null);
        if (isLast)
        {
            news.Notify(KeyEvents.Generic, "del"u8, keyspace, key);
        }
    }

    public void Hidden(Keyspace keyspace, ReadOnlySpan<byte> key) => news.Hidden(keyspace, key);

    public void Created(Keyspace keyspace, ReadOnlySpan<byte> key) => news.Notify(KeyEvents.New, "new"u8, keyspace, key);

    public void Missed(Keyspace keyspace, ReadOnlySpan<byte> key) => news.Notify(KeyEvents.Miss, "keymiss"u8, keyspace, key);

    public void Discarded(IStoredObject value) => reclaimer.Take(value);
}
