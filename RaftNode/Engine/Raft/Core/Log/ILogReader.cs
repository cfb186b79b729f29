namespace RaftNode.Raft.Core.Log;

/// <summary>Reads log entries that are no longer in memory, such as the entries that a lagging follower needs.</summary>
internal interface ILogReader
{
    /// <summary>Reads consecutive log entries from disk.</summary>
    /// <param name="first">The index of the first entry to read.</param>
    /// <param name="last">The index of the last entry to read.</param>
    /// <param name="maxBytes">
    /// The maximum total <see cref="LogEntry.Size"/> of the entries. The first entry is returned even if it is larger.
    /// </param>
    /// <param name="entries">The list to append the entries to.</param>
    /// <returns>
    /// True if the first entry was read. False if it is missing or the read failed, in which case the leader sends a snapshot instead.
    /// </returns>
    bool TryRead(long first, long last, long maxBytes, List<LogEntry> entries);
}
