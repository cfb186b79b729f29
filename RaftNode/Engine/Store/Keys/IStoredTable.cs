using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Keys;

/// <summary>Represents a stored value whose elements are kept in a hash index.</summary>
internal interface IStoredTable : IStoredValue
{
    /// <summary>Sets the observer that is notified when an element is added, changed, or removed.</summary>
    IIndexWatcher? Watcher { set; }

    /// <inheritdoc cref="HashIndex{TLayout}.Scan"/>
    ulong Scan(ulong cursor, List<Address> visited);

    /// <inheritdoc cref="HashIndex{TLayout}.ScanOnce"/>
    ulong ScanOnce(ulong cursor, List<Address> visited);
}
