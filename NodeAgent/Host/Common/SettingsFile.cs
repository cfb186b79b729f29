using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;

namespace NodeAgent.Host.Common;

/// <summary>Reads the settings that the launcher unpacks, or that an AppHost writes.</summary>
internal static class SettingsFile
{
    /// <summary>Reads settings.json in a directory.</summary>
    /// <exception cref="StartException">The file is invalid.</exception>
    public static AgentSettings Read(string directory)
    {
        var path = Path.Combine(directory, "settings.json");
        var settings = RecordJson.Read(File.ReadAllBytes(path), new AgentSettings { Kind = NodeKind.Standalone, Topology = "" });
        return settings is { Topology.Length: > 0 } and ({ Command.Count: > 0 } or { Local: not null })
            ? settings
            : throw new StartException($"{path} is invalid. Publish the topology again.");
    }
}
