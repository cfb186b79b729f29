namespace RaftNode.Persistence.Snapshots;

/// <summary>The progress of the snapshot that is being taken; all 0 when there is none.</summary>
internal sealed class SavingProgress
{
    /// <summary>The number of keys that it has come to.</summary>
    public long Written { get; set; }

    /// <summary>The number of keys that there were when it began.</summary>
    public long Total { get; set; }
}
