using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Planning.LocalMachine;

/// <summary>Reads and writes the files in a volume by using a short-lived container.</summary>
/// <param name="name">The name of the volume.</param>
/// <param name="image">A container image that includes a shell.</param>
internal sealed class ContainerVolume(string name, ContainerImage image)
{
    private const string MountPath = NodeConfiguration.ContainerDataDirectory;

    /// <summary>The timeout for container runtime commands. It is long enough to pull the image or copy several gigabytes.</summary>
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromMinutes(10);

    /// <summary>The error messages that Docker and Podman return from <c>cp</c> if the source file doesn't exist.</summary>
    private static readonly string[] MissingFileErrors = ["Could not find the file", "No such container:path", "could not be found on"];

    private string Image => DefaultRegistry.Qualify(image).ToString();

    /// <summary>Determines whether a volume exists.</summary>
    /// <exception cref="IOException">The container runtime reported an error.</exception>
    public static bool Exists(string name) =>
        Run("volume", "ls", "--quiet").Split('\n', StringSplitOptions.TrimEntries).Contains(name, StringComparer.Ordinal);

    /// <summary>Returns the name of a running container that has the volume or directory mounted, or null if there is none.</summary>
    /// <inheritdoc cref="Exists"/>
    public static string? FindRunningContainer(string name) => Run("ps", "--format", "{{.Names}}", "--filter", $"volume={name}")
        .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).FirstOrDefault();

    /// <summary>Returns the names of the running and stopped containers that match a filter such as <c>volume=data</c>.</summary>
    /// <inheritdoc cref="Exists"/>
    public static string[] ListContainers(string filter) =>
        Run("ps", "--all", "--format", "{{.Names}}", "--filter", filter).Split('\n', StringSplitOptions.TrimEntries);

    /// <summary>Reads a file from the newest running or stopped container that has the volume or directory mounted.</summary>
    /// <returns>The lines of the file, or an empty array if there is no such container or file.</returns>
    /// <inheritdoc cref="Exists"/>
    public static string[] ReadFromContainer(string name, string path)
    {
        var container = Run("ps", "--all", "--quiet", "--filter", $"volume={name}").Split('\n')[0].Trim();
        return container.Length == 0 ? [] : ReadLines(container, path) ?? [];
    }

    /// <summary>Lists the name, size and modification time of each file that matches the shell patterns, one file per line.</summary>
    /// <inheritdoc cref="Exists"/>
    public string List(string patterns) => Run(
        "run", "--rm", "--network", "none", "--volume", $"{name}:{MountPath}:ro", "--entrypoint", "/bin/sh", Image,
        "-c", $"cd {MountPath} && for file in {patterns}; do [ ! -f \"$file\" ] || stat -c '%n %s %Y' \"$file\" || exit; done");

    /// <summary>Copies all files from the volume to a local directory.</summary>
    /// <inheritdoc cref="Exists"/>
    public void CopyTo(string directory) => WithContainer(container => Run("cp", $"{container}:{MountPath}/.", directory));

    /// <summary>Copies a local directory into the volume, creating the volume if necessary.</summary>
    /// <inheritdoc cref="Exists"/>
    public void CopyFrom(string directory) => WithContainer(container => Run("cp", directory, $"{container}:{MountPath}"));

    /// <summary>Runs a command of the container runtime, and returns its output.</summary>
    /// <inheritdoc cref="Exists"/>
    public static string Run(params string[] arguments)
    {
        var command = Machine.ContainerRuntime.Command;
        var result = ProcessRunner.Run(CommandTimeout, command, arguments);
        return result.Succeeded ? result.Output : throw new IOException($"'{command} {arguments[0]}' failed: {result.Error}");
    }

    private static string[]? ReadLines(string container, string path)
    {
        var directory = Directory.CreateTempSubdirectory();
        try
        {
            var copy = Path.Combine(directory.FullName, "copy");
            Run("cp", $"{container}:{path}", copy);
            return File.ReadAllLines(copy);
        }
        catch (IOException failure) when (MissingFileErrors.Any(error => failure.Message.Contains(error, StringComparison.Ordinal)))
        {
            return null;
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    private T WithContainer<T>(Func<string, T> use)
    {
        var container = Run("create", "--volume", $"{name}:{MountPath}", "--entrypoint", "/bin/sh", Image);
        try
        {
            return use(container);
        }
        finally
        {
            Run("rm", container);
        }
    }
}
