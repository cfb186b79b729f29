using Aspire.Hosting.Publishing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Describes how azd builds the RaftNode image, which no public registry has.</summary>
internal static class RaftNodeImage
{
    /// <summary>
    /// The setting with the path of a RaftNode source checkout, relative to the AppHost. An AppHost that references this project needs it,
    /// because azd runs the AppHost's Debug build and the copy of RaftNode next to it isn't optimized.
    /// </summary>
    private const string SourceSetting = "RaftNodeSource";

    private const string SourceDockerfile = "RaftNode/Dockerfile";

    /// <summary>Puts the executable at the same path, and runs it as the same user, as RaftNode/Dockerfile.</summary>
    private const string PackagedDockerfile = """
        FROM mcr.microsoft.com/dotnet/aspnet:10.0
        COPY . /app
        RUN printf '#!/bin/sh\nexec dotnet /app/RaftNode.dll "$@"\n' >/app/RaftNode && chmod -R a+rX /app && chmod a+x /app/RaftNode
        USER 999:999
        WORKDIR /data
        ENTRYPOINT ["/app/RaftNode"]

        """;

    /// <summary>The directory of the RaftNode build that comes with this package.</summary>
    private static string PackagedDirectory => Runtime.RaftNodeServer.PackagedDirectory;

    /// <summary>The optional azd parameter that names a prebuilt image.</summary>
    public static ParameterResource ParameterOf(RedisTopologyResource topology) =>
        new($"{topology.Name}-image", _ => topology.Settings.PublishedImage.ToString());

    /// <summary>Whether azd builds the topology's image: neither the AppHost nor azd's image parameter names one.</summary>
    public static bool IsBuiltFor(RedisTopologyResource topology, IServiceProvider services)
    {
        var parameter = ParameterOf(topology).Name;
        return topology.Settings.Image is null
            && string.IsNullOrEmpty(Setting(services, AzdParameters.VariableOf(parameter)))
            && AzdParameters.FindFile(AppHostDirectory(services), parameter) is null;
    }

    /// <summary>Checks that the files to build the topology's image from exist, if azd builds it.</summary>
    /// <exception cref="DistributedApplicationException">A file is missing.</exception>
    public static void Validate(RedisTopologyResource topology, IServiceProvider services)
    {
        var (file, advice) = SourceDirectory(services) is { } source
            ? (Path.Combine(source, SourceDockerfile), $"Set {SourceSetting} to the root of a RaftNode checkout, or remove the setting.")
            : (Path.Combine(PackagedDirectory, "RaftNode.dll"), "Rebuild the AppHost, or name an image with WithImage.");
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
        if (SourceDirectory(context.ExecutionContext.Services) is { } source)
        {
            WritePaths(context, source, Path.Combine(source, SourceDockerfile));
            context.Writer.WriteStartObject("args");
            context.Writer.WriteString("SDK_IMAGE", "mcr.microsoft.com/dotnet/sdk:10.0");
            context.Writer.WriteEndObject();
        }
        else
        {
            var dockerfile = BicepEntry.PathOf(context, "raftnode.Dockerfile");
            await File.WriteAllTextAsync(dockerfile, PackagedDockerfile, context.CancellationToken).ConfigureAwait(false);
            WritePaths(context, PackagedDirectory, dockerfile);
        }

        context.Writer.WriteEndObject();
    }

    private static string AppHostDirectory(IServiceProvider services) => Setting(services, "AppHost:Directory")!;

    private static string? SourceDirectory(IServiceProvider services) =>
        Setting(services, SourceSetting) is { Length: > 0 } source ? Path.GetFullPath(source, AppHostDirectory(services)) : null;

    private static string? Setting(IServiceProvider services, string key) => services.GetRequiredService<IConfiguration>()[key];

    private static void WritePaths(ManifestPublishingContext context, string directory, string dockerfile)
    {
        context.Writer.WriteString("context", context.GetManifestRelativePath(directory));
        context.Writer.WriteString("dockerfile", context.GetManifestRelativePath(dockerfile));
    }
}
