using Aspire.Hosting.Publishing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Configures azd to build the RaftNode image, which isn't available in a public registry.</summary>
internal static class RaftNodeImage
{
    /// <summary>The configuration key for the path to a RaftNode source checkout, relative to the AppHost.</summary>
    /// <remarks>
    /// An AppHost with a project reference to this package needs the setting, because azd runs a Debug build of the AppHost and the
    /// RaftNode binaries in that build aren't optimized.
    /// </remarks>
    private const string SourceSetting = "RaftNodeSource";

    private const string SourceDockerfile = "RaftNode/Dockerfile";

    /// <summary>
    /// The Dockerfile for the RaftNode binaries that ship with this package. The executable path and user match RaftNode/Dockerfile.
    /// </summary>
    private const string PackagedDockerfile = """
        FROM mcr.microsoft.com/dotnet/aspnet:11.0
        COPY . /app
        RUN printf '#!/bin/sh\nexec dotnet /app/RaftNode.dll "$@"\n' >/app/RaftNode && chmod -R a+rX /app && chmod a+x /app/RaftNode
        USER 999:999
        WORKDIR /data
        ENTRYPOINT ["/app/RaftNode"]

        """;

    /// <summary>Gets the directory that contains the RaftNode binaries that ship with this package.</summary>
    private static string PackagedDirectory => RaftNodeServer.PackagedDirectory;

    /// <summary>Creates the optional azd parameter that specifies a prebuilt image.</summary>
    public static ParameterResource CreateParameter(RedisTopologyResource topology) =>
        new($"{topology.Name}-image", _ => topology.Settings.PublishedImage.ToString());

    /// <summary>
    /// Returns whether azd must build the topology's image. This is the case when neither the AppHost nor the azd image parameter specifies
    /// an image.
    /// </summary>
    public static bool IsBuiltFor(RedisTopologyResource topology, IServiceProvider services)
    {
        var parameter = CreateParameter(topology).Name;
        return topology.Settings.Image is null
            && string.IsNullOrEmpty(GetSetting(services, AzdParameters.GetVariableName(parameter)))
            && AzdParameters.FindFile(GetAppHostDirectory(services), parameter) is null;
    }

    /// <summary>Verifies that the files needed to build the topology's image exist. Does nothing if the image is prebuilt.</summary>
    /// <exception cref="DistributedApplicationException">A required file is missing.</exception>
    public static void Validate(RedisTopologyResource topology, IServiceProvider services)
    {
        var (file, advice) = GetSourceDirectory(services) is { } source
            ? (Path.Combine(source, SourceDockerfile), $"Set {SourceSetting} to the root of a RaftNode checkout, or remove the setting.")
            : (Path.Combine(PackagedDirectory, "RaftNode.dll"), "Rebuild the AppHost, or specify an image with WithImage.");
        if (IsBuiltFor(topology, services) && !File.Exists(file))
        {
            throw new DistributedApplicationException(
                $"{topology.Name}: the RaftNode image can't be built because {file} doesn't exist. {advice}");
        }
    }

    /// <summary>Writes the <c>build</c> object of a container's manifest entry.</summary>
    public static async Task WriteBuildAsync(ManifestPublishingContext context)
    {
        context.Writer.WriteStartObject("build");
        if (GetSourceDirectory(context.ExecutionContext.Services) is { } source)
        {
            WritePaths(context, source, Path.Combine(source, SourceDockerfile));
            context.Writer.WriteStartObject("args");
            context.Writer.WriteString("SDK_IMAGE", "mcr.microsoft.com/dotnet/sdk:11.0");
            context.Writer.WriteEndObject();
        }
        else
        {
            var dockerfile = BicepEntry.GetPath(context, "raftnode.Dockerfile");
            await File.WriteAllTextAsync(dockerfile, PackagedDockerfile, context.CancellationToken).ConfigureAwait(false);
            WritePaths(context, PackagedDirectory, dockerfile);
        }

        context.Writer.WriteEndObject();
    }

    private static string GetAppHostDirectory(IServiceProvider services) => GetSetting(services, "AppHost:Directory")!;

    private static string? GetSourceDirectory(IServiceProvider services) =>
        GetSetting(services, SourceSetting) is { Length: > 0 } source ? Path.GetFullPath(source, GetAppHostDirectory(services)) : null;

    private static string? GetSetting(IServiceProvider services, string key) => services.GetRequiredService<IConfiguration>()[key];

    private static void WritePaths(ManifestPublishingContext context, string directory, string dockerfile)
    {
        context.Writer.WriteString("context", context.GetManifestRelativePath(directory));
        context.Writer.WriteString("dockerfile", context.GetManifestRelativePath(dockerfile));
    }
}
