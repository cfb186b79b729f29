namespace RaftNode.Persistence.Snapshots;

/// <summary>
/// The target of a snapshot; a thread of its own uses it. Disposed of without <see cref="Commit"/> it leaves nothing behind.
/// </summary>
internal interface ISnapshotTarget : IDisposable
{
    Stream Stream { get; }

    /// <summary>Brings all that was written to the disk, which may take a while.</summary>
    /// <exception cref="IOException">The data may not be on the disk.</exception>
    void Complete();

    /// <summary>Waits after <see cref="Complete"/> until the snapshot may count. Only a member's snapshot has to wait.</summary>
    /// <exception cref="OperationCanceledException">The snapshot was cancelled first.</exception>
    void WaitForApproval(CancellationToken cancellation)
    {
    }

    /// <summary>Lets the snapshot count from now on, after <see cref="Complete"/>.</summary>
    /// <exception cref="IOException">The commit failed, or a power loss may bring the previous snapshot back.</exception>
    void Commit();
}
