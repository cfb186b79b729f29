namespace RaftNode.Persistence.Snapshots;

/// <summary>
/// Represents the destination of a snapshot, used from the snapshot writer thread. Disposing it without calling <see cref="Commit"/>
/// discards the data.
/// </summary>
internal interface ISnapshotTarget : IDisposable
{
    Stream Stream { get; }

    /// <summary>Flushes all written data to disk. This method can block for a long time.</summary>
    /// <exception cref="IOException">The flush failed, so the data may not be on disk.</exception>
    void Complete();

    /// <summary>
    /// Blocks after <see cref="Complete"/> until the snapshot may be committed. Only the snapshot of a Raft node needs to wait.
    /// </summary>
    /// <exception cref="OperationCanceledException">The snapshot was canceled while waiting.</exception>
    void WaitForApproval(CancellationToken cancellation)
    {
    }

    /// <summary>Makes this snapshot the current one. Call this method after <see cref="Complete"/>.</summary>
    /// <exception cref="IOException">The commit failed, or a power loss could restore the previous snapshot.</exception>
    void Commit();
}
