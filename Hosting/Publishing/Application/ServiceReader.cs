using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace RedisTopologies.Hosting.Publishing.Application;

/// <summary>Reads the projects and containers to publish from the application model.</summary>
internal sealed class ServiceReader(IServiceProvider services, PublicationLog log)
{
    /// <summary>The environment variables that specify the ports ASP.NET Core listens on, as semicolon-separated lists.</summary>
    private const string HttpPorts = "HTTP_PORTS";
    private const string HttpsPorts = "HTTPS_PORTS";

    private readonly DistributedApplicationExecutionContext _execution =
        services.GetRequiredService<DistributedApplicationExecutionContext>();

    private ValueReader Values => new(GetImage, log);

    /// <summary>
    /// Returns whether a resource is published as a running container. Images without an entrypoint are excluded because they only provide
    /// files to other images.
    /// </summary>
    public static bool IsService(IResource resource) => !resource.IsExcludedFromPublish()
        && Last<DockerfileBuildAnnotation>(resource) is not { HasEntrypoint: false }
        && (IsBuilt(resource) || resource.TryGetContainerImageName(out _));

    /// <summary>Returns the configuration key that specifies the image name for a project or Dockerfile resource.</summary>
    public static string GetImageKey(IResource resource) => $"Images:{resource.Name}";

    /// <summary>
    /// Returns whether the resource's image is built from a project or a Dockerfile. This checks annotations because the resource type of a
    /// project varies between Aspire versions.
    /// </summary>
    public static bool IsBuilt(IResource resource) =>
        resource.Annotations.Any(one => one is IProjectMetadata or DockerfileBuildAnnotation);

    public async Task<IReadOnlyList<PublishedService>> ReadAsync(DistributedApplicationModel model, CancellationToken cancellationToken)
    {
        var jobs = model.Resources.SelectMany(GetWaits).Where(IsForCompletion).Select(wait => wait.Resource).ToHashSet();
        var programs = new List<PublishedService>();
        foreach (var resource in model.Resources.Where(IsService))
        {
            ReportBuild(resource);
            programs.Add(new PublishedService(resource.Name, GetImage(resource), IsBuilt(resource))
            {
                IsJob = jobs.Contains(resource),
                IsProject = resource.Annotations.OfType<IProjectMetadata>().Any(),
                Replicas = resource.GetReplicaCount(),
                Volumes =
                    [.. resource.Annotations.OfType<ContainerMountAnnotation>().Select(mount => ReadVolume(resource, mount)).Distinct()],
                Environment = await ReadEnvironmentAsync(resource, cancellationToken).ConfigureAwait(false),
                Arguments = await ReadArgumentsAsync(resource, cancellationToken).ConfigureAwait(false),
                Endpoints = PublishedEndpoint.GetAll(resource),
                Entrypoint = (resource as ContainerResource)?.Entrypoint,
                Probes = [.. ExperimentalSettings.GetProbes(resource)],
                ContainerName = Last<ContainerNameAnnotation>(resource)?.Name,
                Aliases = [.. resource.Annotations.OfType<ContainerNetworkAliasAnnotation>().Select(alias => alias.Alias)],
                PullPolicy = Last<ContainerImagePullPolicyAnnotation>(resource)?.ImagePullPolicy,
                Waits = [.. GetWaits(resource).OrderByDescending(IsForCompletion).DistinctBy(wait => wait.Resource)],
            });
        }

        return programs;
    }

    /// <summary>Returns a resource's environment variables as the AppHost declares them.</summary>
    public async Task<Dictionary<string, PublishedValue>> ReadVariablesAsync(IResource resource, CancellationToken cancellationToken)
    {
        var context = new EnvironmentCallbackContext(_execution, resource, cancellationToken: cancellationToken);
        foreach (var annotation in resource.Annotations.OfType<EnvironmentCallbackAnnotation>())
        {
            await annotation.Callback(context).ConfigureAwait(false);
        }

        return context.EnvironmentVariables
            .Where(one => log.Target == PublishingTargets.Kubernetes || !KubernetesValue.IsKubernetesOnly(one.Value))
            .ToDictionary(one => one.Key, one => Values.Read(one.Value), StringComparer.Ordinal);
    }

    private static T? Last<T>(IResource resource) => resource.Annotations.OfType<T>().LastOrDefault();

    private static IEnumerable<WaitAnnotation> GetWaits(IResource resource) => resource.Annotations.OfType<WaitAnnotation>();

    private static bool IsForCompletion(WaitAnnotation wait) => wait.WaitType == WaitType.WaitForCompletion;

    private static PublishedVolume ReadVolume(IResource resource, ContainerMountAnnotation mount) => mount.Type == ContainerMountType.Volume
        ? new(mount.Source is null ? null : PublishedName.Normalize(mount.Source), mount.Target, mount.IsReadOnly)
        : throw new DistributedApplicationException(
            $"{resource.Name} has a bind mount of {mount.Source}, which exists only on this machine. "
            + $"Copy the files into a custom image, or exclude {resource.Name} with ExcludeFromManifest().");

    private string GetImage(IResource resource) => !IsBuilt(resource) && resource.TryGetContainerImageName(out var name)
        ? name
        : services.GetRequiredService<IConfiguration>()[GetImageKey(resource)] ?? $"{PublishedName.Normalize(resource.Name)}:latest";

    /// <summary>
    /// Logs the Dockerfile and build options for an image that the user must build manually. This isn't needed for azd or <c>aspire
    /// deploy</c>, which build the image themselves.
    /// </summary>
    private void ReportBuild(IResource resource)
    {
        if (log is { Target: not PublishingTargets.ContainerApps, IsDeployment: false }
            && Last<DockerfileBuildAnnotation>(resource) is { } build)
        {
            string?[] inputs =
            [
                build.DockerfileFactory is null
                    ? Path.GetFileName(build.DockerfilePath)
                    : "the Dockerfile generated by --publisher manifest",
                build.Stage is null ? null : $"--target {build.Stage}",
                .. build.BuildArguments.Keys.Select(name => $"--build-arg {name}"),
                .. build.BuildSecrets.Keys.Select(name => $"--secret id={name}"),
            ];
            log.WarnIgnored(
                resource.Name, "WithDockerfile", $"Build {GetImage(resource)} with {string.Join(", ", inputs.OfType<string>())}.");
        }
    }

    private async Task<Dictionary<string, PublishedValue>> ReadEnvironmentAsync(IResource resource, CancellationToken cancellationToken)
    {
        var variables = await ReadVariablesAsync(resource, cancellationToken).ConfigureAwait(false);
        foreach (var endpoint in PublishedEndpoint.GetAll(resource).Where(endpoint => endpoint.IsTlsRemoved))
        {
            log.Info(
                resource.Name,
                $"The endpoint {endpoint.Declared.Name} is published without TLS. It serves HTTP on port {endpoint.Port}.");
            ListenWithoutTls(variables, $"{endpoint.Port}");
        }

        return variables;
    }

    /// <summary>
    /// Moves a port from <c>HTTPS_PORTS</c> to <c>HTTP_PORTS</c>. ASP.NET Core fails to start if it has an HTTPS port but no certificate.
    /// </summary>
    private static void ListenWithoutTls(Dictionary<string, PublishedValue> variables, string port)
    {
        string[] GetPorts(string name) => variables.GetValueOrDefault(name)?.Text?.Split(';', StringSplitOptions.RemoveEmptyEntries) ?? [];
        if (GetPorts(HttpsPorts).Contains(port, StringComparer.Ordinal))
        {
            variables[HttpsPorts] = new([string.Join(';', GetPorts(HttpsPorts).Where(other => other != port))]);
        }

        if (variables.GetValueOrDefault(HttpPorts) is not { Text: null })
        {
            variables[HttpPorts] = new([string.Join(';', GetPorts(HttpPorts).Union([port], StringComparer.Ordinal))]);
        }
    }

    private async Task<PublishedValue[]> ReadArgumentsAsync(IResource resource, CancellationToken cancellationToken)
    {
        var context = new CommandLineArgsCallbackContext([], resource, cancellationToken) { ExecutionContext = _execution };
        foreach (var annotation in resource.Annotations.OfType<CommandLineArgsCallbackAnnotation>())
        {
            await annotation.Callback(context).ConfigureAwait(false);
        }

        var arguments = context.Args.Select(Values.Read).ToArray();

        // Wrap the arguments in "-c" unless they already start with it, as they do for Aspire's AddRedis.
        return ExperimentalSettings.RunsInShell(resource) && arguments is not [{ Text: "-c" }, ..]
            ? [new(["-c"]), new([.. arguments.SelectMany(argument => argument.Parts.Prepend(" ")).Skip(1)])]
            : arguments;
    }
}
