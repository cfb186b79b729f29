using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Drills.Apps;

/// <summary>Starts .NET projects with a hook that reports their cache settings, and that can disable their memory caches.</summary>
internal static class StartupHooks
{
    private const string HooksVariable = "DOTNET_STARTUP_HOOKS";
    private const string HookFile = "RedisTopologies.Hosting.StartupHook.dll";

    private static readonly TopologyDirectory HookDirectory = new(TemporaryRoot.NewPath(), "drill", isPersistent: false);

    /// <summary>Adds the hook to each start of the projects until the result is disposed. Other resources are ignored.</summary>
    /// <exception cref="DistributedApplicationException">The hook can't be saved.</exception>
    public static IDisposable Add(IEnumerable<IResource> resources, bool disablesLocalCache)
    {
        // Aspire evaluates the annotations again for each start. It caches a result in the annotation, so projects can't share one.
        var projects = resources.Where(resource => ProjectPackages.FindProject(resource) is not null).Distinct().ToList();
        var hook = projects.Count > 0 ? SaveHook() : string.Empty;
        var annotations = projects.ToDictionary(
            resource => resource,
            _ => new EnvironmentCallbackAnnotation((Dictionary<string, object> variables) =>
            {
                var existing = variables.GetValueOrDefault(HooksVariable) ?? Environment.GetEnvironmentVariable(HooksVariable);
                variables[HooksVariable] = new HookList(existing, hook);
                variables["REDIS_DRILL_NO_LOCAL_CACHE"] = $"{disablesLocalCache}";
            }));
        foreach (var (resource, annotation) in annotations)
        {
            resource.Annotations.Add(annotation);
        }

        return new Scope(annotations);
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
            using var hook = typeof(StartupHooks).Assembly.GetManifestResourceStream(HookFile)!;
            using var file = File.Create(Path.Join(directory, HookFile));
            hook.CopyTo(file);
            return file.Name;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or DistributedApplicationException)
        {
            throw new DistributedApplicationException(
                $"The drill can't save its startup hook. Check that {Path.GetTempPath()} is writable and has free space.", failure);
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
