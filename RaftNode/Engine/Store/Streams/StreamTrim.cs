namespace RaftNode.Store.Streams;

/// <summary>The entries to take off the beginning of a stream.</summary>
/// <param name="MaxLength">The number of entries that may stay; null when ids decide.</param>
/// <param name="FirstId">Entries with lower ids are removed, where there is no length.</param>
/// <param name="IsRough">Whether only whole nodes are removed, which is fast.</param>
/// <param name="Limit">The most entries that are removed; 0 for all.</param>
internal readonly record struct StreamTrim(long? MaxLength, StreamId FirstId, bool IsRough, long Limit);
