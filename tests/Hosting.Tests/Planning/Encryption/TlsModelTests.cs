using System.Net;
using Hosting.Tests.Publishing;
using RedisTopologies.Hosting.Dashboard.Tools;
using RedisTopologies.Hosting.Planning.Encryption;
using TestServers;

namespace Hosting.Tests.Planning.Encryption;

public sealed class TlsModelTests
{
    private readonly IDistributedApplicationBuilder _builder = TestApplication.NewBuilder("--Topologies:off:Tls=false");

    [Fact]
    public void With_a_developer_certificate_the_connection_string_uses_TLS_and_the_URI_stays_plaintext()
    {
        var cache = Server("cache").WithPorts(7500).WithPassword(null).Resource;
        cache.CreatePlan();
        Assert.Equal(
            "{cache-1.bindings.tls.host}:{cache-1.bindings.tls.port},ssl=true,sslHost=localhost",
            cache.ConnectionStringExpression.ValueExpression);
        Assert.Equal("redis://{cache-1.bindings.tcp.host}:{cache-1.bindings.tcp.port}", cache.GetConnectionProperty("Uri").ValueExpression);
        Assert.Equal(7500, cache.DataNodes[0].Annotations.OfType<EndpointAnnotation>().Single(endpoint => !endpoint.TlsEnabled).Port);
    }

    [Fact]
    public void A_saved_certificate_is_reused_only_if_it_is_valid_for_the_gateway()
    {
        using var data = new TemporaryDirectory();
        var created = PersistentKeys.GetOrCreate(data.Path, IPAddress.Loopback);
        Assert.Equal(created, PersistentKeys.GetOrCreate(data.Path, IPAddress.Loopback));
        var localOnly = _builder.AddRedisServer("cache").WithDeveloperCertificate().Resource.FindDeveloperCertificate()!;
        var file = Directory.GetFiles(PersistentKeys.GetDirectory(data.Path)).Single();
        File.WriteAllText(file, $"{localOnly.Certificate}\n\n{localOnly.Key}");

        var renewed = PersistentKeys.GetOrCreate(data.Path, IPAddress.Loopback);

        Directory.Delete(PersistentKeys.GetDirectory(data.Path), recursive: true);
        Assert.True(renewed.Matches("redis-gateway-6379.dev.internal"));
    }

    [Fact]
    public void TLS_is_not_enabled_automatically_when_it_is_disabled_or_unsupported() => Assert.All(
        new IResourceBuilder<RedisTopologyResource>[]
        {
            _builder.AddRedisServer("no-certificate").WithRuntime(RedisRuntime.Process),
            Server("method").WithTls(false),
            Server("off").WithConfiguration(_builder.Configuration.GetSection("Topologies:off")),
            Server("by-hand").WithRedisConfiguration("tls-port", "7600"),
            Server("built-without").WithExecutable("false"),
            Server("other-image").WithRuntime(RedisRuntime.Container).WithImage("own"),
            _builder.AddRedisSentinel("watched").WithDeveloperCertificate(),
        },
        topology => Assert.Null(topology.Resource.Tls));

    [Fact]
    public void RedisInsight_gets_the_certificate_and_Redis_Commander_is_rejected()
    {
        var cache = Server("cache").WithTls().Resource;
        var variables = new Dictionary<string, object>();
        ToolConnections.ConfigureRedisInsight(variables, [cache.CreatePlan()]);
        Assert.Equal("true", variables["RI_REDIS_TLS1"]);
        Assert.Equal(cache.Tls!.Authority, variables["RI_REDIS_TLS_CA_BASE641"]);
        Assert.Throws<DistributedApplicationException>(() => ToolConnections.ConfigureRedisCommander(variables, [cache.CreatePlan()]));
    }

    [Fact]
    public void Only_apps_that_reference_a_topology_trust_its_certificate()
    {
        var cache = Server("cache").WithTls().WithUser("shop", "+get");
        var shop = _builder.AddContainer("shop", "shop").WithReference(cache.AsUser("shop"));
        _builder.AddContainer("other", "other");
        CertificateTrust.Add(new DistributedApplicationModel(_builder.Resources), "cache", cache.Resource.CreatePlan().Tls!.Server);
        Assert.Equal([shop.Resource], _builder.Resources.Where(one => one.HasAnnotationOfType<CertificateAuthorityCollectionAnnotation>()));
    }

    [Theory]
    [InlineData("default", "+get", "Choose another name")]
    [InlineData("Shop", "+get", "'shop' already")]
    [InlineData("a,b", "+get", "letters and digits")]
    [InlineData("other", "+get >hidden", "as a parameter")]
    [InlineData("other", "NOPASS +get", "as a parameter")]
    public void An_invalid_ACL_user_is_rejected(string name, string rules, string advice)
    {
        var exception = Assert.Throws<DistributedApplicationException>(() =>
            Server("cache").WithUser("shop", "+get").WithUser(name, rules));
        Assert.Contains(advice, exception.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", exception.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("compose", "compose/docker-compose.yaml")]
    [InlineData("kubernetes", "kubernetes/shop.yaml")]
    [InlineData("manifest", "shop.bicep")]
    [InlineData("manifest", "aspire-manifest.json")]
    public async Task A_published_app_gets_TLS_and_its_own_ACL_user(string target, string file)
    {
        using var application = new PublishedApp();
        var files = await application.PublishAsync(target, builder =>
        {
            var cache = builder.AddRedisServer("cache").WithTls().WithUser("shop", "~$a:* +get").PublishAsContainer();
            builder.AddContainer("shop", "shop").WithReference(cache.AsUser("shop"));
        });
        Assert.Matches("(?i)cache-1:6379,ssl=true,sslHost=cache,user=shop,password=[^,]*cache.shop.user.password", files[file]);
        Assert.Contains("CACHE_TLSAUTHORITY", files[file], StringComparison.Ordinal);
        Assert.DoesNotContain("Warning", application.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_emulator_is_published_as_Azure_Managed_Redis_with_its_clustering_policy()
    {
        using var application = new PublishedApp();
        var files = await application.PublishAsync(
            "manifest", builder => builder.AddAzureManagedRedisEmulator("cache", AzureManagedRedisClusteringPolicy.EnterpriseCluster));
        Assert.Contains("\"clusteringPolicy\": \"EnterpriseCluster\"", files["aspire-manifest.json"], StringComparison.Ordinal);
        Assert.DoesNotContain("Warning", application.Log, StringComparison.Ordinal);
    }

    private IResourceBuilder<RedisServerResource> Server(string name) => _builder.AddRedisServer(name).WithDeveloperCertificate();
}
