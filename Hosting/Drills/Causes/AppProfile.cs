using System.Text.Json.Serialization;

namespace RedisTopologies.Hosting.Drills.Causes;

[JsonConverter(typeof(JsonStringEnumConverter<AppLanguage>))]
internal enum AppLanguage
{
    Unknown,
    DotNet,
    Node,
    Python,
    Ruby,
    Java,
    Go,
}

/// <summary>Specifies the .NET libraries that an app is known to use.</summary>
[Flags]
internal enum AppFeatures
{
    None = 0,
    OutputCache = 1,

    /// <summary><c>IDistributedCache</c>, either directly or through a library such as HybridCache.</summary>
    DistributedCache = 2,

    /// <summary>The resilience package.</summary>
    Resilience = 4,
    FusionCache = 8,
}

/// <summary>Describes an app's language and Redis clients, which determine the advice for its findings.</summary>
internal sealed record AppProfile(AppLanguage Language, IReadOnlyList<ClientLibrary> Clients)
{
    public static AppProfile Unknown { get; } = new(AppLanguage.Unknown, []);

    public AppFeatures Features { get; init; }
}
