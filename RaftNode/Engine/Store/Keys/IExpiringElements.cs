namespace RaftNode.Store.Keys;

/// <summary>Represents a value whose elements can expire individually, such as a hash with field TTLs.</summary>
internal interface IExpiringElements : IStoredValue
{
    /// <summary>
    /// Gets the earliest element expiration time in Unix milliseconds, or <see cref="long.MaxValue"/> if no element has a TTL.
    /// </summary>
    long EarliestExpiry { get; }

    /// <summary>
    /// Gets the latest element expiration time in Unix milliseconds, or <see cref="long.MaxValue"/> if any element has no TTL.
    /// </summary>
    long LatestExpiry { get; }

    /// <summary>
    /// Gets or sets the cutoff time for reads. Elements that expire at or before this time are hidden. A value of 0 hides nothing.
    /// </summary>
    long HiddenUntil { get; set; }

    /// <summary>Removes the element with the earliest expiration time and returns its name.</summary>
    byte[] RemoveEarliest();

    /// <summary>Frees the structures that track expiration times. Call this method when no element has a TTL anymore.</summary>
    void FreeExpiryIndex();
}
