using RedisLib.Modes.Cluster;
using RedisLib.Modes.MasterReplica;
using RedisLib.Modes.Raft;
using RedisLib.Modes.Sentinel;

namespace RedisLib.Modes;

/// <summary>The table of the modes.</summary>
internal static class TopologyModes
{
    /// <summary>All modes, in the order of <see cref="RedisMode"/>, whose values are their places.</summary>
    public static IReadOnlyList<TopologyMode> All { get; } =
        [new MasterReplicaMode(), new SentinelMode(), new ClusterMode(), new RaftMode()];

    /// <summary>The mode of a value, or null when there is none.</summary>
    public static TopologyMode? Find(RedisMode mode) => All.ElementAtOrDefault((int)mode);

    /// <summary>The mode that a setting names.</summary>
    /// <param name="mode">The value of the setting.</param>
    /// <param name="setting">The name of the setting, for the error.</param>
    /// <exception cref="RedisConfigurationException">There is no such mode.</exception>
    public static TopologyMode Get(RedisMode mode, string setting = "Redis:Mode") => Find(mode)
        ?? throw new RedisConfigurationException(setting, $"'{mode}' is not a mode: write one of {string.Join(", ", ModeNames.All)}.");
}
