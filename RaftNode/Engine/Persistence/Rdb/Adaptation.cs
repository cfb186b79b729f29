namespace RaftNode.Persistence.Rdb;

/// <summary>
/// Defines the log messages for corrections that are applied to data while it is loaded. None of the corrections loses an entry.
/// </summary>
internal static class Adaptation
{
    public const string StreamLength = "A stream stated a wrong length, as streams of early Redis 5 do. Its entries were counted";
}
