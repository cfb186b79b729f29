namespace RaftNode.Raft.Transport.Handshakes;

/// <summary>Defines the versions of the node-to-node protocol.</summary>
internal static class ProtocolVersions
{
    /// <summary>
    /// The newest protocol version that this build supports. A connection uses the newest version that both nodes support.
    /// </summary>
    public const ushort Newest = Redis8;

    public const ushort Oldest = 1;

    /// <summary>
    /// The protocol version that allows large requests to be split across log entries. The message formats are unchanged.
    /// </summary>
    public const ushort Chunks = 2;

    /// <summary>The protocol version that adds ACL users and replication from an external master to the log and snapshots.</summary>
    public const ushort Users = 3;

    /// <summary>The protocol version that adds Redis 8 commands and per-user retry sessions to the log.</summary>
    public const ushort Redis8 = 4;
}
