using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using RedisTopologies.Hosting.Publishing;
using RedisTopologies.Hosting.Publishing.Application;
using RedisTopologies.Hosting.Publishing.Compose;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>Tests how typical projects and containers are published alongside topologies.</summary>
public sealed class ServicePublishingTests
{
    private const string Project = "../../ApiService/ApiService.csproj";

    [Fact]
    public async Task Only_external_endpoints_are_exposed_publicly_in_Kubernetes()
    {
        var files = await PublishAsync("kubernetes", builder => builder.AddProject("api", Project, launchProfileName: null)
            .WithHttpEndpoint(port: 80, targetPort: 8080, isProxied: false).WithExternalHttpEndpoints()
            .WithEndpoint(targetPort: 9090, name: "management", isProxied: false));

        var services = files["kubernetes/api.yaml"].Split("---\n");
        var open = Assert.Single(services, text => text.Contains("type: LoadBalancer", StringComparison.Ordinal));
        Assert.Contains("port: 80\n      targetPort: 8080", open, StringComparison.Ordinal);
        Assert.DoesNotContain("9090", open, StringComparison.Ordinal);
        Assert.Contains(
            "port: 9090",
            Assert.Single(services, text => text.Contains("type: ClusterIP", StringComparison.Ordinal)),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("compose", "condition: service_completed_successfully", "restart: on-failure")]
    [InlineData("kubernetes", "kind: Job", "restartPolicy: OnFailure")]
    public async Task A_service_that_is_a_WaitForCompletion_dependency_runs_once(string target, params string[] expected)
    {
        var files = await PublishAsync(target, builder =>
        {
            var migration = builder.AddContainer("migration", "migration", "1.0");
            builder.AddProject("api", Project, launchProfileName: null).WaitForCompletion(migration);
        });

        var text = string.Concat(files.Values);
        Assert.All(expected, line => Assert.Contains(line, text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_explicit_port_is_not_assigned_to_another_service()
    {
        var files = await PublishAsync("compose", builder =>
        {
            builder.AddProject("first", Project, launchProfileName: null).WithHttpEndpoint().WithExternalHttpEndpoints().WithReplicas(2);
            builder.AddProject("second", Project, launchProfileName: null).WithHttpEndpoint(port: 8081).WithExternalHttpEndpoints();
        });

        Assert.Matches("(?s)first:.*\"8082-8083:8080\".*second:.*\"8081:8080\"", files["compose/docker-compose.yaml"]);
    }

    [Fact]
    public async Task Volume_names_are_valid_in_Kubernetes()
    {
        var files = await PublishAsync("kubernetes", builder => builder.AddContainer("database", "postgres", "17")
            .WithVolume("Contoso.Shop.AppHost-342423540e-pg_data", "/data")
            .WithVolume($"{new string('a', 70)}-1", "/first")
            .WithVolume($"{new string('a', 70)}-2", "/second"));

        var names = files["kubernetes/database.yaml"].Split('\n').Where(line => line.Contains("claimName: ", StringComparison.Ordinal))
            .Select(line => line.Split(": ")[1]).ToArray();
        Assert.Equal("contoso-shop-apphost-342423540e-pg-data", names[0]);
        Assert.Equal(3, names.Distinct(StringComparer.Ordinal).Count());
        Assert.All(names, name => Assert.Matches("^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$", name));
    }

    [Theory]
    [InlineData("compose", "image: ${FRONT_IMAGE:-front:latest}")]
    [InlineData("kubernetes", "image: front:latest")]
    public async Task A_Dockerfile_service_gets_an_image_named_after_the_resource(string target, string expected)
    {
        using var context = new TemporaryDirectory();
        await File.WriteAllTextAsync(Path.Combine(context.Path, "Dockerfile"), "FROM scratch\n");

        var files = await PublishAsync(target, builder => builder.AddDockerfile("front", context.Path));

        Assert.Contains(expected, string.Concat(files.Values), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Azure_names_are_lowercased_and_names_that_are_too_long_are_rejected()
    {
        var files = await PublishAsync(
            "manifest", builder => builder.AddProject("Admin", Project, launchProfileName: null), isSelfHosted: true);

        Assert.Contains("name: 'admin'", files["Admin.bicep"], StringComparison.Ordinal);

        var exception = await Assert.ThrowsAsync<DistributedApplicationException>(
            () => PublishAsync("manifest", builder => builder.AddRedisSentinel("a-cache-with-a-long-name").PublishAsContainer()));
        Assert.StartsWith(
            "a-cache-with-a-long-name-sentinel-1: the name is 35 characters long, but Azure Container Apps allows at most 32",
            exception.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Azure_ingress_serves_one_public_endpoint_and_unsupported_settings_are_logged()
    {
        using var application = new PublishedApp();

        var files = await application.PublishAsync("manifest", builder => builder.AddContainer("shop", "shop")
            .WithReference(builder.AddRedisRaft("cache")).WithVolume("/scratch").WithHttpEndpoint(targetPort: 9090, name: "admin")
            .WithEndpoint(port: 81, targetPort: 8000, scheme: "http", isExternal: true)
            .WithEndpoint(targetPort: 25, name: "mail", isExternal: true)
            .WithEndpoint(targetPort: 53, name: "names", protocol: ProtocolType.Udp));

        Assert.Contains(
            "external: true, transport: 'http', allowInsecure: false, targetPort: 8000", files["shop.bicep"], StringComparison.Ordinal);
        Assert.All(
            ["UDP endpoint (names)", "anonymous volume (/scratch)", "Port 81", "External access to the endpoint mail"],
            expected => Assert.Contains(expected, application.Log, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, "value: 'http://shop'")]
    [InlineData(true, "value: 'https://shop.${redisenvironment_outputs_azure_container_apps_environment_default_domain}'")]
    public async Task A_service_in_Azure_is_referenced_by_a_URL_that_ingress_does_not_redirect(bool isPublic, string expected)
    {
        var files = await PublishAsync("manifest", builder =>
        {
            var shop = builder.AddContainer("shop", "shop").WithEndpoint(targetPort: 8000, scheme: "http", isExternal: isPublic);
            builder.AddContainer("caller", "caller").WithEnvironment("SHOP", shop.GetEndpoint("http"));
        }, isSelfHosted: true);

        Assert.Contains(expected, files["caller.bicep"], StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("compose")]
    [InlineData("kubernetes")]
    public async Task The_default_of_a_secret_is_not_published(string target)
    {
        var files = await PublishAsync(target, builder =>
        {
            var value = builder.AddParameter("unused", "hidden", publishValueAsDefault: true).Resource.Default!;
            builder.AddContainer("shop", "shop").WithEnvironment("KEY", builder.AddParameter("key", value, secret: true));
        });

        Assert.Contains("\nKEY=\n", string.Concat(files.Values), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_log_warns_of_a_secret_in_the_arguments_of_a_container_app()
    {
        using var application = new PublishedApp();

        await application.PublishAsync("manifest", builder => builder.AddContainer("shop", "shop")
            .WithReference(builder.AddRedisRaft("cache")).WithArgs(builder.AddParameter("key", "hidden", secret: true).Resource));

        Assert.Contains("azd rejects secrets in WithArgs", application.Log, StringComparison.Ordinal);
    }

    [Fact]
    public void Replicas_whose_host_ports_would_exceed_65535_are_rejected()
    {
        var endpoint = new PublishedEndpoint(new EndpointAnnotation(ProtocolType.Tcp, port: 65_535, isExternal: true), "tcp", 8080);
        var shop = new PublishedService("shop", "shop", IsBuilt: false)
        {
            Replicas = 2,
            Endpoints = [endpoint],
            Environment = new Dictionary<string, PublishedValue>(StringComparer.Ordinal),
            Arguments = [],
            Volumes = [],
            Probes = [],
            Aliases = [],
        };

        var exception = Assert.Throws<DistributedApplicationException>(
            () => HostPorts.Assign([shop], new(NullLogger.Instance, PublishingTargets.Compose)));

        Assert.StartsWith("shop: not enough host ports are free at or above 65535", exception.Message, StringComparison.Ordinal);
    }

    private static async Task<IReadOnlyDictionary<string, string>> PublishAsync(
        string target, Action<IDistributedApplicationBuilder> configure, bool isSelfHosted = false)
    {
        using var application = new PublishedApp();
        return await application.PublishAsync(target, builder =>
        {
            var cache = builder.AddRedisServer("cache");
            if (isSelfHosted)
            {
                cache.PublishAsContainer();
            }

            configure(builder);
        });
    }
}
