using System.Net.Sockets;

// This app also covers Aspire's experimental methods, because users call them.
#pragma warning disable ASPIREPROBES001, ASPIRECONTAINERSHELLEXECUTION001, ASPIRECERTIFICATES001, ASPIREPIPELINES003, ASPIRECOMPUTE003
#pragma warning disable ASPIREDOCKERFILEBUILDER001, ASPIRECOMMAND001, ASPIREMCP001, ASPIREINTERACTION001

namespace Hosting.Tests.Publishing;

/// <summary>
/// Defines an application that exercises the topology settings and Aspire's methods for projects, containers, parameters and endpoints.
/// </summary>
/// <remarks><c>tests/suites/containers/check-programs.sh</c> runs the recorded Docker Compose output of this application.</remarks>
internal static class EveryMethod
{
    private const string Project = "../../ApiService/ApiService.csproj";
    private const string Image = "redis-topologies-test";

    /// <summary>Adds all of the application's resources. Volumes and UDP endpoints are omitted when publishing to Azure.</summary>
    public static void Add(IDistributedApplicationBuilder builder, bool isForAzure, bool hasOwnServers = true)
    {
        var seed = builder.AddContainer("seed", Image, "7.0").WithEntrypoint("/bin/sh").WithArgs("echo", "seeded", ">/shared/note");
        seed.Resource.ShellExecution = true;
        var pair = AddTopology(builder).WaitForStart(seed);
        var store = AddContainer(builder).WaitForStart(seed).WaitForCompletion(seed);
        if (hasOwnServers)
        {
            pair.PublishAsContainer();
        }

        if (!isForAzure)
        {
            seed.WithVolume("shared", "/shared", env: "SHARED");
            store.WithVolume("shared", "/shared", isReadOnly: true).WithVolume("shared", "/again").WithVolume("/scratch")
                .WithEndpoint(targetPort: 15181, name: "stats", isExternal: true, protocol: ProtocolType.Udp);
        }

        var api = AddProject(builder, "api", pair).WithReplicas(2).WaitFor(store)
            .WithHttpsEndpoint().WithExternalHttpEndpoints().WithHttpEndpoint(name: "admin")
            .WithHttpProbe(ProbeType.Startup, "/alive").WithHttpProbe(ProbeType.Liveness, "/topologies", periodSeconds: 30)
            .WithHttpProbe(ProbeType.Readiness, "/health").WithArgs("--Commit", "80412e7");
        ConfigureDashboard(api);
        AddProject(builder, "web", pair).WithExternalHttpEndpoints().AsHttp2Service().DisableForwardedHeaders().WithExplicitStart()
            .WithEndpointsInEnvironment(_ => true).WithReference(api).WaitFor(api).WithReference(store.GetEndpoint("redis"))
            .WithReference("docs", new Uri("https://docs.example/"))
            .WithReference(builder.AddExternalService("pay", "https://pay.example/"))
            .WithCertificateAuthorityCollection(builder.AddCertificateAuthorityCollection("authorities"))
            .WithCertificateTrustConfiguration(_ => Task.CompletedTask).WithHttpsCertificateConfiguration(_ => Task.CompletedTask)
            .WithParentRelationship(api).WithUrls(_ => { }).WithImagePushOptions(_ => { })
            .WithRemoteImageName("shop/web").WithRemoteImageTag("1").WithContainerBuildOptions(_ => { })
            .WithDockerfileBaseImage("sdk", "base")
            .WithContainerRegistry(builder.AddContainerRegistry("registry", "registry.example").ExcludeFromManifest())
            .WithHttpsDeveloperCertificate().WithDeveloperCertificateTrust(true).WithCertificateTrustScope(CertificateTrustScope.System);
        store.WithEnvironment("API_TLS", api.GetEndpoint("https").Property(EndpointProperty.TlsEnabled))
            .WithEnvironment("API_ADMIN", api.GetEndpoint("admin"));

        builder.AddDockerfile("built", "../../ApiService/", stage: "build").WithBuildArg("VERSION", 1)
            .WithBuildSecret("FEED", builder.AddParameter("feed", "unpublished", secret: true))
            .WithEntrypoint("/bin/sh").WithArgs("-c", "exec redis-server").Resource.ShellExecution = true;
        builder.AddExecutable("tool", "true", "../../ApiService/");
        builder.AddContainer("mock", "mock").WithBindMount("mock", "/mock").ExcludeFromManifest();
    }

    private static IResourceBuilder<RedisReplicationResource> AddTopology(IDistributedApplicationBuilder builder) =>
        builder.AddRedisReplication("pair", replicas: 1).WithRepl().WithPersistence(TimeSpan.FromMinutes(5))
            .WithRedisConfiguration("maxmemory", "100mb")
            .WithImage(Image, "7.0").WithPassword(builder.AddParameter("own-password", "unpublished", secret: true))
            .WithFailoverTimes(downAfter: TimeSpan.FromSeconds(9)).WithRuntime(RedisRuntime.Process).WithHostPort(7000)
            .WithAnnounceAddress("127.0.0.2").WithDataVolume("kept").WithDataBindMount("data").WithRedisInsight().WithRedisCommander()
            .WithConnectionProperty("Region", "north").WithAnnotation(new FutureAnnotation());

    private static IResourceBuilder<ProjectResource> AddProject(
        IDistributedApplicationBuilder builder, string name, IResourceBuilder<RedisReplicationResource> pair) =>
        builder.AddProject(name, Project, launchProfileName: null).WithHttpEndpoint(targetPort: 15181)
            .WithEnvironment("Redis__Mode", "master-replica").WithReference(pair, "master-replica").WaitFor(pair);

    private static IResourceBuilder<ContainerResource> AddContainer(IDistributedApplicationBuilder builder)
    {
        builder.Configuration["ConnectionStrings:orders"] = builder.Configuration["Shop:User"] = "unpublished";
        var greeting = builder.AddParameter("greeting", "it's #1", publishValueAsDefault: true)
            .WithDescription("The first line\nof a page.");
        return builder.AddContainer("store", "other").WithImage(Image).WithImageTag("7.0").WithImageRegistry(null)
            .WithImagePullPolicy(ImagePullPolicy.Never).WithEntrypoint("redis-server").WithArgs("--port", "6400", "--protected-mode", "no")
            .WithArgs(context => context.Args.Add("--save")).WithArgs("")
            .WithEndpoint(port: 6400, name: "redis", env: "PORT")
            .WithContainerName("every-method-store").WithContainerNetworkAlias("depot")
            .WithContainerRuntimeArgs("--memory", "1g").WithLifetime(ContainerLifetime.Persistent).WithEndpointProxySupport(false)
            .WithContainerFiles("/etc/store", [new ContainerFile { Name = "key", Contents = "unpublished" }]).WithOtlpExporter()
            .WithContainerCertificatePaths("/certificates").WithAnnotation(new FutureAnnotation())
            .WithReferenceEnvironment(ReferenceEnvironmentInjectionFlags.ConnectionString)
            .WithEnvironment("GREETING", greeting).WithEnvironment("PRICE", () => "$5 or $$6")
            .WithEnvironment("SUFFIX", builder.AddParameter("suffix", "", publishValueAsDefault: true))
            .WithEnvironment("TOKEN", builder.AddParameter("token", new GenerateParameterDefault { MinLength = 8 }, secret: true))
            .WithEnvironment("OWNER", builder.AddParameterFromConfiguration("user", "Shop:User"))
            .WithEnvironment(context => context.EnvironmentVariables["COLLECTOR"] = new HostUrl("http://collector.example"))
            .WithReference(builder.AddConnectionString("orders"))
            .WithReference(builder.AddConnectionString("banner", ReferenceExpression.Create($"text={greeting}")));
    }

    private static void ConfigureDashboard(IResourceBuilder<ProjectResource> project) => project
        .WithUrl("https://docs.example/").WithUrlForEndpoint("http", url => url.DisplayText = "API").WithIconName("Cart").WithHidden()
        .WithCommand("greet", "Greet", _ => Task.FromResult(CommandResults.Success())).WithHttpCommand("/reset", "Reset")
        .WithHttpHealthCheck("/ready").ExcludeFromMcp().WithMcpServer().WithRequiredCommand("dotnet");

    private sealed class FutureAnnotation : IResourceAnnotation;
}
