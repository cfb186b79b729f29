namespace RaftNode.Raft.Host.Entries;

/// <summary>
/// Thrown when a committed log entry can't be decoded or applied. The error is fatal, because a node that skipped the entry would diverge
/// from the others.
/// </summary>
internal sealed class EntryException(string message, Exception? innerException = null) : Exception(message, innerException);
