namespace RaftNode.Backups.Layout;

/// <summary>A backup cannot be written or read. The message is meant for the operator and contains no secrets.</summary>
internal sealed class BackupException(string message) : IOException(message)
{
    /// <summary>Whether the store responded, but the object is corrupt or missing.</summary>
    public bool IsDamage { get; init; }
}
