using RedisTopologies.Hosting.Files;

namespace RedisTopologies.Hosting.Drills.Caches;

/// <summary>Disables the memory tier of HybridCache and FusionCache in .NET projects, by starting them with a startup hook.</summary>
internal static class LocalCacheSwitch
{
    private const string HooksVariable = "DOTNET_STARTUP_HOOKS";
    private const string HookFile = "RedisTopologies.Hosting.StartupHook.dll";
    private const string AssetsFile = "project.assets.json";

    /// <summary>The maximum size of a file that lists dependencies. A large project's assets file has a few megabytes.</summary>
    private const int MaxFileBytes = 32 * 1024 * 1024;

    /// <summary>The libraries and their packages. FusionCache is first, because an app that has both can use it as a HybridCache.</summary>
    private static readonly (string Name, string Package)[] Libraries =
        [("FusionCache", "ZiggyCreatures.FusionCache"), ("HybridCache", "Microsoft.Extensions.Caching.Hybrid")];

    private static readonly TopologyDirectory HookDirectory = new(TemporaryRoot.NewPath(), "drill", isPersistent: false);

    /// <summary>Disables the memory tier in each start of the projects until the result is disposed. Other resources are ignored.</summary>
    /// <exception cref="DistributedApplicationException">The hook can't be saved.</exception>
    public static IDisposable Disable(IEnumerable<IResource> resources)
    {
        // Aspire evaluates the annotations again for each start. It caches a result in the annotation, so projects can't share one.
        var hook = SaveHook();
        var annotations = resources.Where(resource => FindProject(resource) is not null).Distinct().ToDictionary(
            resource => resource,
            _ => new EnvironmentCallbackAnnotation((Dictionary<string, object> variables) => variables[HooksVariable] =
                new HookList(variables.GetValueOrDefault(HooksVariable) ?? Environment.GetEnvironmentVariable(HooksVariable), hook)));
        foreach (var (resource, annotation) in annotations)
        {
            resource.Annotations.Add(annotation);
        }

        return new Scope(annotations);
    }

    /// <summary>Returns "HybridCache" or "FusionCache" if a project depends on that library, even indirectly, and otherwise null.</summary>
    public static string? FindLibrary(IResource resource) =>
        FindProject(resource) is { } project && GetDependencyFiles(project).Select(Read).FirstOrDefault(one => one is not null) is { } text
            ? Array.Find(Libraries, library => text.Contains($"\"{library.Package}/", StringComparison.OrdinalIgnoreCase)
                || text.Contains($"Include=\"{library.Package}", StringComparison.OrdinalIgnoreCase)).Name
            : null;

    private static string? FindProject(IResource resource) =>
        resource.IsContainer() ? null : resource.Annotations.OfType<IProjectMetadata>().LastOrDefault()?.ProjectPath;

    /// <summary>Returns the paths of NuGet's assets file in the default layout and the artifacts layout, and then the project.</summary>
    private static IEnumerable<string> GetDependencyFiles(string project)
    {
        var directory = Path.GetDirectoryName(project);
        yield return Path.Join(directory, "obj", AssetsFile);
        for (; !string.IsNullOrEmpty(directory); directory = Path.GetDirectoryName(directory))
        {
            yield return Path.Join(directory, "artifacts", "obj", Path.GetFileNameWithoutExtension(project), AssetsFile);
        }

        yield return project;
    }

    private static string? Read(string path)
    {
        try
        {
            return new FileInfo(path) is { Exists: true, Length: > 0 and <= MaxFileBytes } ? File.ReadAllText(path) : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Saves the hook until the AppHost exits, because a process that's still starting would fail without the file.</summary>
    private static string SaveHook()
    {
        try
        {
            HookDirectory.Acquire();
            ExitCleanup.Shared.RemoveDirectoryAtExit(HookDirectory);

            // Each drill has its own copy, because an app may have loaded an earlier one.
            var directory = Path.Join(HookDirectory.Path, Path.GetRandomFileName());
            PrivateFiles.CreateDirectory(directory);
            using var hook = typeof(LocalCacheSwitch).Assembly.GetManifestResourceStream(HookFile)!;
            using var file = File.Create(Path.Join(directory, HookFile));
            hook.CopyTo(file);
            return file.Name;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or DistributedApplicationException)
        {
            throw new DistributedApplicationException(
                $"The drill can't disable local caches. Check that {Path.GetTempPath()} is writable and has free space.", failure);
        }
    }

    /// <summary>Appends a hook to the app's own hooks, which can be text or a value that Aspire resolves, such as a parameter.</summary>
    private sealed class HookList(object? existing, string hook) : IValueProvider
    {
        public async ValueTask<string?> GetValueAsync(CancellationToken cancellationToken = default)
        {
            var hooks = existing is IValueProvider value ? await value.GetValueAsync(cancellationToken).ConfigureAwait(false) : existing;
            return $"{hooks}{Path.PathSeparator}{hook}".TrimStart(Path.PathSeparator);
        }
    }

    private sealed class Scope(Dictionary<IResource, EnvironmentCallbackAnnotation> annotations) : IDisposable
    {
        public void Dispose()
        {
            foreach (var (resource, annotation) in annotations)
            {
                resource.Annotations.Remove(annotation);
            }
        }
    }
}
