namespace RedisTopologies.Hosting.Model;

/// <summary>Holds the terms that a topology uses for its node roles.</summary>
/// <param name="Primary">The term for the node that accepts writes, such as <c>primary</c> or <c>leader</c>.</param>
/// <param name="Replica">The term for a node that replicates the writes, such as <c>replica</c> or <c>follower</c>.</param>
/// <param name="Master">The server's own term for the primary. Programs read it from the resource properties.</param>
internal sealed record RoleNames(string Primary, string Replica, string Master)
{
    public static RoleNames Default { get; } = new("primary", "replica", "master");
}
