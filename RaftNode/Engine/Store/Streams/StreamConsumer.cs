namespace RaftNode.Store.Streams;

/// <summary>A member of a consumer group.</summary>
/// <param name="name">The consumer's name.</param>
/// <param name="number">The number by which pending entries know it.</param>
internal sealed class StreamConsumer(byte[] name, int number) : INamed
{
    public const long NeverActive = -1;

    public byte[] Name { get; } = name;

    public int Number { get; } = number;

    /// <summary>The time at which the consumer asked for entries last, in milliseconds of Unix time.</summary>
    public long SeenAt { get; set; }

    /// <summary>The time of the last successful read or claim, in Unix milliseconds, or <see cref="NeverActive"/>.</summary>
    public long ActiveAt { get; set; } = NeverActive;

    /// <summary>The entries that it was given and has not acknowledged.</summary>
    public PendingEntries Pending { get; } = new();
}
