using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Runtime;

/// <summary>RaftNode as the server of nodes.</summary>
internal static class RaftNodeServer
{
    public const string Installation = "install it with 'dotnet tool install --global RaftNode', or name the program with WithExecutable";

    /// <summary>The build of RaftNode that comes with this library. It runs on all systems through <c>dotnet</c>.</summary>
    private const string PackagedAssembly = "RaftNode.dll";

    /// <summary>The program as it is published, and the command of the .NET tool.</summary>
    private static readonly string[] Names = ["RaftNode", "raftnode"];

    /// <summary>The directory of the RaftNode build that comes with this library.</summary>
    public static readonly string PackagedDirectory =
        FindPackagedDirectory(AppContext.BaseDirectory, typeof(RaftNodeServer).Assembly.Location);

    public static readonly string Found =
        Find(AppContext.BaseDirectory, PackagedDirectory, Environment.GetEnvironmentVariable("PATH") ?? "");

    /// <summary>
    /// Returns the directory into which the build of a C# AppHost copies RaftNode. A TypeScript AppHost has no such build: it loads this
    /// library from the extracted NuGet package, so the package's <c>tools</c> directory is used.
    /// </summary>
    /// <param name="folder">The folder of the AppHost's program.</param>
    /// <param name="library">The path of this assembly, which is empty in a single-file app.</param>
    internal static string FindPackagedDirectory(string folder, string library)
    {
        var copied = Path.Combine(folder, "raftnode-server");
        string[] candidates = [copied, Path.GetFullPath(Path.Combine(Path.GetDirectoryName(library) ?? folder, "../../tools"))];
        return candidates.FirstOrDefault(directory => File.Exists(Path.Combine(directory, PackagedAssembly))) ?? copied;
    }

    /// <summary>
    /// The program that an AppHost has beside it when it references RaftNode, else the one of this library, whose version fits, else the
    /// one on the PATH.
    /// </summary>
    /// <param name="folder">The folder of the AppHost's program.</param>
    /// <param name="packaged">The directory of the build that comes with this library.</param>
    /// <param name="path">The folders in which the system looks for programs.</param>
    internal static string Find(string folder, string packaged, string path)
    {
        var ending = OperatingSystem.IsWindows() ? ".exe" : "";
        string[] beside = [Path.Combine(folder, Names[0] + ending), Path.Combine(packaged, PackagedAssembly)];
        var folders = path.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries);
        return beside.FirstOrDefault(File.Exists)
            ?? Names.FirstOrDefault(name => folders.Any(one => File.Exists(Path.Combine(one, name + ending))))
            ?? Names[0];
    }

    /// <summary>Makes RaftNode the server of a topology. It replaces the programs and images of Redis and Valkey; others stay.</summary>
    public static void RunIn(TopologySettings settings)
    {
        settings.RaftNode = true;
        settings.Executable = IsOfRedis(settings.Executable) ? Found : settings.Executable;
        settings.Image = settings.Image is { } image && IsOfRedis(image.Name) ? null : settings.Image;
    }

    /// <summary>Keeps RaftNode from a topology. One that has it goes back to Redis.</summary>
    public static void KeepFrom(TopologySettings settings)
    {
        if (settings.RaftNode == true)
        {
            (settings.Executable, settings.Image) = (TopologySettings.RedisExecutable, TopologySettings.RedisImage);
        }

        settings.RaftNode = false;
    }

    /// <summary>Whether an executable or an image is the stock one of Redis or Valkey.</summary>
    public static bool IsOfRedis(string path) => Path.GetFileNameWithoutExtension(path)
        is "redis" or "valkey" or TopologySettings.RedisExecutable or TopologySettings.ValkeyExecutable;
}
