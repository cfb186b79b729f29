namespace RaftNode.Store.Streams;

/// <summary>Specifies which entries to trim from the start of a stream.</summary>
/// <param name="MaxLength">The number of entries to keep, or <see langword="null"/> to trim by ID.</param>
/// <param name="FirstId">The lowest ID to keep. Used only if no maximum length is specified.</param>
/// <param name="IsApproximate">Whether trimming is approximate, which is faster because it removes only whole nodes.</param>
/// <param name="Limit">The maximum number of entries to remove, or 0 for no limit.</param>
internal readonly record struct StreamTrim(long? MaxLength, StreamId FirstId, bool IsApproximate, long Limit);
