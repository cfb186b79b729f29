using System.Text.Json.Serialization;

namespace RedisTopologies.Hosting.Configuration;

/// <summary>The ports of one node, each the same inside and outside.</summary>
/// <param name="Port">The client port.</param>
/// <param name="BusPort">The port of the cluster bus or of Raft, or null where there is none.</param>
internal sealed record NodePorts(int Port, int? BusPort)
{
    private const int Highest = 65_535;

    [JsonIgnore]
    public IReadOnlyList<int> All => BusPort is { } bus ? [Port, bus] : [Port];

    /// <summary>Whether there can be such ports.</summary>
    [JsonIgnore]
    public bool IsPossible => All.All(port => port is > 0 and <= Highest);
}
