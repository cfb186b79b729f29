namespace RedisTopologies.Hosting.Topologies.Registration.Handles;

/// <summary>Specifies where an annotation is applied on a topology.</summary>
internal enum AnnotationTarget
{
    /// <summary>The annotation is read in place or converted to a topology setting.</summary>
    Settings,
    Topology,
    DataNodes,

    /// <summary>The annotation is applied to the data nodes, which must run as containers.</summary>
    ContainerNodes,

    /// <summary>The annotation isn't supported. The AppHost fails with an error that suggests an alternative.</summary>
    Unsupported,

    /// <summary>The annotation isn't supported, but it only affects publishing, so it causes an error only in publish mode.</summary>
    UnsupportedInPublish,
}

/// <summary>Describes how one type of annotation is handled.</summary>
/// <param name="Target">Where the annotation is applied.</param>
/// <param name="Methods">The names of the methods that add the annotation, for use in messages.</param>
/// <param name="Advice">The suggested alternative if the annotation is unsupported.</param>
internal sealed record AnnotationRule(AnnotationTarget Target, string Methods = "", string Advice = "");

/// <summary>Defines how each annotation added by Aspire's extension methods is applied to a topology.</summary>
/// <remarks>
/// Rules are keyed by type name because many annotation types are internal, experimental or missing in some Aspire versions.
/// </remarks>
internal static class AnnotationRules
{
    private const string UseImage = "Build and push the image yourself, and pass its full name to WithImage.";
    private const string NoHttp = "The nodes serve only the Redis protocol. Remove the call.";
    private const string UseTls = "Use WithTls() on the topology, which configures the certificates of the nodes.";
    private const string UseExecutable = "To run another server, use WithImage or WithExecutable on the topology.";

    private static readonly Dictionary<string, AnnotationRule> Rules = new (string Types, AnnotationRule Rule)[]
    {
        ("ContainerImage CommandLineArgsCallback HttpsCertificate Persistence ContainerLifetime ProxySupport",
            new(AnnotationTarget.Settings)),
        ("ConnectionProperty ConnectionStringRedirect ReferenceEnvironmentInjection EndpointReference", new(AnnotationTarget.Settings)),
        ("VolumeMountBinding NameValidationPolicy", new(AnnotationTarget.Settings)),

        ("Wait ExplicitStartup HealthCheck RequiredCommand ResourceCommand ResourceRelationship", new(AnnotationTarget.Topology)),
        ("ResourceUrl ResourceUrlsCallback ResourceIcon ResourceSnapshot Hidden ExcludeFromMcp", new(AnnotationTarget.Topology)),
        ("ManifestPublishingCallback PipelineStep PipelineConfiguration ComputeEnvironment", new(AnnotationTarget.Topology)),
        ("DisplayOrder Trait ResourceTypeDisplayName Ats", new(AnnotationTarget.Topology)),

        ("EnvironmentCallback Environment", new(AnnotationTarget.DataNodes, "WithEnvironment or WithReference")),
        ("OtlpExporter", new(AnnotationTarget.DataNodes, "WithOtlpExporter")),
        ("ContainerImagePullPolicy", new(AnnotationTarget.DataNodes, "WithImagePullPolicy")),
        ("ContainerName", new(AnnotationTarget.DataNodes, "WithContainerName")),
        ("ContainerMount", new(AnnotationTarget.ContainerNodes, "WithVolume or WithBindMount")),
        ("ContainerFileSystemCallback", new(AnnotationTarget.ContainerNodes, "WithContainerFiles")),
        ("ContainerRuntimeArgsCallback", new(AnnotationTarget.ContainerNodes, "WithContainerRuntimeArgs")),

        ("Endpoint", Unsupported("An additional endpoint", "Add it to a node from the topology's DataNodes.")),
        ("ContainerNetworkAlias", Unsupported("WithContainerNetworkAlias", "Use WithReference, which gives containers the address.")),
        ("Http2Service", Unsupported("AsHttp2Service", NoHttp)),
        ("EndpointProbe", Unsupported("WithHttpProbe", NoHttp)),
        ("McpServerEndpoint", Unsupported("WithMcpServer", NoHttp)),
        ("Terminal ForceProcessExecution", Unsupported("WithTerminal", "Use WithRepl() for a redis-cli prompt.")),
        ("SupportsDebugging", Unsupported("WithDebugSupport", "Attach the debugger to the process of a node.")),
        ("LaunchToolArgsCallback", Unsupported("WithLaunchToolArgs", UseExecutable)),
        ("ProjectLaunchDefaults", Unsupported("WithProjectDefaults", UseExecutable)),
        ("DockerfileBuild DockerfileBuilderCallback", Unsupported("WithDockerfile (or a related method)", UseImage)),
        ("HttpsCertificateConfigurationCallback", Unsupported("WithHttpsCertificateConfiguration", UseTls)),
        ("CertificateTrustConfigurationCallback", Unsupported("WithCertificateTrustConfiguration", UseTls)),
        ("CertificateAuthorityCollection", Unsupported("WithCertificateAuthorityCollection (or another trust setting)", UseTls)),
        ("ContainerCertificatePaths", Unsupported("WithContainerCertificatePaths", UseTls)),

        ("DockerfileBaseImage", new(AnnotationTarget.UnsupportedInPublish, "WithDockerfileBaseImage", UseImage)),
        ("ContainerRegistryReference", new(AnnotationTarget.UnsupportedInPublish, "WithContainerRegistry", UseImage)),
        ("ContainerBuildOptionsCallback", new(AnnotationTarget.UnsupportedInPublish, "WithContainerBuildOptions", UseImage)),
        ("ContainerImagePushOptionsCallback",
            new(AnnotationTarget.UnsupportedInPublish, "WithImagePushOptions (or a related method)", UseImage)),
    }.SelectMany(entry => entry.Types.Split(' ').Select(type => (type, entry.Rule))).ToDictionary(StringComparer.Ordinal);

    /// <summary>
    /// Returns the type name of an Aspire annotation without the <c>Annotation</c> suffix, or null if the annotation comes from another
    /// package.
    /// </summary>
    public static string? GetName(IResourceAnnotation annotation) =>
        annotation.GetType() is var type && type.Assembly == typeof(IResource).Assembly
        ? type.Name.Replace("Annotation", string.Empty, StringComparison.Ordinal)
        : null;

    /// <summary>Returns the rule that applies to an annotation on a <see cref="RedisResource"/>.</summary>
    public static AnnotationRule Find(IResourceAnnotation annotation)
    {
        var isRedisAnnotation = annotation.GetType().Assembly == typeof(RedisResource).Assembly;
        if (isRedisAnnotation || (annotation is ContainerMountAnnotation mount && DataMount.IsData(mount)))
        {
            return new(AnnotationTarget.Settings);
        }

        // Copy annotations from other packages to the topology, because those packages look for them on resources in the model.
        return GetName(annotation) is not { } name
            ? new(AnnotationTarget.Topology)
            : Rules.GetValueOrDefault(name) ?? Unsupported($"{name}Annotation", "Apply it to the nodes in the topology's DataNodes.");
    }

    /// <summary>Throws if the topology was configured with an Aspire extension method that topologies don't support.</summary>
    /// <exception cref="DistributedApplicationException">The topology has an unsupported annotation.</exception>
    public static void RejectUnsupported(RedisTopologyResource topology, DistributedApplicationExecutionContext context)
    {
        foreach (var rule in topology.Annotations.Select(GetName).OfType<string>().Select(Rules.GetValueOrDefault).OfType<AnnotationRule>())
        {
            Check(topology, rule, context);
        }
    }

    /// <summary>Throws if a rule marks its annotation as unsupported in the current execution mode.</summary>
    /// <exception cref="DistributedApplicationException">The annotation isn't supported.</exception>
    public static void Check(IResource resource, AnnotationRule rule, DistributedApplicationExecutionContext context)
    {
        if (rule.Target == AnnotationTarget.Unsupported || (rule.Target == AnnotationTarget.UnsupportedInPublish && context.IsPublishMode))
        {
            throw Unsupported(resource, rule.Methods, rule.Advice);
        }
    }

    public static DistributedApplicationException Unsupported(IResource resource, string call, string advice) =>
        new($"{resource.Name}: {call} isn't supported on a Redis topology. {advice}");

    private static AnnotationRule Unsupported(string methods, string advice) => new(AnnotationTarget.Unsupported, methods, advice);
}
