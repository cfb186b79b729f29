namespace RaftNode.Server.Features.Replication.Link;

/// <summary>The state of a replica's link to its master.</summary>
internal enum LinkPhase
{
    /// <summary>No master is configured.</summary>
    Off,

    /// <summary>The link is waiting before its next connection attempt.</summary>
    Waiting,
    Connecting,
    Handshake,
    Transfer,
    Loading,
    Streaming,

    /// <summary>
    /// The link has stopped because the master's data can't be applied or may be older than the replica's. An operator must restart it.
    /// </summary>
    Stopped,
}
