using ApiService.Clients;
using RedisLib;

namespace ApiService.Topologies;

/// <summary>Provides extension methods that register a Redis connection for each connection string with a known mode.</summary>
internal static class TopologiesExtensions
{
    private const string ModeSetting = "Redis:Mode";

    /// <summary>Registers the Redis connections and their health checks.</summary>
    /// <exception cref="RedisConfigurationException">A setting is missing or invalid.</exception>
    public static void AddTopologies(this WebApplicationBuilder builder)
    {
        var names = RedisSettings.Names(builder.Configuration);
        var defaultMode = DefaultMode(builder.Configuration, names);

        // Set the defaults first, because a connection also reads the settings of its migration target.
        foreach (var name in names)
        {
            ConfiguredTopologies.ReadFromReplicasByDefault(builder.Configuration, name);
        }

        foreach (var name in names)
        {
            builder.AddRedisConnection(name);
            builder.Services.AddHealthChecks().AddRedisConnection(name);
        }

        builder.Services.AddSingleton(services => new ConfiguredTopologies(
            [.. names.Select(name => services.GetRequiredKeyedService<IRedisConnection>(name))],
            ModeNames.Of(defaultMode),
            builder.Configuration));
    }

    /// <summary>
    /// Creates the connections eagerly, so that invalid settings fail at startup and the first request doesn't have to wait to connect.
    /// </summary>
    public static void ConnectTopologies(this WebApplication app) => app.Services.GetRequiredService<ConfiguredTopologies>();

    /// <summary>Returns the mode to use for routes that don't specify one.</summary>
    private static RedisMode DefaultMode(ConfigurationManager configuration, IReadOnlyList<string> configured)
    {
        if (configured.Count == 0)
        {
            throw new RedisConfigurationException(
                "ConnectionStrings",
                $"No topology is configured. Set ConnectionStrings:NAME for one or more of {string.Join(", ", ModeNames.All)}, " +
                "or use an environment that sets one, such as DOTNET_ENVIRONMENT=RedisSentinel.");
        }

        var setting = SettingText.Clean(configuration[ModeSetting]);
        if (!ModeNames.TryParse(setting, out var mode))
        {
            throw new RedisConfigurationException(
                ModeSetting, $"'{setting}' is not a valid mode. Use one of {string.Join(", ", ModeNames.All)}.");
        }

        var name = ModeNames.Of(mode);
        if (!configured.Contains(name) && ConfiguredTopologies.GetNotStartedReason(configuration, name) is { } cause)
        {
            throw new RedisConfigurationException(
                ModeSetting,
                $"{cause} Alternatively, use one of {string.Join(", ", configured.Intersect(ModeNames.All, StringComparer.Ordinal))}.");
        }

        return configured.Contains(name)
            ? mode
            : throw new RedisConfigurationException(
                $"ConnectionStrings:{name}",
                "The connection string for the default mode is missing. "
                + $"Set it, or set {ModeSetting} to one of {string.Join(", ", configured)}.");
    }
}
