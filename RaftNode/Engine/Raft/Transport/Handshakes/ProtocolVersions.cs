namespace RaftNode.Raft.Transport.Handshakes;

/// <summary>The versions of the protocol between members.</summary>
internal static class ProtocolVersions
{
    /// <summary>The newest version of the protocol that is spoken here. Both ends speak the newest that both know.</summary>
    public const ushort Newest = Redis8;

    public const ushort Oldest = 1;

    /// <summary>From this version on the log may have chunks of long requests. Messages are the same.</summary>
    public const ushort Chunks = 2;

    /// <summary>From this version on the log and snapshots may have ACL users, and a master that the group follows.</summary>
    public const ushort Users = 3;

    /// <summary>Adds the Redis 8 commands and per-user retry sessions to the log.</summary>
    public const ushort Redis8 = 4;
}
