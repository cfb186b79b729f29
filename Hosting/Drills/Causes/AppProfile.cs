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

    // These two values have no effect. They exist so that saved timelines that contain them can be read.
    OutputCache = 1,
    DistributedCache = 2,

    /// <summary>The resilience package is active.</summary>
    Resilience = 4,
    FusionCache = 8,

    /// <summary>The project references the resilience package, but might not call it.</summary>
    ResiliencePackage = 16,
    SignalR = 32,
}

/// <summary>Describes an app's language and Redis clients, which determine the advice for its findings.</summary>
internal sealed record AppProfile(AppLanguage Language, IReadOnlyList<ClientLibrary> Clients)
{
    public static AppProfile Unknown { get; } = new(AppLanguage.Unknown, []);

    public AppFeatures Features { get; init; }

    /// <summary>Gets the cache settings that the startup hook has reported. A list has one entry for each of its values.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> Settings { get; init; } = [];

    public IEnumerable<string> GetSetting(string name) => Settings.Where(setting => setting.Key == name).Select(setting => setting.Value);
}
