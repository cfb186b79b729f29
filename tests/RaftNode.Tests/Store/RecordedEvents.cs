using RaftNode.Store.Keys;

namespace RaftNode.Tests.Store;

/// <summary>A store observer that stands in for the server. It counts expired keys and frees discarded values immediately.</summary>
internal sealed class RecordedEvents : IStoreObserver
{
    public int Expired { get; private set; }

    public void Discarded(IStoredObject value) => value.Free();

    void IStoreObserver.Expired(Keyspace keyspace, ReadOnlySpan<byte> key) => Expired++;
}
