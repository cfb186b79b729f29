namespace RaftNode.Store.Streams;

/// <summary>Represents a consumer in a stream consumer group.</summary>
/// <param name="name">The name of the consumer.</param>
/// <param name="number">The number that pending entries use to refer to the consumer.</param>
internal sealed class StreamConsumer(byte[] name, int number) : INamed
{
    public const long NeverActive = -1;

    public byte[] Name { get; } = name;

    public int Number { get; } = number;

    /// <summary>Gets or sets the time when the consumer last requested entries, in Unix milliseconds.</summary>
    public long SeenAt { get; set; }

    /// <summary>
    /// Gets or sets the time of the last successful read or claim in Unix milliseconds, or <see cref="NeverActive"/> if there hasn't been
    /// one.
    /// </summary>
    public long ActiveAt { get; set; } = NeverActive;

    /// <summary>Gets the entries that have been delivered to this consumer but not acknowledged.</summary>
    public PendingEntries Pending { get; } = new();
}
