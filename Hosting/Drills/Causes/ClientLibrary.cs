namespace RedisTopologies.Hosting.Drills.Causes;

/// <summary>Identifies a Redis client library by the name and version that it reports to the server.</summary>
internal sealed record ClientLibrary(string Name, string? Version)
{
    public override string ToString() => $"{Name} {Version}".TrimEnd();

    public bool IsOlderThan(Version version) => System.Version.TryParse(Version, out var own) && own < version;
}
