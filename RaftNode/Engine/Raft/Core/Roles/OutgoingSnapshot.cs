namespace RaftNode.Raft.Core.Roles;

/// <summary>Tracks a snapshot that is being sent to a follower, one chunk at a time.</summary>
/// <param name="content">The metadata of the snapshot. The transfer continues with this snapshot even if a newer snapshot is taken.</param>
internal sealed class OutgoingSnapshot(SnapshotMetadata content)
{
    private bool _isInFlight;
    private TimeSpan _sentAt;

    public SnapshotMetadata Content => content;

    /// <summary>Gets the number of bytes that the follower has received.</summary>
    public long Offset { get; private set; }

    /// <summary>Gets the size of the snapshot in bytes, or null until the first chunk has been read.</summary>
    public long? Total { get; private set; }

    /// <summary>Gets a value indicating whether the chunk at <see cref="Offset"/> is being read from disk.</summary>
    public bool IsReadPending { get; private set; }

    /// <summary>Gets a value indicating whether the follower has received all chunks.</summary>
    public bool IsComplete => Offset == Total;

    /// <summary>
    /// Determines whether the chunk at <see cref="Offset"/> should be sent, either for the first time or after a timeout.
    /// </summary>
    public bool IsDue(TimeSpan now, TimeSpan timeout) => !IsReadPending && (!_isInFlight || now - _sentAt >= timeout);

    public void BeginRead() => IsReadPending = true;

    /// <summary>Records that the chunk at <see cref="Offset"/> was sent.</summary>
    public void RecordSent(long total, TimeSpan now)
    {
        IsReadPending = false;
        _isInFlight = true;
        _sentAt = now;
        Total = total;
    }

    /// <summary>
    /// Records the number of bytes that the follower has received. The number can decrease if the follower restarted the transfer.
    /// </summary>
    public void RecordReceived(long offset)
    {
        if (offset != Offset && offset >= 0 && offset <= (Total ?? 0))
        {
            Offset = offset;
            IsReadPending = false;
            _isInFlight = false;
        }
    }
}
