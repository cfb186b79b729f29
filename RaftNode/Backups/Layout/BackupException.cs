namespace RaftNode.Backups.Layout;

/// <summary>A backup cannot be written or read. The message is one for the operator, without any secret.</summary>
internal sealed class BackupException(string message) : IOException(message);
