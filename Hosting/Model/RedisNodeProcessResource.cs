namespace Aspire.Hosting.ApplicationModel;

/// <summary>A resource that represents a Redis topology node running as a local process.</summary>
/// <param name="name">The name of the resource.</param>
/// <param name="command">The server executable, such as <c>redis-server</c>.</param>
/// <param name="workingDirectory">The directory that contains the node's configuration file and data.</param>
/// <param name="topology">The topology that the node belongs to.</param>
/// <param name="isSentinel">Whether the node is a sentinel.</param>
internal sealed class RedisNodeProcessResource(
    string name, string command, string workingDirectory, RedisTopologyResource topology, bool isSentinel)
    : ExecutableResource(name, command, workingDirectory), IRedisNodeResource
{
    /// <inheritdoc />
    public RedisTopologyResource Topology { get; } = topology;

    /// <inheritdoc />
    public bool IsSentinel { get; } = isSentinel;
}
