namespace RaftNode.Raft.Core.Roles;

/// <summary>Tracks a snapshot that is being sent to a follower, one chunk at a time.</summary>
/// <param name="content">The metadata of the snapshot. The transfer continues with this snapshot even if a newer snapshot is taken.</param>
internal sealed class SnapshotSending(SnapshotContent content)
{
    private bool _isUnderWay;
    private TimeSpan _sentAt;

    public SnapshotContent Content => content;

    /// <summary>Gets the number of bytes that the follower has received.</summary>
    public long Offset { get; private set; }

    /// <summary>Gets the size of the snapshot in bytes, or null until the first chunk has been read.</summary>
    public long? Total { get; private set; }

    /// <summary>Gets a value indicating whether the chunk at <see cref="Offset"/> is being read from disk.</summary>
    public bool IsWanted { get; private set; }

    /// <summary>Gets a value indicating whether the follower has received all chunks.</summary>
    public bool IsComplete => Offset == Total;

    /// <summary>
    /// Determines whether the chunk at <see cref="Offset"/> should be sent, either for the first time or after a timeout.
    /// </summary>
    public bool IsDue(TimeSpan now, TimeSpan patience) => !IsWanted && (!_isUnderWay || now - _sentAt >= patience);

    public void Want() => IsWanted = true;

    /// <summary>Records that the chunk at <see cref="Offset"/> was sent.</summary>
    public void Sent(long total, TimeSpan now)
    {
        IsWanted = false;
        _isUnderWay = true;
        _sentAt = now;
        Total = total;
    }

    /// <summary>
    /// Records the number of bytes that the follower has received. The number can decrease if the follower restarted the transfer.
    /// </summary>
    public void Has(long offset)
    {
        if (offset != Offset && offset >= 0 && offset <= (Total ?? 0))
        {
            Offset = offset;
            IsWanted = false;
            _isUnderWay = false;
        }
    }
}
