using RedisLib;
using RedisTopologies.Hosting.Publishing.Azure;
using TestServers;

namespace Hosting.Tests.Publishing;

/// <summary>Tests how a topology is represented in a published application.</summary>
public sealed class PublicationTests
{
    [Theory]
    [InlineData("compose")]
    [InlineData("kubernetes")]
    [InlineData("manifest")]
    public async Task No_published_file_contains_a_secret(string target)
    {
        using var application = new PublishedApp();
        var files = await application.PublishAsync(target, builder =>
        {
            builder.Configuration["Parameters:cache-password"] = TestApplication.Password;
            builder.Configuration["Parameters:other"] = TestApplication.Password;
            var cache = builder.AddRedisSentinel("cache").PublishAsContainer();
            var other = builder.AddRedisReplication("second").WithPassword(builder.AddParameter("other", secret: true));
            builder.AddProject("api", "../../ApiService/ApiService.csproj").WithReference(cache).WithReference(other);
        });

        Assert.NotEmpty(files);
        Assert.All(files, file => Assert.DoesNotContain(TestApplication.Password, file.Value, StringComparison.Ordinal));
    }

    [Fact]
    public async Task RedisLib_can_parse_the_published_connection_string()
    {
        using var application = new PublishedApp();
        var files = await application.PublishAsync("compose", PublishedApp.AddAll);
        var lines = files["compose/docker-compose.yaml"].Split('\n')
            .Where(line => line.Contains("ConnectionStrings__watched", StringComparison.Ordinal));
        var text = Assert.Single(lines)
            .Split(": ", 2)[1].Replace("${WATCHED_PASSWORD:?set it in .env}", "secret", StringComparison.Ordinal);

        var options = RedisConnectionString.Parse(RedisMode.Sentinel, text);
        Assert.Equal("mymaster", options.ServiceName);
        Assert.Equal("secret", options.Password);
        Assert.Equal(
            ["watched-sentinel-1:26379", "watched-sentinel-2:26379", "watched-sentinel-3:26379"],
            options.Endpoints.Select(endpoint => endpoint.ToString()));
    }

    /// <summary>
    /// Covers common AppHost patterns: names with uppercase letters, a reference to an HTTPS endpoint, two waits for the same resource, and
    /// a conditional expression that selects the URI scheme.
    /// </summary>
    [Theory]
    [InlineData("compose")]
    [InlineData("kubernetes")]
    public async Task An_ordinary_application_is_published_with_names_and_addresses_that_work(string target)
    {
        using var application = new PublishedApp();
        var files = await application.PublishAsync(target, builder =>
        {
            var cache = builder.AddRedisSentinel("myCache");
            var database = builder.AddContainer("Database", "postgres").WithVolume("Data", "/data");
            var shop = builder.AddProject("Shop", "../../ApiService/ApiService.csproj", launchProfileName: null).WithHttpsEndpoint()
                .WithReference(cache);
            builder.AddProject("web", "../../ApiService/ApiService.csproj", launchProfileName: null)
                .WithReference(shop)
                .WithEnvironment(
                    "SCHEME",
                    ReferenceExpression.CreateConditional(
                        new ConstantValue("no"), "yes", ReferenceExpression.Create($"rediss"), ReferenceExpression.Create($"redis")))
                .WaitFor(database).WaitFor(database);
        });

        var text = string.Concat(files.Values);
        Assert.Contains("http://shop:8080", text, StringComparison.Ordinal);
        Assert.DoesNotContain("https://shop", text, StringComparison.Ordinal);
        Assert.Contains("shop:latest", text, StringComparison.Ordinal);
        Assert.Contains("mycache-sentinel-1:26379", text, StringComparison.Ordinal);
        Assert.Matches(@"SCHEME(: |\n +value: )redis\n", text);
        Assert.DoesNotContain("Database", text, StringComparison.Ordinal);
        Assert.DoesNotContain("Data:", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_bind_mount_file_prevents_publishing()
    {
        using var application = new PublishedApp();

        var exception = await Assert.ThrowsAsync<DistributedApplicationException>(() => application.PublishAsync("compose", builder =>
        {
            builder.AddRedisReplication("cache");
            builder.AddContainer("proxy", "nginx").WithBindMount("nginx.conf", "/etc/nginx/nginx.conf");
        }));

        Assert.Contains("proxy has a bind mount", exception.Message, StringComparison.Ordinal);
        Assert.False(File.Exists(application.GetPath("compose/docker-compose.yaml")));
    }

    [Fact]
    public async Task A_self_hosted_cluster_is_rejected_for_Azure_with_a_suggested_alternative()
    {
        using var application = new PublishedApp();

        var exception = await Assert.ThrowsAsync<DistributedApplicationException>(
            () => application.PublishAsync("manifest", builder => builder.AddRedisCluster("cache").PublishAsContainer()));

        Assert.StartsWith("cache: ", exception.Message, StringComparison.Ordinal);
        Assert.Contains("Azure Managed Redis", exception.Message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', exception.Message);
    }

    [Fact]
    public void Managed_Redis_is_rejected_for_a_Raft_group() =>
        Assert.Throws<DistributedApplicationException>(() =>
            TestApplication.NewBuilder().AddRedisRaft("cache").PublishAsAzureManagedRedis());

    [Theory]
    [InlineData("compose", "Parameters:my-cache-connectionstring", true)]
    [InlineData("compose", "Parameters:my_cache_connectionstring", true)]
    [InlineData("compose", "AZURE_MY_CACHE_CONNECTIONSTRING", false)]
    [InlineData("manifest", "AZURE_MY_CACHE_CONNECTIONSTRING", true)]
    [InlineData("manifest", "Parameters:other-connectionstring", false)]
    public async Task A_configured_connection_string_must_be_declared(string target, string setting, bool isRejected)
    {
        using var run = new PipelineRun();

        var error = await run.RunAsync(
            step: null, builder => builder.AddRedisReplication("my-cache"), $"--publisher={target}", $"--{setting}=redis.example:6379");

        Assert.Equal(isRejected ? $"my-cache: {setting} is set" : "", error.Split(',')[0]);
        Assert.Equal(isRejected, !Directory.Exists(run.GetPath("")));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("redis.example:6379")]
    public async Task A_declared_choice_is_published_with_or_without_the_setting(string? setting)
    {
        using var application = new PublishedApp();

        var files = await application.PublishAsync("compose", builder =>
        {
            builder.Configuration["Parameters:old-connectionstring"] = builder.Configuration["Parameters:new-connectionstring"] = setting;
            builder.AddContainer("app", "app")
                .WithReference(builder.AddRedis("old").WithSentinel(topology => topology.PublishAsConnectionString()))
                .WithReference(builder.AddRedis("new").WithReplication().PublishAsContainer());
        });

        Assert.Matches("\n\nNEW_PASSWORD=\nNEW_NODE_SECRET=\nOLD_CONNECTIONSTRING=\nCOMPOSE", files["compose/.env"]);
    }

    [Theory]
    [InlineData("config.json", """{ "infra": { "parameters": { "cache_connectionstring": "vault://1/2" } } }""", true)]
    [InlineData("config.json", """{ "infra": { "parameters": { "other": "value" } } }""", false)]
    [InlineData("config.json", "{}", false)]
    [InlineData(".env", "AZURE_ENV_NAME=\"test\"\nAZURE_CACHE_CONNECTIONSTRING=\"redis.example:6379,password=known\"\n", true)]
    [InlineData(".env", "export AZURE_CACHE_CONNECTIONSTRING='redis.example:6379'\r\n", true)]
    [InlineData(".env", "AZURE_CACHE_CONNECTIONSTRING=\"\"\n", false)]
    public async Task A_saved_parameter_is_found_in_the_azd_environments(string name, string text, bool isFound)
    {
        using var folder = new TemporaryDirectory();
        var file = Path.Combine(Directory.CreateDirectory(Path.Combine(folder.Path, ".azure", "test")).FullName, name);
        await File.WriteAllTextAsync(file, text);
        var appHost = Directory.CreateDirectory(Path.Combine(folder.Path, "source", "AppHost")).FullName;

        Assert.Equal(isFound ? file : null, AzdParameters.FindFile(appHost, "cache-connectionstring"));
    }

    /// <summary>Aspire's built-in publishers don't know about topology nodes, so they prompt for the connection string.</summary>
    [Fact]
    public async Task A_topology_in_a_compute_environment_defaults_to_a_connection_string_parameter()
    {
        using var application = new PublishedApp();
        RedisServerResource? cache = null;

        var files = await application.PublishAsync("compose", builder =>
        {
            cache = builder.AddRedisServer("cache").Resource;
            builder.AddResource(new ComputeEnvironment());
        });

        Assert.Equal("{cache-connectionstring.value}", cache!.ConnectionStringExpression.ValueExpression);
        Assert.DoesNotContain("cache-1", files["compose/docker-compose.yaml"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_excluded_topology_has_no_nodes_and_its_consumers_get_a_connection_string_parameter()
    {
        using var application = new PublishedApp();

        var files = await application.PublishAsync("compose", builder =>
            builder.AddContainer("shop", "shop").WithReference(builder.AddRedisServer("cache").ExcludeFromManifest()));

        Assert.Contains("remove that call to keep using their data", application.Log, StringComparison.Ordinal);
        Assert.DoesNotContain("cache-1", files["compose/docker-compose.yaml"], StringComparison.Ordinal);
        Assert.Contains("CACHE_CONNECTIONSTRING=", files["compose/.env"], StringComparison.Ordinal);
    }

    /// <summary>
    /// Compiles the published files with the Bicep CLI, which knows the Azure resource types and their properties. A secret that is built
    /// from a string rather than passed directly as a parameter causes only a warning.
    /// </summary>
    [Fact]
    [Trait("Duration", "Long")]
    public async Task Published_bicep_files_compile()
    {
        using var application = new PublishedApp();
        var files = await application.PublishAsync("manifest", builder =>
        {
            PublishedApp.AddAll(builder);
            builder.AddRedisSentinel("own").PublishAsContainer();
            builder.AddContainer("shop", "shop").WithReference(builder.AddRedisServer("app"));
        });

        using var folder = new TemporaryDirectory();
        using var other = new PublishedApp();
        var programs = await other.PublishAsync("manifest", builder => EveryMethod.Add(builder, isForAzure: true));
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "every-method.bicep"), programs["api.bicep"]);
        foreach (var (name, text) in files.Where(file => file.Key.EndsWith(".bicep", StringComparison.Ordinal)))
        {
            await File.WriteAllTextAsync(Path.Combine(folder.Path, Path.GetFileName(name)), text);
        }

        await Tool.RunAsync(TargetTools.Bicep, ["build", "--pattern", $"{folder.Path}/*.bicep"]);

        Assert.Equal(Directory.GetFiles(folder.Path, "*.bicep").Length, Directory.GetFiles(folder.Path, "*.json").Length);
    }

    private sealed class ComputeEnvironment() : Resource("elsewhere"), IComputeEnvironmentResource;

    private sealed class ConstantValue(string text) : IValueProvider, IManifestExpressionProvider
    {
        public string ValueExpression => "{answer}";

        public ValueTask<string?> GetValueAsync(CancellationToken cancellationToken = default) => ValueTask.FromResult<string?>(text);
    }
}
