using RedisLib.Modes.Cluster;
using RedisLib.Modes.MasterReplica;
using RedisLib.Modes.Raft;
using RedisLib.Modes.Sentinel;

namespace RedisLib.Modes;

/// <summary>Provides the registry of supported topology modes.</summary>
internal static class TopologyModes
{
    /// <summary>Gets all modes, indexed by their <see cref="RedisMode"/> values.</summary>
    public static IReadOnlyList<TopologyMode> All { get; } =
        [new MasterReplicaMode(), new SentinelMode(), new ClusterMode(), new RaftMode()];

    /// <summary>Returns the implementation of the specified mode, or null if the value isn't defined.</summary>
    public static TopologyMode? Find(RedisMode mode) => All.ElementAtOrDefault((int)mode);

    /// <summary>Returns the implementation of a configured mode.</summary>
    /// <param name="mode">The configured mode.</param>
    /// <param name="setting">The setting name to include in the error message.</param>
    /// <exception cref="RedisConfigurationException">The mode isn't defined.</exception>
    public static TopologyMode Get(RedisMode mode, string setting = "Redis:Mode") => Find(mode)
        ?? throw new RedisConfigurationException(setting, $"'{mode}' is not a valid mode. Use one of {string.Join(", ", ModeNames.All)}.");
}
