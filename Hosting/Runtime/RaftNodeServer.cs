using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Runtime;

/// <summary>RaftNode as the server of nodes.</summary>
internal static class RaftNodeServer
{
    /// <summary>The program in the image that its Dockerfile makes, and the user that it runs as there.</summary>
    private const string ProgramInImage = "/app/RaftNode";
    private const int UserInImage = 999;

    /// <summary>
    /// The place of the program beside an AppHost that references this library, which puts it there. It is one build for all systems, which
    /// dotnet runs.
    /// </summary>
    private const string ProgramOfLibrary = "raftnode-server/RaftNode.dll";

    /// <summary>The program as it is published, and the command of the .NET tool.</summary>
    private static readonly string[] Names = ["RaftNode", "raftnode"];

    private static readonly string Found = Find(AppContext.BaseDirectory, Environment.GetEnvironmentVariable("PATH") ?? "");

    /// <summary>
    /// The program that an AppHost has beside it when it references RaftNode, else the one of this library, whose version fits, else the
    /// one on the PATH.
    /// </summary>
    /// <param name="folder">The folder of the AppHost's program.</param>
    /// <param name="path">The folders in which the system looks for programs.</param>
    internal static string Find(string folder, string path)
    {
        var ending = OperatingSystem.IsWindows() ? ".exe" : "";
        string[] beside = [Path.Combine(folder, Names[0] + ending), Path.Combine(folder, ProgramOfLibrary)];
        var folders = path.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries);
        return beside.FirstOrDefault(File.Exists)
            ?? Names.FirstOrDefault(name => folders.Any(one => File.Exists(Path.Combine(one, name + ending))))
            ?? Names[0];
    }

    /// <summary>
    /// Makes RaftNode the server of a topology. Its image is built of its Dockerfile and has the name that its builder gave it.
    /// </summary>
    public static void RunIn(TopologySettings settings)
    {
        settings.Executable = Found;
        settings.Installation = "install it with 'dotnet tool install --global RaftNode', or name the program with WithExecutable";
        settings.ContainerExecutable = ProgramInImage;
        settings.ContainerUser = UserInImage;
        settings.Image = null;
    }
}
