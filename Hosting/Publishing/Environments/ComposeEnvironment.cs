using RedisTopologies.Hosting.Publishing.Compose;

namespace RedisTopologies.Hosting.Publishing.Environments;

/// <summary>Adapts nodes to Aspire's Docker Compose environment. This uses reflection, so that apps don't need that package.</summary>
internal static class ComposeEnvironment
{
    private const string Namespace = "Aspire.Hosting.Docker";

    /// <summary>The service properties that restart a node after a crash, and give it time to fail over before it stops.</summary>
    private static readonly (string Name, string Value)[] Settings =
        [("Restart", ComposeWriter.RestartPolicy), ("StopGracePeriod", ComposeWriter.StopGracePeriod)];

    public static bool Matches(IComputeEnvironmentResource environment) => FindType(environment.GetType()) is not null;

    /// <summary>
    /// Applies the settings to the nodes, as <c>PublishAsDockerComposeService</c> would. Aspire runs the AppHost's
    /// <c>ConfigureComposeFile</c> callback later, so that callback can override them. Does nothing in other environments.
    /// </summary>
    /// <exception cref="DistributedApplicationException">This version of Aspire's package has a different API.</exception>
    public static void Configure(IComputeEnvironmentResource environment, IEnumerable<ContainerResource> nodes)
    {
        if (FindType(environment.GetType())?.Assembly is not { } assembly)
        {
            return;
        }

        var unsupported = new DistributedApplicationException(
            $"{environment.Name}: the nodes' restart policy and stop timeout can't be set with {assembly.GetName().Name} "
            + $"{assembly.GetName().Version}. Update the Redis topologies package, or remove the environment.");
        Action<object, object> configure = (_, service) =>
        {
            foreach (var (name, value) in Settings)
            {
                (service.GetType().GetProperty(name, typeof(string)) ?? throw unsupported).SetValue(service, value);
            }
        };
        var constructor = assembly.GetType($"{Namespace}.DockerComposeServiceCustomizationAnnotation")?.GetConstructors()
            .FirstOrDefault(one => one.GetParameters() is [var only] && only.ParameterType.IsInstanceOfType(configure))
            ?? throw unsupported;
        foreach (var node in nodes)
        {
            node.Annotations.Add((IResourceAnnotation)constructor.Invoke([configure]));
        }
    }

    private static Type? FindType(Type? type) =>
        type is null || type.FullName == $"{Namespace}.DockerComposeEnvironmentResource" ? type : FindType(type.BaseType);
}
