namespace RedisTopologies.Hosting.Dashboard;

/// <summary>The words of a topology for who takes the writes and who copies them.</summary>
/// <param name="Master">Such as <c>master</c>.</param>
/// <param name="Replica">Such as <c>replica</c>.</param>
internal sealed record RoleNames(string Master, string Replica)
{
    public static RoleNames OfRedis { get; } = new("master", "replica");
}
