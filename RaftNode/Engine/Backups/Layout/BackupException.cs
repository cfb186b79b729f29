namespace RaftNode.Backups.Layout;

/// <summary>Thrown when a backup can't be written or read. The message is intended for operators and contains no secrets.</summary>
internal sealed class BackupException(string message) : IOException(message)
{
    /// <summary>Gets a value indicating whether the store responded but the object is corrupt or missing.</summary>
    public bool IsCorruption { get; init; }
}
