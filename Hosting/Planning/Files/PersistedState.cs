using System.Text.Json;
using System.Text.Json.Serialization;
using RedisLib;
using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Planning.Files;

/// <summary>Represents the state that is saved between runs for a topology with persistent data.</summary>
/// <param name="Topology">The name of the topology that owns the data.</param>
/// <param name="Mode">The mode of the topology. Data written in one mode can't be used in another.</param>
/// <param name="Runtime">The runtime of the nodes. Data that containers wrote to volumes isn't available to processes.</param>
/// <param name="Ports">The ports of each node. Nodes identify each other by address, so the ports are reused.</param>
/// <param name="Master">The last primary according to version 0.7 or earlier, or null once the nodes have their own records.</param>
/// <param name="InSync">The nodes that had copied that primary, and had no writes of their own.</param>
internal sealed record PersistedState(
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
    /// Gets the in-sync nodes that were up to date when the master was last seen and are therefore safe to restart from. Empty if unknown.
    /// </summary>
    public IReadOnlyList<string> Current { get; init; } = [];

    /// <summary>
    /// Gets the sentinels' configuration epoch when version 0.7 last promoted a node, or null. A sentinel's file is newer than
    /// <see cref="Master"/> only if it has a higher epoch.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? SupersededEpoch { get; init; }

    /// <summary>Gets a value indicating whether some nodes may have data without a record, and the last primary isn't known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool RolesUnknown { get; init; }

    /// <summary>Gets the names of the nodes that were part of the topology. Empty if unknown.</summary>
    public IReadOnlyList<string> Members { get; init; } = [];

    /// <summary>Gets the number of times each node has been removed from the topology. Nodes that were never removed are omitted.</summary>
    public IReadOnlyDictionary<string, int> Departures { get; init; } = new Dictionary<string, int>();

    /// <summary>
    /// Gets the RDB version of the container image that the nodes last ran, or null. It is recorded because files in volumes can't be
    /// inspected directly.
    /// </summary>
    public int? ContainerFormat { get; init; }

    /// <summary>Gets the port of the relay that forwards to the primary, or null if no port was saved.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? RelayPort { get; init; }

    /// <summary>Gets the ports of the fault relay in front of a persistent server, or null if there was none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public NodePorts? FaultRelayPorts { get; init; }

    /// <summary>Gets the counts that the AppHost declared, or null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DeclaredSize? Declared { get; init; }

    /// <summary>Gets the number of masters that the topology had, or null if unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Masters { get; init; }

    /// <summary>Gets the resize that hadn't finished, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PendingResize? Resize { get; init; }

    /// <summary>Returns the nodes that were part of the topology. A file without <see cref="Members"/> had no spare nodes.</summary>
    public IEnumerable<string> GetMembers() => Members.Count > 0 ? Members : Ports.Keys;

    public string ToJson() => JsonSerializer.Serialize(this, Json);

    /// <summary>Parses the JSON produced by <see cref="ToJson"/>.</summary>
    /// <exception cref="JsonException">The text isn't a valid state file.</exception>
    public static PersistedState Parse(string text)
    {
        var state = JsonSerializer.Deserialize<PersistedState>(text, Json) ?? throw new JsonException("the file contains no state");
        return state.Ports.FirstOrDefault(node => node.Value?.IsValid != true) is { Key: { } invalid }
            ? throw new JsonException($"the ports of {invalid} are invalid")
            : state;
    }
}
