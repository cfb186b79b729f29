using System.Text.Json.Serialization;

namespace RedisTopologies.Hosting.Model.Configuration;

/// <summary>Represents the ports of a node. Each port number is the same inside and outside a container.</summary>
/// <param name="Port">The client port.</param>
/// <param name="BusPort">The cluster bus port or Raft port, or null if the node has none.</param>
internal sealed record NodePorts(int Port, int? BusPort)
{
    private const int MaxPort = 65_535;

    /// <summary>
    /// Gets the additional client port that was assigned when TLS was enabled automatically in this or an earlier run, or null.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? TlsPort { get; init; }

    /// <summary>Gets the port of a local node's agent, or null if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? AgentPort { get; init; }

    [JsonIgnore]
    public IReadOnlyList<int> All => [.. new[] { Port, BusPort, TlsPort, AgentPort }.OfType<int>()];

    /// <summary>Gets a value indicating whether all ports are in the valid range of 1 to 65535.</summary>
    [JsonIgnore]
    public bool IsValid => All.All(port => port is > 0 and <= MaxPort);
}
