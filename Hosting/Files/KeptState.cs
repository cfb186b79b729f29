using System.Text.Json;
using System.Text.Json.Serialization;
using RedisLib;
using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Files;

/// <summary>The state that a topology with kept data needs when it starts again.</summary>
/// <param name="Topology">The name of the topology whose data it is.</param>
/// <param name="Mode">The topology's mode. The servers of one mode can not read the data of another.</param>
/// <param name="Runtime">The runtime of its nodes; the data of containers may be in volumes and then nowhere else.</param>
/// <param name="Ports">The ports by node. Nodes know each other by address, so they keep theirs.</param>
/// <param name="Master">
/// The name of the node that was the master last, or null in Cluster and Raft, whose nodes remember by themselves.
/// </param>
/// <param name="InSync">
/// The nodes that have had the master's data and took no writes of their own since. A server that comes back from its append-only file has
/// forgotten of which replication history that is a part, so nothing but this tells a copy from data of its own.
/// </param>
internal sealed record KeptState(
    string Topology,
    RedisMode Mode,
    RedisRuntime Runtime,
    IReadOnlyDictionary<string, NodePorts> Ports,
    string? Master,
    IReadOnlyList<string> InSync)
{
    private static readonly JsonSerializerOptions Json = new()
    {
        WriteIndented = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Converters = { new JsonStringEnumConverter(namingPolicy: null, allowIntegerValues: false) },
    };

    /// <summary>
    /// The nodes in sync that had not fallen behind when the master was last seen: the ones to go on from. Empty when unknown.
    /// </summary>
    public IReadOnlyList<string> Current { get; init; } = [];

    /// <summary>The nodes that the topology consisted of. Empty when unknown.</summary>
    public IReadOnlyList<string> Members { get; init; } = [];

    /// <summary>The number of times that each node has left the topology, for those that ever did.</summary>
    public IReadOnlyDictionary<string, int> Departures { get; init; } = new Dictionary<string, int>();

    /// <summary>The RDB format of the image that the nodes last ran as containers, or null. Files in volumes are out of sight.</summary>
    public int? ContainerFormat { get; init; }

    /// <summary>The port of the relay that leads to the primary, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? RelayPort { get; init; }

    public string ToJson() => JsonSerializer.Serialize(this, Json);

    /// <summary>Reads what <see cref="ToJson"/> wrote.</summary>
    /// <exception cref="JsonException">The text has another form.</exception>
    public static KeptState Parse(string text)
    {
        var state = JsonSerializer.Deserialize<KeptState>(text, Json) ?? throw new JsonException("it is empty");
        return state.Ports.FirstOrDefault(node => node.Value?.IsPossible != true) is { Key: { } wrong }
            ? throw new JsonException($"the ports of {wrong} are none")
            : state;
    }
}
