using RedisLib.Resp;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Represents the result of sending a command to one node.</summary>
/// <param name="Node">The name of the node.</param>
/// <param name="Reply">The node's reply, or null if the command failed.</param>
/// <param name="Error">The error message, or an empty string if the command succeeded.</param>
internal sealed record NodeReply(string Node, RespValue? Reply, string Error);
