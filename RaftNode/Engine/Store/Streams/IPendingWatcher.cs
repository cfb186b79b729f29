namespace RaftNode.Store.Streams;

/// <summary>Observes the pending entries of a group. A change is reported as a removal and an addition.</summary>
internal interface IPendingWatcher
{
    /// <summary>An entry is about to be removed or to change.</summary>
    void Leaving(PendingEntry entry);

    /// <summary>An entry was added or has changed.</summary>
    void Entered(PendingEntry entry);

    /// <summary>The group is about to be freed. Answers whether the watcher has yet to read its entries, and frees it then.</summary>
    bool KeepsGroup();
}
