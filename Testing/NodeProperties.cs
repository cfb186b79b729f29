namespace RedisTopologies.Testing;

/// <summary>The properties in which the hosting package publishes the state of a node.</summary>
internal static class NodeProperties
{
    public const string Prefix = "redis.";
    public const string Role = Prefix + "role";
    public const string Slots = Prefix + "slots";
    public const string Paused = Prefix + "paused";
    public const string Partitioned = Prefix + "partitioned";

    /// <summary>The words in place of the role of a node that has no part in its topology now.</summary>
    public static readonly IReadOnlyList<string> AbsentRoles = ["not answering", "paused", "partitioned"];

    /// <summary>The words for a node that takes writes.</summary>
    public static readonly IReadOnlyList<string> MasterRoles = ["master", "leader"];
}
