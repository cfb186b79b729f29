namespace RaftNode.Raft.Core.Log;

/// <summary>Reads entries that only the disk still has, for members that lag behind.</summary>
internal interface ILogReader
{
    /// <summary>Reads entries that follow each other.</summary>
    /// <param name="first">The index of the first.</param>
    /// <param name="last">The index of the last that is wanted.</param>
    /// <param name="maxBytes">
    /// The limit for the sum of <see cref="LogEntry.Size"/>. The first entry is returned even if it is larger.
    /// </param>
    /// <param name="entries">The list that the entries are added to, at its end.</param>
    /// <returns>Whether the first was there; when not, or when the disk fails, the member that lags is sent a snapshot.</returns>
    bool TryRead(long first, long last, long maxBytes, List<LogEntry> entries);
}
