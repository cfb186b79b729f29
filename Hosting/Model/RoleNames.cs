namespace RedisTopologies.Hosting.Model;

/// <summary>Holds the terms that a topology uses for its node roles.</summary>
/// <param name="Master">The term for the node that accepts writes, such as <c>master</c> or <c>leader</c>.</param>
/// <param name="Replica">The term for a node that replicates the writes, such as <c>replica</c> or <c>follower</c>.</param>
internal sealed record RoleNames(string Master, string Replica)
{
    public static RoleNames Default { get; } = new("master", "replica");
}
