namespace RedisTopologies.Hosting.Dashboard;

/// <summary>A topology's words for the node that takes writes and for those that copy them.</summary>
/// <param name="Master">Such as <c>master</c>.</param>
/// <param name="Replica">Such as <c>replica</c>.</param>
internal sealed record RoleNames(string Master, string Replica)
{
    public static RoleNames OfRedis { get; } = new("master", "replica");
}
