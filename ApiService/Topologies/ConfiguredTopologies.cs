using System.Collections.Frozen;
using System.Diagnostics.CodeAnalysis;
using RedisLib;

namespace ApiService.Topologies;

/// <summary>
/// Holds the API's Redis connections by name, along with the default connection for routes that don't specify a mode. The primary
/// connection for each mode is named after that mode.
/// </summary>
internal sealed class ConfiguredTopologies
{
    private readonly FrozenDictionary<string, IRedisConnection> _byName;
    private readonly IConfiguration _configuration;

    public ConfiguredTopologies(IReadOnlyList<IRedisConnection> connections, string defaultName, IConfiguration configuration)
    {
        _configuration = configuration;
        All = connections;
        _byName = connections.ToFrozenDictionary(connection => connection.Name, StringComparer.OrdinalIgnoreCase);
        Default = _byName[defaultName];
        Cluster = _byName.GetValueOrDefault(ModeNames.Of(RedisMode.Cluster)) as IRedisClusterConnection;
    }

    /// <summary>Gets all configured connections. Connections named after a mode come first, in <see cref="RedisMode"/> order.</summary>
    public IReadOnlyList<IRedisConnection> All { get; }

    /// <summary>Gets the default connection, which is selected by the <c>Redis:Mode</c> setting.</summary>
    public IRedisConnection Default { get; }

    /// <summary>Gets the Redis Cluster connection, or <see langword="null"/> if none is configured.</summary>
    public IRedisClusterConnection? Cluster { get; }

    public bool TryGet(string name, [NotNullWhen(true)] out IRedisConnection? connection) => _byName.TryGetValue(name, out connection);

    /// <summary>
    /// Sets <c>ReadFrom</c> to <c>Replica</c> unless it's configured, so that responses show replication at work. A Raft group prefers
    /// its leader, because a follower read needs an extra round trip.
    /// </summary>
    public static void ReadFromReplicasByDefault(IConfiguration configuration, string name)
    {
        var setting = $"Redis:{name}:ReadFrom";
        if ((configuration[setting] ?? configuration["Redis:ReadFrom"]) is null)
        {
            var isRaft = RedisSettings.Read(configuration, name).Mode == RedisMode.Raft;
            configuration[setting] = isRaft ? nameof(ReadPreference.PreferMaster) : nameof(ReadPreference.Replica);
        }
    }

    /// <summary>
    /// Returns a message explaining why the AppHost didn't start a topology, or <see langword="null"/> if the AppHost gave no reason.
    /// </summary>
    public static string? GetNotStartedReason(IConfiguration configuration, string name) =>
        configuration[$"NotStarted:{name}"] is { Length: > 0 } cause ? $"'{name}' was not started. {cause}." : null;

    /// <summary>Returns the error message for an unknown connection name. The message lists the available connections.</summary>
    public string GetNotFoundMessage(string name)
    {
        var configured = string.Join(", ", All.Select(connection => connection.Name));
        if (GetNotStartedReason(_configuration, name) is { } cause)
        {
            return $"{cause} Available topologies: {configured}.";
        }

        return ModeNames.TryParse(name, out _)
            ? $"'{name}' is not configured. Set ConnectionStrings:{name} to use it. Available topologies: {configured}."
            : $"'{name}' is neither a mode ({string.Join(", ", ModeNames.All)}) nor a configured connection name. "
                + $"Available topologies: {configured}.";
    }
}
