namespace RaftNode.Persistence.Rdb;

/// <summary>
/// Defines the log messages for corrections that are applied to data while it is loaded. None of the corrections loses an entry.
/// </summary>
internal static class LoadCorrections
{
    public const string StreamLength = "Corrected the length of a stream. Early Redis 5 releases could store an incorrect length";
}
