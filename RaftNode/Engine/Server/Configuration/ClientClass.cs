namespace RaftNode.Server.Configuration;

/// <summary>The client classes that have separate limits in <c>client-output-buffer-limit</c>.</summary>
internal enum ClientClass
{
    Normal,
    Replica,
    PubSub,
}
