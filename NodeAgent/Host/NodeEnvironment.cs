using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using NodeAgent.Host.Common;
using NodeAgent.Host.Platform;

namespace NodeAgent.Host;

/// <summary>Holds what a node needs before it owns its data directory.</summary>
internal sealed class NodeEnvironment
{
    /// <summary>Reads the environment, and the settings in the launcher's directory.</summary>
    /// <exception cref="StartException">The settings or the secrets are invalid.</exception>
    public NodeEnvironment(string directory)
    {
        Name = Get("NODE") is { Length: > 0 } name ? name : throw new StartException("NODE is empty. Set it to the name of the node.");
        Secrets = new(Environment.GetEnvironmentVariable);
        Settings = SettingsFile.Read(directory);
        DataPath = Path.TrimEndingDirectorySeparator(Path.GetFullPath(new ServerSettings(Settings).Get("dir") ?? "."));
        Script = Path.Combine(directory, "script.sh");
        Health = new(directory, Writer);
    }

    public string Name { get; }

    public NodeSecrets Secrets { get; }

    public AgentSettings Settings { get; }

    public string DataPath { get; }

    public string Script { get; }

    /// <summary>Gets the thread that writes the files outside the data directory.</summary>
    public EventLoop Writer { get; } = new("Status files");

    public HealthFiles Health { get; }

    /// <summary>Returns the value of an environment variable, or null if it's missing or empty.</summary>
    public static string? Get(string variable) => Environment.GetEnvironmentVariable(variable) is { Length: > 0 } value ? value : null;

    public static void Log(string message) => Output.WriteLine($"{Get("NODE")}: {message}");
}
