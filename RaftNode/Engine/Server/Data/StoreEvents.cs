using RaftNode.Commands;
using RaftNode.Server.Blocking;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Data;

/// <summary>
/// Handles store events, such as expiration and eviction, by updating statistics, propagating the change and notifying observers.
/// </summary>
internal sealed class StoreEvents(
    KeyspaceEvents events, BlockedClients blocked, Propagation propagation, ServerStatistics statistics, Reclaimer reclaimer)
    : IStoreObserver
{
    public void Expired(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        statistics.ExpiredKeys++;
        propagation.Removed(keyspace.Number, key);
        events.Notify(KeyEvents.Expired, "expired"u8, keyspace, key);
        events.Expired(keyspace, key);
        blocked.KeyRemoving(keyspace, key);
    }

    public void Evicted(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        statistics.EvictedKeys++;
        propagation.Removed(keyspace.Number, key);
        events.Changed(keyspace, key, changer: null);
        events.Notify(KeyEvents.Evicted, "evicted"u8, keyspace, key);
        blocked.KeyRemoving(keyspace, key);
    }

    public void ElementExpired(Keyspace keyspace, ReadOnlySpan<byte> key, ReadOnlySpan<byte> name, bool isLast)
    {
        propagation.FieldExpired(keyspace.Number, key, name);
        events.Notify(KeyEvents.Hash, "hexpired"u8, keyspace, key);
        events.Changed(keyspace, key, changer: null);
        if (isLast)
        {
            events.Notify(KeyEvents.Generic, "del"u8, keyspace, key);
        }
    }

    public void Hidden(Keyspace keyspace, ReadOnlySpan<byte> key) => events.Hidden(keyspace, key);

    public void Created(Keyspace keyspace, ReadOnlySpan<byte> key) => events.Notify(KeyEvents.New, "new"u8, keyspace, key);

    public void Missed(Keyspace keyspace, ReadOnlySpan<byte> key) => events.Notify(KeyEvents.Miss, "keymiss"u8, keyspace, key);

    public void Discarded(IStoredObject value) => reclaimer.Reclaim(value);
}
