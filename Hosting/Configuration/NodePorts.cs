using System.Text.Json.Serialization;

namespace RedisTopologies.Hosting.Configuration;

/// <summary>The ports of one node, each the same inside and outside.</summary>
/// <param name="Port">The client port.</param>
/// <param name="BusPort">The port of the cluster bus or of Raft, or null where there is none.</param>
internal sealed record NodePorts(int Port, int? BusPort)
{
    private const int Highest = 65_535;

    /// <summary>The further client port of TLS that has come on by itself, in this run or an earlier one; else null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? TlsPort { get; init; }

    [JsonIgnore]
    public IReadOnlyList<int> All => [.. new[] { Port, BusPort, TlsPort }.OfType<int>()];

    /// <summary>Whether there can be such ports.</summary>
    [JsonIgnore]
    public bool IsPossible => All.All(port => port is > 0 and <= Highest);
}
