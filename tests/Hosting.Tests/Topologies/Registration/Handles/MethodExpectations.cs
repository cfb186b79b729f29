using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Publishing;
using Any = Aspire.Hosting.ApplicationModel.IResourceBuilder<Aspire.Hosting.ApplicationModel.IResource>;

// The table includes experimental and obsolete methods.
#pragma warning disable ASPIRECERTIFICATES001, ASPIRECOMPUTE003, ASPIREDOCKERFILEBUILDER001, ASPIREEXTENSION001, ASPIREMCP001, CS0618
#pragma warning disable ASPIREPERSISTENCE001, ASPIREPIPELINES001, ASPIREPIPELINES003, ASPIREPROBES001, ASPIREPROCESSCOMMAND001
#pragma warning disable ASPIREPROJECTS001, ASPIRETERMINAL001, ASPIRECOMMAND001, ASPIRERESOURCETRAITS001

namespace Hosting.Tests.Topologies.Registration.Handles;

/// <summary>
/// Lists the expected result of each Aspire.Hosting and Aspire.Hosting.Redis extension method that can be called on a topology.
/// </summary>
internal static class MethodExpectations
{
    private const string UseImage = "to WithImage";
    private const string UseTls = "Use WithTls() on the topology";
    private const string NoEndpoint = "Add it to a node";

    public static readonly Dictionary<string, MethodExpectation> All = new(StringComparer.Ordinal)
    {
        // Events
        ["OnInitializeResource"] = OnAny(r => r.OnInitializeResource((_, _, _) => Mark(r))).WorksAsync(InitializeIsForwardedAsync),
        ["OnResourceEndpointsAllocated"] = On(r => r.OnResourceEndpointsAllocated((_, _, _) => Mark(r)))
            .WorksAsync(p => p.HandlesAsync(new ResourceEndpointsAllocatedEvent(p.Topology, p.Services))),
        ["OnConnectionStringAvailable"] = OnConnection(
            r => r.WithConnectionStringRedirection(Text(r)).OnConnectionStringAvailable((_, _, _) => Mark(r)))
            .WorksAsync(p => p.HandlesAsync(new ConnectionStringAvailableEvent(p.Topology, p.Services))),
        ["OnBeforeResourceStarted"] = OnAny(r => r.OnBeforeResourceStarted((_, _, _) => Mark(r)))
            .WorksAsync(p => p.HandlesAsync(new BeforeResourceStartedEvent(p.Topology, p.Services))),
        ["OnResourceReady"] = OnAny(r => r.OnResourceReady((_, _, _) => Mark(r)))
            .WorksAsync(p => p.HandlesAsync(new ResourceReadyEvent(p.Topology, p.Services))),
        ["OnResourceStopped"] = OnAny(r => r.OnResourceStopped((_, _, _) => Mark(r)))
            .WorksAsync(p => p.HandlesAsync(new ResourceStoppedEvent(p.Topology, p.Services, new(p.Topology, "cache", State("Stopped"))))),
        ["SubscribeHttpsEndpointsUpdate"] = OnAny(r => r
            .WithAnnotation(new HttpsCertificateAnnotation { UseDeveloperCertificate = true })
            .SubscribeHttpsEndpointsUpdate(context => _ = Mark(r)))
            .Works(p => p.IsMarked),

        // Startup and lifetime
        ["WaitFor"] = OnWaiter(r => r.WaitFor(Other(r))).Works(p => p.Has<WaitAnnotation>()),
        ["WaitForStart"] = OnWaiter(r => r.WaitForStart(Other(r))).Works(p => p.Has<WaitAnnotation>()),
        ["WaitForCompletion"] = OnWaiter(r => r.WaitForCompletion(Other(r))).Works(p => p.Has<WaitAnnotation>()),
        ["WithExplicitStart"] = OnAny(r => r.WithExplicitStart()).Works(p => p.DataNodesHave<ExplicitStartupAnnotation>()),
        ["WithRequiredCommand"] = OnAny(r => r.WithRequiredCommand("sh")).Works(p => p.Has<RequiredCommandAnnotation>()),
        ["WithHealthCheck"] = OnAny(r => r.WithHealthCheck("own")).Works(p => p.Has<HealthCheckAnnotation>(check => check.Key == "own")),
        ["WithLifetime"] = On(r => r.WithLifetime(ContainerLifetime.Persistent)).Works(IsPersistent),
        ["WithPersistentLifetime"] = new MethodExpectation(r => r.WithPersistentLifetime(), t => t.WithPersistentLifetime())
            .Works(IsPersistent),
        ["WithSessionLifetime"] = new MethodExpectation(
            r => r.WithPersistentLifetime().WithSessionLifetime(), t => t.WithPersistentLifetime().WithSessionLifetime())
            .Works(p => !IsPersistent(p)),
        ["WithLifetimeOf"] = new MethodExpectation(
            r => r.WithLifetimeOf(Other(r).WithPersistentLifetime()), t => t.WithLifetimeOf(Other(t).WithPersistentLifetime()))
            .Works(IsPersistent),
        ["WithParentProcessLifetime"] = OnAny(r => r.WithParentProcessLifetime(Environment.ProcessId)).Works(IsPersistent),

        // Dashboard
        ["WithCommand"] = OnAny(r => r.WithCommand("own", "Own", _ => Task.FromResult(CommandResults.Success())))
            .Works(p => p.HasCommand("own")),
        ["WithProcessCommand"] = OnAny(r => r.WithProcessCommand("own", "Own", "true")).Works(p => p.HasCommand("own")),
        ["WithRepl"] = On(r => r.WithRepl())
            .Works(p => p.HasCommand("repl") && p.DataNodesHave<ResourceCommandAnnotation>(command => command.Name == "repl")),
        ["WithIconName"] = OnAny(r => r.WithIconName("Star"))
            .Works(p => p.Topology.Annotations.OfType<ResourceIconAnnotation>().Last().IconName == "Star"),
        ["WithDisplayOrder"] = OnAny(r => r.WithDisplayOrder(7)).Works(p => HasAnnotation(p, "DisplayOrder")),
        ["WithResourceTypeDisplayName"] = OnAny(r => r.WithResourceTypeDisplayName("Own"))
            .Works(p => HasAnnotation(p, "ResourceTypeDisplayName")),
        ["WithTags"] = OnAny(r => r.WithTags("own")).Works(p => HasAnnotation(p, "Trait")),
        ["WithTrait"] = OnAny(r => r.WithTrait("team", "own")).Works(p => HasAnnotation(p, "Trait")),
        ["WithInitialState"] = OnAny(r => r.WithInitialState(State("Own")))
            .Works(p => p.Topology.Annotations.OfType<ResourceSnapshotAnnotation>().Last().InitialSnapshot.State?.Text == "Own"),
        ["WithHidden"] = OnAny(r => r.WithHidden()).Works(p => p.Has<HiddenAnnotation>() && p.DataNodesHave<HiddenAnnotation>()),
        ["WithHiddenOnCompletion"] = OnAny(r => r.WithHiddenOnCompletion()).Works(p => p.Has<HiddenAnnotation>()),
        ["ExcludeFromMcp"] = OnAny(r => r.ExcludeFromMcp())
            .Works(p => p.DataNodesHave<object>(annotation => annotation.GetType().Name == "ExcludeFromMcpAnnotation")),
        ["WithUrl"] = OnAny(r => r.WithUrl("http://localhost/own")).Works(p => p.Has<ResourceUrlAnnotation>()),
        ["WithUrls"] = OnAny(r => r.WithUrls(_ => { })).Works(p => p.Has<ResourceUrlsCallbackAnnotation>()),
        ["WithUrlForEndpoint"] = OnAny(r => r.WithUrlForEndpoint("tcp", url => { })).Works(p => p.Has<ResourceUrlsCallbackAnnotation>()),
        ["WithRelationship"] = OnAny(r => r.WithRelationship(Other(r).Resource, "Own")).Works(IsRelated),
        ["WithReferenceRelationship"] = OnAny(r => r.WithReferenceRelationship(Other(r).Resource)).Works(IsRelated),
        ["WithParentRelationship"] = OnAny(r => r.WithParentRelationship(Other(r).Resource)).Works(IsRelated),
        ["WithChildRelationship"] = OnAny(r => r.WithChildRelationship(Other(r).Resource)).Works(p => p.Builder.Resources
            .Single(other => other.Name == "other").Annotations.OfType<ResourceRelationshipAnnotation>().Single().Resource == p.Topology),
        ["WithRedisInsight"] = On(r => r.WithRedisInsight())
            .WorksAsync(async p => (await p.GetVariablesAsync("redisinsight"))["RI_REDIS_ALIAS3"] is "cache-3"),
        ["WithRedisCommander"] = On(r => r.WithRedisCommander()).WorksAsync(async p =>
            ((ReferenceExpression)(await p.GetVariablesAsync("rediscommander"))["REDIS_HOSTS"])
                .Format.Contains("cache-3:", StringComparison.Ordinal)),
        ["WithTerminal"] = OnAny(r => r.WithTerminal()).Fails("Use WithRepl()"),
        ["WithDebugSupport"] = OnAny(r => r.WithDebugSupport(mode => new { mode }, "own")).Fails("Attach the debugger"),

        // Connections
        ["WithConnectionProperty"] = OnConnection(r => Other(r).WithReference(r.WithConnectionProperty("Host", "own")))
            .WorksAsync(async p => await (await p.GetVariablesAsync("other")).ValueAsync("CACHE_HOST") == "own"),
        ["WithConnectionStringRedirection"] = OnConnection(r => Other(r).WithReference(r.WithConnectionStringRedirection(Text(r))))
            .WorksAsync(async p => await (await p.GetVariablesAsync("other")).ValueAsync("ConnectionStrings__cache") == "own"),
        ["WithPassword"] = On(r => r.WithPassword(r.ApplicationBuilder.AddParameter("own", "secret")))
            .Works(p => p.Topology.PasswordParameter?.Name == "own"),
        ["WithHostPort"] = On(r => r.WithHostPort(7123)).Works(p => p.Topology.PrimaryReference.Port == 7123),
        ["GetEndpoint"] = On(r => Other(r).WithEnvironment("OWN", r.GetEndpoint("tcp"))).WorksAsync(async p =>
            await (await p.GetVariablesAsync("other")).ValueAsync("OWN") == $"redis://localhost:{p.Topology.CreatePlan().RelayPort}"),
        ["WithEndpoint"] = On(r => r.WithEndpoint(targetPort: 9121, name: "metrics")).Fails(NoEndpoint),
        ["WithHttpEndpoint"] = On(r => r.WithHttpEndpoint(targetPort: 80)).Fails(NoEndpoint),
        ["WithHttpsEndpoint"] = On(r => r.WithHttpsEndpoint(targetPort: 443)).Fails(NoEndpoint),
        ["WithExternalHttpEndpoints"] = On(r => r.WithHttpEndpoint(targetPort: 80).WithExternalHttpEndpoints()).Fails(NoEndpoint),
        ["WithHttpCommand"] = On(r => r.WithHttpEndpoint(targetPort: 80).WithHttpCommand("/", "Own")).Fails(NoEndpoint),
        ["WithHttpHealthCheck"] = On(r => r.WithHttpEndpoint(targetPort: 80).WithHttpHealthCheck()).Fails(NoEndpoint),
        ["WithHttpsHealthCheck"] = On(r => r.WithHttpsEndpoint(targetPort: 443).WithHttpsHealthCheck()).Fails(NoEndpoint),
        ["WithHttpProbe"] = On(r => r.WithHttpEndpoint(targetPort: 80).WithHttpProbe(ProbeType.Liveness)).Fails(NoEndpoint),
        ["WithMcpServer"] = On(r => r.WithMcpServer()).Fails("only the Redis protocol"),
        ["AsHttp2Service"] = On(r => r.AsHttp2Service()).Fails("only the Redis protocol"),
        ["WithEndpointProxySupport"] = On(r => r.WithEndpointProxySupport(proxyEnabled: false))
            .Works(p => !p.DataNodesHave<EndpointAnnotation>(endpoint => endpoint.IsProxied)),
        ["WithContainerNetworkAlias"] = On(r => r.WithContainerNetworkAlias("own")).Fails("Use WithReference"),

        // TLS
        ["WithHttpsDeveloperCertificate"] = On(r => r.WithHttpsDeveloperCertificate()).Works(p => p.Topology.Tls is not null),
        ["WithoutHttpsCertificate"] = On(r => r.WithoutHttpsCertificate()).Works(p => p.Topology.Settings.Tls == false),
        ["WithHttpsCertificate"] = On(r => r.WithHttpsCertificate(Certificate())).Fails(UseTls),
        ["WithHttpsCertificateConfiguration"] = On(r => r.WithHttpsCertificateConfiguration(_ => Task.CompletedTask)).Fails(UseTls),
        ["WithCertificateTrustConfiguration"] = On(r => r.WithCertificateTrustConfiguration(_ => Task.CompletedTask)).Fails(UseTls),
        ["WithCertificateAuthorityCollection"] =
            On(r => r.WithCertificateAuthorityCollection(r.ApplicationBuilder.AddCertificateAuthorityCollection("own"))).Fails(UseTls),
        ["WithCertificateTrustScope"] = On(r => r.WithCertificateTrustScope(CertificateTrustScope.System)).Fails(UseTls),
        ["WithDeveloperCertificateTrust"] = On(r => r.WithDeveloperCertificateTrust(trust: true)).Fails(UseTls),
        ["WithContainerCertificatePaths"] = On(r => r.WithContainerCertificatePaths("/own")).Fails(UseTls),

        // Server configuration and data
        ["WithArgs"] = On(r => r.WithArgs("--maxmemory", "100mb", "--hz 20"))
            .Works(p => p.Topology.Settings.Configuration is [{ Key: "maxmemory", Value: "100mb" }, { Key: "hz", Value: "20" }]),
        ["WithModule"] = On(r => r.WithModule("/own.so"))
            .Works(p => p.Topology.Settings.GetExtraLines() is [{ Key: "loadmodule", Value: "/own.so" }]),
        ["WithPersistence"] = On(r => r.WithPersistence(TimeSpan.FromSeconds(7), 3))
            .Works(p => p.Topology.Settings.Snapshots == new SnapshotInterval(TimeSpan.FromSeconds(7), 3)),
        ["WithDataVolume"] = On(r => r.WithDataVolume("own"))
            .Works(p => p.Topology.Settings is { UseDataVolumes: true, VolumeName: "own" }),
        ["WithDataBindMount"] = On(r => r.WithDataBindMount("own"))
            .Works(p => Path.GetFileName(p.Topology.CreatePlan().Directory.Path) == "own"),
        ["WithEnvironment"] = On(r => r.WithEnvironment("OWN", "yes")).WorksAsync(p => NodeHasAsync(p, "OWN")),
        ["WithReference"] = On(r => r.WithReference(r.ApplicationBuilder.CreateResourceBuilder(Text(r))))
            .WorksAsync(p => NodeHasAsync(p, "ConnectionStrings__text")),
        ["WithReferenceEnvironment"] = On(r => r.WithReferenceEnvironment(ReferenceEnvironmentInjectionFlags.None)
            .WithReference(r.ApplicationBuilder.CreateResourceBuilder(Text(r))))
            .WorksAsync(async p => !await NodeHasAsync(p, "ConnectionStrings__text")),
        ["WithOtlpExporter"] = On(r => r.WithOtlpExporter()).Works(p => p.DataNodesHave<OtlpExporterAnnotation>()),
        ["WithOtlpExporterIfEndpointAvailable"] = On(r => r.WithOtlpExporterIfEndpointAvailable(OtlpProtocol.Grpc))
            .Works(p => p.DataNodesHave<OtlpExporterAnnotation>()),
        ["WithEntrypoint"] = On(r => r.WithEntrypoint("own")).Fails("Use WithExecutable"),
        ["WithLaunchToolArgs"] = On(r => r.WithLaunchToolArgs(context => context.Args.Add("own"))).Fails("WithExecutable"),
        ["WithProjectDefaults"] = On(r => r.WithProjectDefaults(new ProjectResourceOptions())).Fails("IProjectMetadata"),

        // Containers
        ["WithImage"] = On(r => r.WithImage("own/redis", "1")).Works(p => $"{p.Topology.Settings.Image}" == "docker.io/own/redis:1"),
        ["WithImageTag"] = On(r => r.WithImageTag("7.4")).Works(p => $"{p.Topology.Settings.Image}" == "redis:7.4"),
        ["WithImageRegistry"] = On(r => r.WithImageRegistry("own.example"))
            .Works(p => p.Topology.Settings.Image!.Name == "own.example/library/redis"),
        ["WithImageSHA256"] = On(r => r.WithImageSHA256(new string('a', 64)).WithContainerRuntimeArgs("--init"))
            .Works(p => p.DataNodesHave<ContainerImageAnnotation>(image => image.SHA256 == new string('a', 64))),
        ["WithImagePullPolicy"] = On(r => r.WithImagePullPolicy(ImagePullPolicy.Never))
            .Works(p => p.DataNodesHave<ContainerImagePullPolicyAnnotation>()),
        ["WithContainerName"] = On(r => r.WithContainerName("own"))
            .Works(p => p.Topology.Sentinels[1].Annotations.OfType<ContainerNameAnnotation>().Single().Name == "own-sentinel-2"),
        ["WithVolume"] = On(r => r.WithVolume("own", "/own"))
            .Works(p => p.DataNodesHave<ContainerMountAnnotation>(mount => mount.Target == "/own")),
        ["WithBindMount"] = On(r => r.WithBindMount(".", "/own"))
            .Works(p => p.DataNodesHave<ContainerMountAnnotation>(mount => mount.Target == "/own")),
        ["WithContainerFiles"] = On(r => r.WithContainerFiles("/own", [new ContainerFile { Name = "file" }]))
            .Works(p => p.DataNodesHave<ContainerFileSystemCallbackAnnotation>(files => files.DestinationPath == "/own")),
        ["WithContainerRuntimeArgs"] = On(r => r.WithContainerRuntimeArgs("--init"))
            .Works(p => p.Topology.DataNodes[0].Annotations.OfType<ContainerRuntimeArgsCallbackAnnotation>().Skip(1).Any()),
        ["WithDockerfile"] = On(r => r.WithDockerfile(".")).Fails(UseImage),
        ["WithDockerfileFactory"] = On(r => r.WithDockerfileFactory(".", _ => "FROM redis")).Fails(UseImage),
        ["WithDockerfileBuilder"] = On(r => r.WithDockerfileBuilder(".", context => { context.Builder.From("redis"); })).Fails(UseImage),
        ["WithBuildArg"] = On(r => r.WithDockerfile(".").WithBuildArg("OWN", "yes")).Fails(UseImage),
        ["WithBuildSecret"] = On(r => r.WithDockerfile(".").WithBuildSecret("OWN", r.ApplicationBuilder.AddParameter("own")))
            .Fails(UseImage),

        // Publishing
        ["ExcludeFromManifest"] = OnAny(r => r.ExcludeFromManifest()).WhenPublished().Works(p => p.Topology.IsExcludedFromPublish()),
        ["PublishAsContainer"] = On(r => r.PublishAsContainer()).WhenPublished()
            .Works(p => p.Topology.Publication!.HasOwnServersOnAzure == true),
        ["PublishAsConnectionString"] = On(r => r.PublishAsConnectionString()).WhenPublished()
            .Works(p => p.Topology.Publication!.Existing is not null),
        ["WithManifestPublishingCallback"] = OnAny(r => r.WithManifestPublishingCallback(WriteOwnEntryAsync)).WhenPublished()
            .Works(p => p.Topology.Annotations.OfType<ManifestPublishingCallbackAnnotation>().Single().Callback == WriteOwnEntryAsync),
        ["WithComputeEnvironment"] = On(r => r.WithComputeEnvironment(r.ApplicationBuilder.AddResource(new OwnTarget()))).WhenPublished()
            .Works(p => p.Topology.GetComputeEnvironment() is OwnTarget),
        ["WithPipelineStepFactory"] = OnAny(r => r.WithPipelineStepFactory("own", _ => Task.CompletedTask)).WhenPublished()
            .Works(p => p.Has<PipelineStepAnnotation>()),
        ["WithPipelineConfiguration"] = OnAny(r => r.WithPipelineConfiguration(_ => Task.CompletedTask)).WhenPublished()
            .Works(p => p.Has<PipelineConfigurationAnnotation>()),
        ["WithContainerRegistry"] = OnAny(r => r.WithContainerRegistry(r.ApplicationBuilder.AddContainerRegistry("own", "own.example")))
            .WhenPublished().Fails(UseImage),
        ["WithDockerfileBaseImage"] = OnAny(r => r.WithDockerfileBaseImage("own")).WhenPublished().Fails(UseImage),
        ["WithContainerBuildOptions"] = On(r => r.WithContainerBuildOptions(_ => Task.CompletedTask)).WhenPublished().Fails(UseImage),
        ["WithImagePushOptions"] = On(r => r.WithImagePushOptions(_ => Task.CompletedTask)).WhenPublished().Fails(UseImage),
        ["WithRemoteImageName"] = On(r => r.WithRemoteImageName("own")).WhenPublished().Fails(UseImage),
        ["WithRemoteImageTag"] = On(r => r.WithRemoteImageTag("own")).WhenPublished().Fails(UseImage),
    };

    /// <summary>Records that a callback has run.</summary>
    public static Task Mark(Any resource)
    {
        resource.ApplicationBuilder.Configuration[nameof(PreparedTopology.IsMarked)] = "yes";
        return Task.CompletedTask;
    }

    private static MethodExpectation On(Action<IResourceBuilder<RedisResource>> call) => new(call);

    private static MethodExpectation OnAny(Action<Any> call) => new(call, call);

    private static MethodExpectation OnWaiter(Action<IResourceBuilder<IResourceWithWaitSupport>> call) => new(call, call);

    private static MethodExpectation OnConnection(Action<IResourceBuilder<IResourceWithConnectionString>> call) => new(call, call);

    private static IResourceBuilder<ExecutableResource> Other(Any resource) =>
        resource.ApplicationBuilder.AddExecutable("other", "true", ".");

    private static ConnectionStringResource Text(Any resource) =>
        resource.ApplicationBuilder.AddConnectionString("text", ReferenceExpression.Create($"own")).Resource;

    private static CustomResourceSnapshot State(string state) => new() { ResourceType = "Own", Properties = [], State = state };

    private static X509Certificate2 Certificate()
    {
        using var key = ECDsa.Create();
        var now = TimeProvider.System.GetUtcNow();
        return new CertificateRequest("CN=own", key, HashAlgorithmName.SHA256).CreateSelfSigned(now, now.AddDays(1));
    }

    private static bool IsPersistent(PreparedTopology p) =>
        p.Topology.CreatePlan().Directory.IsPersistent && p.Topology.Nodes.All(node => NodeLifetime.IsPersistent(node));

    private static bool HasAnnotation(PreparedTopology p, string name) =>
        p.Has<object>(annotation => annotation.GetType().Name == $"{name}Annotation");

    private static bool IsRelated(PreparedTopology p) =>
        p.Has<ResourceRelationshipAnnotation>(relation => relation.Resource.Name == "other");

    private static async Task<bool> NodeHasAsync(PreparedTopology p, string variable) =>
        (await p.GetVariablesAsync("cache-2")).ContainsKey(variable);

    private static Task<bool> InitializeIsForwardedAsync(PreparedTopology p) => p.HandlesAsync(new InitializeResourceEvent(
        p.Topology,
        p.Builder.Eventing,
        p.Services.GetRequiredService<ResourceLoggerService>(),
        p.Services.GetRequiredService<ResourceNotificationService>(),
        p.Services));

    private static Task WriteOwnEntryAsync(Aspire.Hosting.Publishing.ManifestPublishingContext context)
    {
        context.Writer.WriteString("type", "own.v0");
        return Task.CompletedTask;
    }

    private sealed class OwnTarget() : Resource("own"), IComputeEnvironmentResource;
}
