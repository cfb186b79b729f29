using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Keys;

/// <summary>A value whose elements are found through an index.</summary>
internal interface IStoredTable : IStoredValue
{
    /// <summary>The observer of each element that is added, changed or removed.</summary>
    IIndexWatcher? Watcher { set; }

    /// <inheritdoc cref="HashIndex{TLayout}.Scan"/>
    ulong Scan(ulong cursor, List<Address> visited);

    /// <inheritdoc cref="HashIndex{TLayout}.ScanOnce"/>
    ulong ScanOnce(ulong cursor, List<Address> visited);
}
