using System.Text.Json;
using RedisTopologies.Hosting.Drills.Causes;

namespace RedisTopologies.Hosting.Drills.Apps;

/// <summary>Infers an app's language and Redis clients.</summary>
internal static class AppProfiler
{
    /// <summary>The number of directories that are searched for a package. A workspace installs packages a few levels up.</summary>
    private const int MaxDirectories = 4;

    /// <summary>The maximum size of a <c>package.json</c> file, more than ten times that of the clients.</summary>
    private const int MaxManifestBytes = 64 * 1024;

    private static readonly (string Name, AppFeatures Feature)[] Packages =
    [
        (ResilienceFix.Package, AppFeatures.ResiliencePackage),
        ("ZiggyCreatures.FusionCache", AppFeatures.FusionCache),
        ("Microsoft.AspNetCore.SignalR.StackExchangeRedis", AppFeatures.SignalR),
    ];

    private static readonly (string Package, string Client)[] NodeClients = [("ioredis", "ioredis"), ("redis", "node-redis")];

    /// <summary>Returns the profile of an app. Files that can't be read are ignored.</summary>
    /// <param name="resource">The app's resource, or null if it has none.</param>
    /// <param name="reported">The clients that have identified themselves to the server.</param>
    public static AppProfile Describe(IResource? resource, IReadOnlyList<ClientLibrary> reported)
    {
        if (reported.Select(KnownClient.Find).FirstOrDefault(client => client is not null) is { } known)
        {
            var features = Packages.Where(one => resource is not null && ProjectPackages.Has(resource, one.Name));
            return new(known.Language, reported) { Features = features.Aggregate(AppFeatures.None, (all, one) => all | one.Feature) };
        }

        var executable = resource?.Annotations.OfType<ExecutableAnnotation>().LastOrDefault();
        var language = FromType(resource?.GetType()) ?? FromCommand(executable?.Command);
        return language == AppLanguage.Node && reported.Count == 0 && executable is not null
            ? new(language, FindNodeClient(executable.WorkingDirectory))
            : new(language, reported);
    }

    /// <summary>Matches a resource type by name, because this package doesn't reference the integrations that define the types.</summary>
    private static AppLanguage? FromType(Type? type) => type?.Name switch
    {
        null => null,
        nameof(ProjectResource) => AppLanguage.DotNet,
        "JavaScriptAppResource" or "NodeAppResource" => AppLanguage.Node,
        "PythonAppResource" => AppLanguage.Python,
        "JavaAppResource" or "JavaAppExecutableResource" or "JavaAppContainerResource" => AppLanguage.Java,
        "GoAppResource" or "GolangAppExecutableResource" => AppLanguage.Go,
        _ => FromType(type.BaseType),
    };

    private static AppLanguage FromCommand(string? command) => Path.GetFileName(command)?.Split('.')[0].ToLowerInvariant() switch
    {
        "dotnet" => AppLanguage.DotNet,
        "node" or "nodejs" or "npm" or "npx" or "pnpm" or "yarn" or "tsx" or "ts-node" or "nodemon" => AppLanguage.Node,
        "python" or "python3" or "py" or "uv" or "poetry" or "gunicorn" or "uvicorn" or "flask" or "celery" or "rq" => AppLanguage.Python,
        "ruby" or "ruby3" or "bundle" or "rails" or "rake" or "puma" or "sidekiq" => AppLanguage.Ruby,
        "java" or "mvn" or "mvnw" or "gradle" or "gradlew" => AppLanguage.Java,
        "go" => AppLanguage.Go,
        _ => AppLanguage.Unknown,
    };

    /// <summary>Returns the nearest installed client, or none if there are several, because the app could use any of them.</summary>
    private static ClientLibrary[] FindNodeClient(string? workingDirectory)
    {
        foreach (var directory in AppFiles.GetAncestors(Path.TrimEndingDirectorySeparator(workingDirectory ?? "")).Take(MaxDirectories))
        {
            var installed = NodeClients
                .Select(one => new ClientLibrary(one.Client, ReadVersion(Path.Join(directory, "node_modules", one.Package))))
                .Where(client => client.Version is not null)
                .ToArray();
            if (installed.Length > 0)
            {
                return installed.Length == 1 ? installed : [];
            }
        }

        return [];
    }

    private static string? ReadVersion(string package)
    {
        try
        {
            var json = AppFiles.TryRead(Path.Join(package, "package.json"), MaxManifestBytes);
            var manifest = json is null ? null : JsonSerializer.Deserialize<Manifest>(json, JsonSerializerOptions.Web);
            return Version.TryParse(manifest?.Version?.Split('-', '+')[0], out var version) ? version.ToString() : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private sealed record Manifest(string? Version);
}
