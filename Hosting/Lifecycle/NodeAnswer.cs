using RedisLib.Resp;

namespace RedisTopologies.Hosting.Lifecycle;

/// <summary>The result of asking one node.</summary>
/// <param name="Node">The name of the node.</param>
/// <param name="Reply">The reply of the node, or null.</param>
/// <param name="Problem">The reason for a missing reply, or empty.</param>
internal sealed record NodeAnswer(string Node, RespValue? Reply, string Problem);
