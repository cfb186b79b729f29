namespace RaftNode.Store.Streams;

/// <summary>Observes the pending entries of a consumer group. A modification is reported as a removal followed by an addition.</summary>
internal interface IPendingWatcher
{
    /// <summary>Called before a pending entry is removed or modified.</summary>
    void OnRemoving(PendingEntry entry);

    /// <summary>Called after a pending entry is added or modified.</summary>
    void OnAdded(PendingEntry entry);

    /// <summary>
    /// Called before the consumer group is freed. Returns <see langword="true"/> if the watcher still needs to read its entries, in which
    /// case the watcher frees the group later.
    /// </summary>
    bool TryRetainGroup();
}
