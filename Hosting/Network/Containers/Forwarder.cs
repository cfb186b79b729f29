using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Network.Containers;

/// <summary>Provides the files that run the forwarder in a container. See <c>Native/forwarder.c</c> for the program.</summary>
internal static class Forwarder
{
    /// <summary>The directory in the container that holds the files.</summary>
    public const string Directory = "/redis-topologies";

    public const string Executable = $"{Directory}/{ExecutableName}";
    public const string Configuration = $"{Directory}/{ConfigurationName}";

    private const string ExecutableName = "forwarder";
    private const string ConfigurationName = "forwarder.conf";

    /// <summary>The mode of files that any user can read. The user that a container runs as isn't always known.</summary>
    private const UnixFileMode Readable = UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private const UnixFileMode Runnable = Readable | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    private static readonly Lazy<string> ExecutableOnHost = new(() => Extract(Machine.ContainerRuntime.IsArm), isThreadSafe: true);

    /// <summary>Gets the engine's arguments that let the forwarder listen on an address that the container doesn't have.</summary>
    public static string[] AddAddressArguments => ["--cap-add", "NET_ADMIN"];

    /// <summary>Returns the executable and its configuration file, for copying to <see cref="Directory"/>.</summary>
    public static IEnumerable<ContainerFileSystemItem> GetFiles(ForwarderRoutes routes) =>
    [
        new ContainerFile { Name = ExecutableName, SourcePath = ExecutableOnHost.Value, Mode = Runnable },
        new ContainerFile { Name = ConfigurationName, Contents = routes.ToText(), Mode = Readable },
    ];

    /// <summary>Writes an embedded executable to a file, and returns the path. Aspire can copy binary content only from a file.</summary>
    /// <param name="isArm">Whether the engine runs on Arm64. An executable for the engine's processor also runs in emulated images.</param>
    internal static string Extract(bool isArm)
    {
        var file = $"{ExecutableName}-{(isArm ? "arm64" : "x64")}";
        return Path.Combine(EmbeddedProgram.Extract(ExecutableName, file), file);
    }
}
