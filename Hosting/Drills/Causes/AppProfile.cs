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

/// <summary>Describes an app's language and Redis clients, which determine the advice for its findings.</summary>
internal sealed record AppProfile(AppLanguage Language, IReadOnlyList<ClientLibrary> Clients)
{
    public static AppProfile Unknown { get; } = new(AppLanguage.Unknown, []);
}
