using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Planning.Agent;

/// <summary>Provides the agent and its .NET runtime to the nodes on this machine.</summary>
internal static class LocalAgent
{
    /// <summary>The volume from which all container nodes on an engine run .NET. It's kept between runs.</summary>
    public const string RuntimeVolume = "redis-topologies-runtime";

    /// <summary>The name of a container node's launcher in its configuration directory.</summary>
    public const string LauncherFile = "node.sh";

    /// <summary>The directory in a process node's own that has its settings. The agent leaves hidden directories in place.</summary>
    public const string SettingsDirectory = ".agent";

    private const string AssemblyFile = "NodeAgent.dll";

    /// <summary>The timeout for copying the runtime, which includes pulling its image.</summary>
    private static readonly TimeSpan CopyTimeout = TimeSpan.FromMinutes(10);

    /// <summary>The agent's ReadyToRun image, which the package has only for the platform on which it was built.</summary>
    private static readonly string Precompiled = $"{RuntimeInformation.RuntimeIdentifier}/{AssemblyFile}";

    private static readonly Lazy<string> Directory = new(() =>
        EmbeddedProgram.Extract("agent", EmbeddedFile.Exists(Precompiled) ? Precompiled : AssemblyFile, "NodeAgent.runtimeconfig.json"));

    private static readonly ConcurrentDictionary<string, Lazy<Task<ProcessResult>>> Copies = new(StringComparer.Ordinal);

    /// <summary>Gets the <c>dotnet</c> executable of the AppHost's own runtime. A TypeScript AppHost may have none on the PATH.</summary>
    public static string Dotnet { get; } = Path.GetFullPath(
        Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../..", OperatingSystem.IsWindows() ? "dotnet.exe" : "dotnet"))
        is var path && File.Exists(path) ? path : "dotnet";

    /// <summary>Gets the command that precedes the server's command line in a container.</summary>
    public static string[] ContainerCommand => ["/bin/sh", $"{NodeConfiguration.ContainerConfigurationDirectory}/{LauncherFile}", "start"];

    /// <summary>Returns the arguments of <see cref="Dotnet"/> that precede the server's command line.</summary>
    public static string[] GetArguments(string nodeDirectory) =>
        ["exec", Path.Combine(Directory.Value, AssemblyFile), Path.Combine(nodeDirectory, SettingsDirectory), "start"];

    /// <summary>Copies the runtime from an image to <see cref="RuntimeVolume"/>, unless this process has already done so.</summary>
    /// <exception cref="DistributedApplicationException">The runtime couldn't be copied.</exception>
    public static async Task CopyRuntimeAsync(string image, CancellationToken cancellationToken)
    {
        // The lock keeps two AppHosts from writing the volume at the same time.
        string[] command =
        [
            Machine.ContainerRuntime.Command, "run", "--rm", "--network", "none", "--user", "0",
            "--volume", $"{RuntimeVolume}:{NodeRuntime.Directory}", "--entrypoint", "flock", image,
            NodeRuntime.Directory, "sh", "-c", NodeRuntime.Script.ReplaceLineEndings("\n"),
        ];
        var copy = Copies.GetOrAdd(image, _ => new(() => ProcessRunner.Default.RunAsync(command, null, CopyTimeout, default)));
        if (await copy.Value.WaitAsync(cancellationToken).ConfigureAwait(false) is { Succeeded: false } result)
        {
            Copies.TryRemove(image, out _);
            throw new DistributedApplicationException(
                $"the nodes need the .NET runtime from the image {image}. Pull that image, or set Workloads:Defaults:RuntimeImage to a "
                + $"copy of it. {result.Output} {result.Error}");
        }
    }
}
