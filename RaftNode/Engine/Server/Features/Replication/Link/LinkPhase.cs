namespace RaftNode.Server.Features.Replication.Link;

/// <summary>The state of the link to a master.</summary>
internal enum LinkPhase
{
    /// <summary>There is no master.</summary>
    Off,

    /// <summary>The link rests before its next attempt.</summary>
    Waiting,
    Connecting,
    Handshake,
    Transfer,
    Loading,
    Streaming,

    /// <summary>The master's data can't be applied, or may be older than the replica's. Only an operator starts the link again.</summary>
    Stopped,
}
