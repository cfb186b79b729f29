namespace RaftNode.Raft.Transport;

/// <summary>The other end has broken the protocol between members. Only its connection is closed.</summary>
internal sealed class PeerProtocolException(string message, Exception? inner = null) : Exception(message, inner);
