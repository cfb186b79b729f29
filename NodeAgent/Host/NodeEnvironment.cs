using NodeAgent.Core.Nodes;
using NodeAgent.Core.Settings;
using NodeAgent.Host.Common;
using NodeAgent.Host.Platform;
using NodeAgent.Host.Server;

namespace NodeAgent.Host;

/// <summary>Holds what a node needs before it owns its data directory.</summary>
internal sealed class NodeEnvironment
{
    /// <summary>Reads the environment and the settings.</summary>
    /// <param name="directory">The directory that has the settings.</param>
    /// <param name="serverCommand">The complete command line of a local node's server. It's empty for a deployed node.</param>
    /// <exception cref="StartException">The settings or the secrets are invalid.</exception>
    public NodeEnvironment(string directory, IReadOnlyList<string> serverCommand)
    {
        Settings = SettingsFile.Read(directory);
        Name = Read("NODE") ?? throw new StartException("NODE is empty. Set it to the name of the node.");
        Secrets = new(Settings.Local is null ? Environment.GetEnvironmentVariable : Read);
        ConfigurationPath = Settings.Local?.ConfigurationPath ?? ServerConfiguration.GetPath(Read("MACHINE"), Read("ZONE"));
        ServerCommand = Settings.Local is null ? [Settings.Command[0], ConfigurationPath, .. Settings.Command.Skip(1)] : serverCommand;
        DataPath = Path.TrimEndingDirectorySeparator(Path.GetFullPath(new ServerSettings(Settings).Get("dir") ?? "."));
        Script = Path.Combine(directory, "script.sh");
        Health = Settings.Local is null ? new(directory, Writer) : null;
    }

    public string Name { get; }

    public NodeSecrets Secrets { get; }

    public AgentSettings Settings { get; }

    public string DataPath { get; }

    public string ConfigurationPath { get; }

    public IReadOnlyList<string> ServerCommand { get; }

    public string Script { get; }

    /// <summary>Gets the thread that writes the files outside the data directory.</summary>
    public EventLoop Writer { get; } = new("Status files");

    /// <summary>Gets the files for the platform's health checks, or null if the node is local. An AppHost asks the agent.</summary>
    public HealthFiles? Health { get; }

    /// <summary>Returns one of the node's variables, or null. A local node ignores the environment, which is the developer's.</summary>
    public string? Read(string variable) => Settings.Local is { } local ? local.Variables.GetValueOrDefault(variable) : Get(variable);

    /// <summary>Returns the value of an environment variable, or null if it's missing or empty.</summary>
    public static string? Get(string variable) => Environment.GetEnvironmentVariable(variable) is { Length: > 0 } value ? value : null;

    public static void Log(string message) => Output.WriteLine($"{Get("NODE")}: {message}");
}
