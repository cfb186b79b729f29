using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Planning.LocalMachine;

/// <summary>Locates the RaftNode executable and configures topologies to use it.</summary>
internal static class RaftNodeServer
{
    public const string InstallInstructions =
        "install it with 'dotnet tool install --global RaftNode', or specify its path with WithExecutable";

    /// <summary>The file name of the RaftNode assembly included in this package. It runs on any platform through <c>dotnet</c>.</summary>
    private const string PackagedAssembly = "RaftNode.dll";

    /// <summary>The possible executable names: the name of the published app and the command name of the .NET tool.</summary>
    private static readonly string[] Names = ["RaftNode", "raftnode"];

    /// <summary>The directory that contains the RaftNode build included in this package.</summary>
    public static readonly string PackagedDirectory =
        FindPackagedDirectory(AppContext.BaseDirectory, typeof(RaftNodeServer).Assembly.Location);

    public static readonly string ExecutablePath =
        Find(AppContext.BaseDirectory, PackagedDirectory, Environment.GetEnvironmentVariable("PATH") ?? "");

    /// <summary>Finds the directory that contains the packaged RaftNode build.</summary>
    /// <remarks>
    /// Building a C# AppHost copies RaftNode to the output directory. A TypeScript AppHost loads this library from the extracted NuGet
    /// package instead, so the package's <c>tools</c> directory is used.
    /// </remarks>
    /// <param name="baseDirectory">The base directory of the AppHost.</param>
    /// <param name="library">The path of this assembly, which is empty in a single-file app.</param>
    internal static string FindPackagedDirectory(string baseDirectory, string library)
    {
        var copied = Path.Combine(baseDirectory, "raftnode-server");
        string[] candidates = [copied, Path.GetFullPath(Path.Combine(Path.GetDirectoryName(library) ?? baseDirectory, "../../tools"))];
        return candidates.FirstOrDefault(directory => File.Exists(Path.Combine(directory, PackagedAssembly))) ?? copied;
    }

    /// <summary>
    /// Finds the RaftNode executable. Looks in the AppHost's output directory first, then for the build included in this package, and
    /// finally on the PATH.
    /// </summary>
    /// <param name="baseDirectory">The base directory of the AppHost.</param>
    /// <param name="packaged">The directory of the build included in this package.</param>
    /// <param name="path">The value of the PATH environment variable.</param>
    internal static string Find(string baseDirectory, string packaged, string path)
    {
        var extension = OperatingSystem.IsWindows() ? ".exe" : "";
        string[] candidates = [Path.Combine(baseDirectory, Names[0] + extension), Path.Combine(packaged, PackagedAssembly)];
        var directories = path.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries);
        return candidates.FirstOrDefault(File.Exists)
            ?? Names.FirstOrDefault(name => directories.Any(one => File.Exists(Path.Combine(one, name + extension))))
            ?? Names[0];
    }

    /// <summary>
    /// Configures a topology to run RaftNode. Standard Redis and Valkey executables and images are replaced, but custom ones are kept.
    /// </summary>
    public static void Enable(TopologySettings settings)
    {
        settings.RaftNode = true;
        settings.Executable = IsStandardServer(settings.Executable) ? ExecutablePath : settings.Executable;
        settings.Image = settings.Image is { } image && IsStandardServer(image.Name) ? null : settings.Image;
    }

    /// <summary>
    /// Prevents a topology from using RaftNode. If RaftNode was already selected, the default Redis executable and image are restored.
    /// </summary>
    public static void Disable(TopologySettings settings)
    {
        if (settings.RaftNode == true)
        {
            (settings.Executable, settings.Image) = (TopologySettings.RedisExecutable, TopologySettings.RedisImage);
        }

        settings.RaftNode = false;
    }

    /// <summary>Determines whether a name refers to a standard Redis or Valkey executable or image.</summary>
    public static bool IsStandardServer(string path) => Path.GetFileNameWithoutExtension(path)
        is "redis" or "valkey" or TopologySettings.RedisExecutable or TopologySettings.ValkeyExecutable;
}
