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

    /// <summary>The master has sent something that cannot be applied. Only an operator starts the link again.</summary>
    Stopped,
}
