namespace RedisTopologies.Hosting.Drills.Apps;

/// <summary>Finds the NuGet packages that a .NET project depends on.</summary>
internal static class ProjectPackages
{
    private const string AssetsFile = "project.assets.json";

    /// <summary>The maximum size of a file that lists dependencies. A large project's assets file has a few megabytes.</summary>
    private const int MaxFileBytes = 32 * 1024 * 1024;

    /// <summary>Determines whether a project depends on a package, even indirectly.</summary>
    public static bool Has(IResource resource, string package) =>
        FindProject(resource) is { } project && GetDependencyFiles(project).Select(Read).FirstOrDefault(one => one is not null) is { } text
        && (text.Contains($"\"{package}/", StringComparison.OrdinalIgnoreCase)
            || text.Contains($"Include=\"{package}", StringComparison.OrdinalIgnoreCase));

    /// <summary>
    /// Returns the name of the two-tier cache library that a project uses, or null if it uses none. FusionCache is checked first, because
    /// it can serve as the implementation of HybridCache.
    /// </summary>
    public static string? FindLocalCache(IResource resource) => Has(resource, "ZiggyCreatures.FusionCache") ? "FusionCache"
        : Has(resource, "Microsoft.Extensions.Caching.Hybrid") ? "HybridCache"
        : null;

    public static string? FindProject(IResource resource) =>
        resource.IsContainer() ? null : resource.Annotations.OfType<IProjectMetadata>().LastOrDefault()?.ProjectPath;

    /// <summary>Returns the paths of NuGet's assets file in the default layout and the artifacts layout, and then the project.</summary>
    private static IEnumerable<string> GetDependencyFiles(string project)
    {
        var directory = Path.GetDirectoryName(project);
        yield return Path.Join(directory, "obj", AssetsFile);
        foreach (var parent in AppFiles.GetAncestors(directory))
        {
            yield return Path.Join(parent, "artifacts", "obj", Path.GetFileNameWithoutExtension(project), AssetsFile);
        }

        yield return project;
    }

    private static string? Read(string path) => AppFiles.TryRead(path, MaxFileBytes);
}
