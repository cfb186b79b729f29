namespace RaftNode.Raft.Host.Entries;

/// <summary>A committed entry cannot be read. A server that skipped it would have other data than the rest.</summary>
internal sealed class EntryException(string message, Exception? cause = null) : Exception(message, cause);
