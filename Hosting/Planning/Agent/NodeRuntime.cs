namespace RedisTopologies.Hosting.Planning.Agent;

/// <summary>Describes the container that copies the .NET runtime to a volume for the nodes' agents. See <c>runtime.sh</c>.</summary>
internal static class NodeRuntime
{
    public const string DefaultImage = "mcr.microsoft.com/dotnet/runtime:11.0";

    /// <summary>The path at which the runtime container and the nodes mount the volume.</summary>
    public const string Directory = "/node-runtime";

    /// <summary>The name of the published script. The underscore keeps it from matching the script of a topology.</summary>
    public const string ScriptFile = "_runtime.sh";

    /// <summary>The argument that keeps the script running after it has copied the runtime.</summary>
    public const string Stay = "stay";

    /// <summary>The file that the script creates in its own container when it has finished, if it keeps running.</summary>
    public const string MarkerFile = "/tmp/runtime-copied";

    public static string Script => EmbeddedFile.Read("runtime.sh");
}
