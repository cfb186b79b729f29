namespace RaftNode.Raft.Core.Roles;

/// <summary>A snapshot on its way to a member, one part at a time.</summary>
/// <param name="content">The snapshot. It is sent to its end even if a newer one is taken meanwhile (E8).</param>
internal sealed class SnapshotSending(SnapshotContent content)
{
    private bool _isUnderWay;
    private TimeSpan _sentAt;

    public SnapshotContent Content => content;

    /// <summary>The number of bytes that the member has.</summary>
    public long Offset { get; private set; }

    /// <summary>The length of the snapshot, once the first part was read.</summary>
    public long? Total { get; private set; }

    /// <summary>Whether the part at <see cref="Offset"/> is being read from the disk.</summary>
    public bool IsWanted { get; private set; }

    /// <summary>Whether all parts have arrived.</summary>
    public bool IsComplete => Offset == Total;

    /// <summary>Whether the part at <see cref="Offset"/> should be sent, for the first time or again.</summary>
    public bool IsDue(TimeSpan now, TimeSpan patience) => !IsWanted && (!_isUnderWay || now - _sentAt >= patience);

    public void Want() => IsWanted = true;

    /// <summary>The part at <see cref="Offset"/> was sent.</summary>
    public void Sent(long total, TimeSpan now)
    {
        IsWanted = false;
        _isUnderWay = true;
        _sentAt = now;
        Total = total;
    }

    /// <summary>The member has this many bytes, more or (when it began anew) less than before.</summary>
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
