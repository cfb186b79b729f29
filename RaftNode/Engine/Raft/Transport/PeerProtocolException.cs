namespace RaftNode.Raft.Transport;

/// <summary>Thrown when a peer violates the node-to-node protocol. Only the connection to that peer is closed.</summary>
internal sealed class PeerProtocolException(string message, Exception? inner = null) : Exception(message, inner);
