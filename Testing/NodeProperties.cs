namespace RedisTopologies.Testing;

/// <summary>Defines the names of the resource properties that the hosting package uses to publish a node's state.</summary>
internal static class NodeProperties
{
    public const string Prefix = "redis.";
    public const string Role = Prefix + "role";
    public const string Slots = Prefix + "slots";
    public const string Paused = Prefix + "paused";
    public const string Partitioned = Prefix + "partitioned";
    public const string Faults = Prefix + "faults";

    /// <summary>The values of the role property that indicate that a node is currently unavailable.</summary>
    public static readonly IReadOnlyList<string> UnavailableRoles = ["not answering", "paused", "partitioned"];

    /// <summary>The values of the role property that indicate that a node accepts writes.</summary>
    public static readonly IReadOnlyList<string> PrimaryRoles = ["master", "leader"];
}
