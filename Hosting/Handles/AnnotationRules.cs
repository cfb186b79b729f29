namespace RedisTopologies.Hosting.Handles;

/// <summary>The place where an annotation takes effect on a topology.</summary>
internal enum AnnotationTarget
{
    /// <summary>The annotation is read where it is, or is converted to a topology setting.</summary>
    Settings,
    Topology,
    DataNodes,

    /// <summary>The data nodes, which must then run as containers.</summary>
    ContainerNodes,

    /// <summary>Nowhere. The AppHost stops and says what to use instead.</summary>
    Unsupported,

    /// <summary>Nowhere, but the annotation only matters for publishing, so only publishing stops.</summary>
    UnsupportedInPublish,
}

/// <summary>The decision about one kind of annotation.</summary>
/// <param name="Target">The place where it takes effect.</param>
/// <param name="Methods">The methods that add it, for messages.</param>
/// <param name="Advice">The alternative, if it is unsupported.</param>
internal sealed record AnnotationRule(AnnotationTarget Target, string Methods = "", string Advice = "");

/// <summary>
/// Decides what each annotation from Aspire's extension methods means for a topology. Rules use type names because many of the types are
/// internal, experimental or missing in some Aspire versions.
/// </summary>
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
    }.SelectMany(row => row.Types.Split(' ').Select(type => (type, row.Rule))).ToDictionary(StringComparer.Ordinal);

    /// <summary>Returns the name of one of Aspire's annotations without the suffix, or null for an annotation of another package.</summary>
    public static string? NameOf(IResourceAnnotation annotation) =>
        annotation.GetType() is var type && type.Assembly == typeof(IResource).Assembly
        ? type.Name.Replace("Annotation", string.Empty, StringComparison.Ordinal)
        : null;

    /// <summary>Returns the rule for an annotation on a <see cref="RedisResource"/>.</summary>
    public static AnnotationRule Find(IResourceAnnotation annotation)
    {
        var isOfRedis = annotation.GetType().Assembly == typeof(RedisResource).Assembly;
        if (isOfRedis || (annotation is ContainerMountAnnotation mount && DataMount.IsData(mount)))
        {
            return new(AnnotationTarget.Settings);
        }

        // Other packages look for their annotations on the resources in the model.
        return NameOf(annotation) is not { } name
            ? new(AnnotationTarget.Topology)
            : Rules.GetValueOrDefault(name) ?? Unsupported($"{name}Annotation", "Apply it to the nodes in the topology's DataNodes.");
    }

    /// <summary>Rejects calls that compile on a topology but can't take effect.</summary>
    /// <exception cref="DistributedApplicationException">The topology has such an annotation.</exception>
    public static void RejectUnsupported(RedisTopologyResource topology, DistributedApplicationExecutionContext context)
    {
        foreach (var rule in topology.Annotations.Select(NameOf).OfType<string>().Select(Rules.GetValueOrDefault).OfType<AnnotationRule>())
        {
            Check(topology, rule, context);
        }
    }

    /// <summary>Throws if a rule rejects its annotation in the current mode.</summary>
    /// <exception cref="DistributedApplicationException">The rule doesn't allow the annotation.</exception>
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
