using RaftNode.Store.Tables;

namespace RaftNode.Store.Keys;

/// <summary>
/// Represents a snapshot in progress. The store notifies the snapshot before it modifies or frees data that the snapshot hasn't written
/// yet.
/// </summary>
internal interface ISnapshot
{
    /// <summary>Gets the number of bytes of memory that are retained only because the snapshot still needs them.</summary>
    long RetainedBytes { get; }

    /// <summary>Called before an entry that the snapshot hasn't saved yet is modified or deleted.</summary>
    /// <param name="keys">
    /// The index that contains the entry. The index may have moved to another database since the snapshot started.
    /// </param>
    /// <param name="entry">The entry that is about to change.</param>
    void BeforeChange(HashIndex<EntryLayout> keys, Entry entry);

    /// <summary>
    /// Called before all keys of a database are freed. Returns <see langword="true"/> if the snapshot still needs the keys, in which case
    /// it takes ownership and frees them later.
    /// </summary>
    bool TryRetain(HashIndex<EntryLayout> keys);

    /// <summary>
    /// Called before a large value is freed. Returns <see langword="true"/> if the snapshot still needs the value, in which case it takes
    /// ownership and frees it later.
    /// </summary>
    bool TryRetain(IStoredValue value);
}
