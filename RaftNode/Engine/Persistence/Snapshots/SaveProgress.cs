namespace RaftNode.Persistence.Snapshots;

/// <summary>Tracks the progress of the current snapshot. All values are 0 when no snapshot is in progress.</summary>
internal sealed class SaveProgress
{
    /// <summary>Gets or sets the number of keys processed so far.</summary>
    public long Written { get; set; }

    /// <summary>Gets or sets the number of keys that existed when the snapshot started.</summary>
    public long Total { get; set; }
}
