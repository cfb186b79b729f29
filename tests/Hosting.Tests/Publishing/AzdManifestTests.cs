using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using RedisTopologies.Hosting.Publishing.Azure;
using YamlDotNet.RepresentationModel;

namespace Hosting.Tests.Publishing;

/// <summary>Tests the project file and the manifest against azd's rules. These tests don't run the Bicep CLI.</summary>
public sealed class AzdManifestTests : IDisposable
{
    private readonly AzdProject _project = new();

    public void Dispose() => _project.Dispose();

    /// <summary>Without <c>azure.yaml</c>, azd searches for an AppHost and fails because several test projects are also AppHosts.</summary>
    [Fact]
    public void The_project_file_names_the_apphost_as_its_only_service()
    {
        var yaml = new YamlStream();
        yaml.Load(new StringReader(File.ReadAllText(InRepository("azure.yaml"))));
        var root = yaml.Documents[0].RootNode;

        var service = Assert.Single(((YamlMappingNode)root["services"]).Children).Value;
        Assert.Matches("^[a-z0-9][a-z0-9-]*[a-z0-9]$", $"{root["name"]}");
        Assert.Equal(("dotnet", "containerapp"), ($"{service["language"]}", $"{service["host"]}"));
        Assert.Contains("Aspire.AppHost.Sdk", File.ReadAllText(InRepository($"{service["project"]}")), StringComparison.Ordinal);
        Assert.Contains(".azure/", File.ReadAllLines(InRepository(".gitignore")));
    }

    [Fact]
    public async Task With_the_settings_of_this_repository_azd_builds_raftnode_from_source_and_prompts_for_nothing()
    {
        var settings = JsonNode.Parse(await File.ReadAllTextAsync(InRepository("AppHost/appsettings.json")))!;

        await _project.PublishAsync(builder =>
        {
            builder.Configuration["AppHost:Directory"] = InRepository("AppHost");
            builder.Configuration["RaftNodeSource"] = (string?)settings["RaftNodeSource"];
            builder.AddRedisRaft("fresh");
        });

        var build = _project.Entries["fresh"]!["build"]!;
        Assert.Empty(_project.Prompts);
        Assert.Equal(InRepository("RaftNode/Dockerfile"), _project.GetPath(build["dockerfile"]));
        Assert.Equal(InRepository("."), _project.GetPath(build["context"]));
        var (argument, image) = Assert.Single(build["args"]!.AsObject());
        Assert.Contains($"ARG {argument}=", await File.ReadAllTextAsync(_project.GetPath(build["dockerfile"])), StringComparison.Ordinal);
        Assert.StartsWith("mcr.microsoft.com/", (string?)image, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_the_source_azd_builds_the_image_from_the_packaged_raftnode()
    {
        await _project.PublishAsync(builder => builder.AddRedisRaft("cache"));

        var entry = _project.Entries["cache"]!;
        Assert.Empty(_project.Prompts);
        Assert.Equal("container.v1", (string?)entry["type"]);
        Assert.True(File.Exists(Path.Combine(_project.GetPath(entry["build"]!["context"]), "RaftNode.dll")));
        Assert.Contains("USER 999", await File.ReadAllTextAsync(_project.GetPath(entry["build"]!["dockerfile"])), StringComparison.Ordinal);

        // azd pushes images to the registry named by the first output, and uses the second output to print the dashboard URL.
        Assert.Contains("AZURE_CONTAINER_REGISTRY_ENDPOINT", _project.ExportedOutputs);
        Assert.Contains("AZURE_CONTAINER_APPS_ENVIRONMENT_DEFAULT_DOMAIN", _project.ExportedOutputs);
    }

    [Fact]
    public async Task A_source_directory_without_the_dockerfile_is_rejected()
    {
        var error = await Assert.ThrowsAsync<DistributedApplicationException>(() => _project.PublishAsync(builder =>
        {
            builder.Configuration["RaftNodeSource"] = "missing";
            builder.AddRedisRaft("cache");
        }));

        Assert.Contains("Set RaftNodeSource to the root of a RaftNode checkout", error.Message, StringComparison.Ordinal);
    }

    /// <summary>The problem must be reported as an error because azd shows the AppHost's output only if the AppHost fails.</summary>
    [Fact]
    public async Task An_app_with_a_named_volume_fails_the_apphost()
    {
        var error = await Assert.ThrowsAsync<DistributedApplicationException>(() => _project.PublishAsync(
            builder => builder.AddContainer("shop", "shop").WithVolume("data", "/data").WithReference(builder.AddRedisRaft("cache"))));

        Assert.StartsWith("shop stores data in a volume", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_image_that_azd_already_knows_is_used_instead_of_a_build(bool isSaved)
    {
        if (isSaved)
        {
            var environment = Directory.CreateDirectory(Path.Combine(_project.AppHostDirectory, ".azure", "production")).FullName;
            await File.WriteAllTextAsync(
                Path.Combine(environment, "config.json"), """{ "infra": { "parameters": { "cache_image": "x" } } }""");
        }

        await _project.PublishAsync(builder =>
        {
            builder.Configuration["AZURE_CACHE_IMAGE"] = isSaved ? null : "registry.example/raftnode:1.0";
            builder.AddRedisRaft("cache");
        });

        Assert.Equal("parameter.v0", (string?)_project.Entries["cache-image"]!["type"]);
        Assert.Equal("{cache-image.value}", (string?)_project.Entries["cache"]!["params"]!["cache_image_value"]);
    }

    /// <summary>azd would save a constant default in its environment, where it would hide a shell variable.</summary>
    [Fact]
    public async Task The_parameters_of_a_managed_instance_have_the_documented_variables_and_no_constant_default()
    {
        await _project.PublishAsync(builder => builder.AddRedisSentinel("My-Cache"));

        var parameters = _project.Entries.Where(entry => (string?)entry.Value!["type"] == "parameter.v0").ToArray();
        Assert.Equal(
            ["AZURE_MYCACHE_REDIS_SKU", "AZURE_MYCACHE_REDIS_LOCATION"], parameters.Select(one => AzdParameters.GetVariableName(one.Key)));
        Assert.All(parameters, one => Assert.NotNull(one.Value!["inputs"]!["value"]!["default"]!["generate"]));
    }

    [Theory]
    [InlineData("AZURE_CACHE_REDIS_SKU=\"\"", "AZURE_CACHE_REDIS_SKU", "vault://1/2", "ignore the shell variable AZURE_CACHE_REDIS_SKU")]
    [InlineData("AZURE_RAFT_PASSWORD=\"hidden1\"", "AZURE_RAFT_PASSWORD", "vault://1/2", "ignore the shell variable AZURE_RAFT_PASSWORD")]
    [InlineData("AZURE_RAFT_PASSWORD=\"hidden1\"", "OTHER", "hidden3", "config.json, because AZURE_RAFT_PASSWORD in")]
    [InlineData("AZURE_RAFT_PASSWORD=\"hidden1\"", "OTHER", "vault://1/2", null)]
    [InlineData("", "AZURE_RAFT_PASSWORD", "hidden2", null)]
    [InlineData("AZURE_RAFT_PASSWORD=\"\"", "OTHER", "hidden3", null)]
    public async Task A_value_that_azd_would_ignore_fails_the_apphost(string saved, string shell, string configured, string? expected)
    {
        var environment = Directory.CreateDirectory(Path.Combine(_project.AppHostDirectory, ".azure", "production")).FullName;
        Directory.CreateDirectory(Path.Combine(environment, "../other"));
        await File.WriteAllTextAsync(Path.Combine(environment, "../config.json"), """{ "defaultEnvironment": "production" }""");
        await File.WriteAllTextAsync(Path.Combine(environment, ".env"), saved);
        await File.WriteAllTextAsync(
            Path.Combine(environment, "config.json"), $$"""{ "infra": { "parameters": { "raft_password": "{{configured}}" } } }""");

        var error = await Record.ExceptionAsync(() => _project.PublishAsync(builder =>
        {
            builder.Configuration[shell] = "hidden2";
            builder.AddRedisSentinel("cache");
            builder.AddRedisRaft("raft");
        }));

        Assert.Equal(expected is null, error is null);
        Assert.Contains(expected ?? string.Empty, error?.Message ?? string.Empty, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", error?.Message ?? string.Empty, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("production", "other", true)]
    [InlineData("other", "production", false)]
    public async Task Only_the_environment_that_the_shell_names_is_checked(string named, string selected, bool isRejected)
    {
        var environment = Directory.CreateDirectory(Path.Combine(_project.AppHostDirectory, ".azure", "production")).FullName;
        Directory.CreateDirectory(Path.Combine(environment, "../other"));
        await File.WriteAllTextAsync(Path.Combine(environment, "../config.json"), $$"""{ "defaultEnvironment": "{{selected}}" }""");
        await File.WriteAllTextAsync(Path.Combine(environment, ".env"), "AZURE_CACHE_CONNECTIONSTRING=one");

        var error = await Record.ExceptionAsync(() => _project.PublishAsync(builder =>
        {
            (builder.Configuration["AZURE_ENV_NAME"], builder.Configuration["AZURE_CACHE_CONNECTIONSTRING"]) = (named, "two");
            builder.AddContainer("shop", "shop").WithReference(builder.AddRedisSentinel("cache").PublishAsConnectionString());
        }));

        Assert.Equal(isRejected, error is not null);
        Assert.Equal(isRejected, error?.Message.Contains("would ignore the shell variable", StringComparison.Ordinal) ?? false);
    }

    /// <summary>azd names a secret after its variable, with hyphens in place of underscores.</summary>
    [Fact]
    public async Task An_app_that_azd_generates_gets_a_hyphenated_connection_string_once()
    {
        await _project.PublishAsync(builder => builder.AddContainer("shop", "shop").WithReference(builder.AddRedisSentinel("my-cache")));

        var names = _project.Entries["shop"]!["env"]!.AsObject().Select(variable => variable.Key);
        Assert.Equal(["ConnectionStrings__my-cache"], names.Where(name => name.StartsWith("ConnectionStrings", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("manifest", false, "Azure Managed Redis")]
    [InlineData("manifest", true, "existing servers")]
    [InlineData("compose", true, "existing servers")]
    [InlineData("kubernetes", true, "existing servers")]
    public async Task An_ACL_user_is_rejected_if_the_published_servers_lack_it(string target, bool isExisting, string expected)
    {
        using var application = new PublishedApp();

        var error = await Assert.ThrowsAsync<DistributedApplicationException>(() => application.PublishAsync(target, builder =>
        {
            var cache = builder.AddRedisSentinel("cache").WithUser("shop", "+get");
            builder.AddContainer("shop", "shop").WithReference(cache.AsUser("shop"));
            if (isExisting)
            {
                cache.PublishAsConnectionString();
            }
        }));

        Assert.StartsWith("cache: AsUser(\"shop\") can't be published", error.Message, StringComparison.Ordinal);
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_ACL_user_that_only_an_excluded_app_references_is_accepted()
    {
        await _project.PublishAsync(builder => builder.AddContainer("shop", "shop").ExcludeFromManifest()
            .WithReference(builder.AddRedisSentinel("cache").WithUser("shop", "+get").AsUser("shop")));

        Assert.Equal("managed-redis.bicep", (string?)_project.Entries["cache"]!["path"]);
    }

    [Fact]
    public async Task With_published_nodes_the_principal_is_filled_in_and_a_missing_key_vault_is_logged()
    {
        await _project.PublishAsync(builder =>
        {
            builder.AddResource(new BicepStandIn("database", string.Empty, "principalId", "keyVaultName"));
            builder.AddRedisRaft("cache");
        });

        Assert.Equal(
            "{redisenvironment.outputs.MANAGED_IDENTITY_PRINCIPAL_ID}", (string?)_project.Entries["database"]!["params"]!["principalId"]);
        Assert.Contains("database (ContainerApps): azd doesn't create a key vault", _project.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_nodes_azd_creates_the_environment_and_fills_in_the_parameters_itself()
    {
        await _project.PublishAsync(builder =>
        {
            builder.AddResource(new BicepStandIn("roles", string.Empty, "principalId"));
            builder.AddContainer("shop", "shop").WithReference(builder.AddRedisSentinel("cache"));
        });

        Assert.True(_project.AzdCreatesEnvironment);
        Assert.Equal(string.Empty, (string?)_project.Entries["roles"]!["params"]!["principalId"]);
    }

    [Theory]
    [InlineData("manifest")]
    [InlineData("default")]
    public async Task Managed_Redis_is_rejected_in_an_Aspire_Azure_environment(string publisher)
    {
        using var application = new PublishedApp();

        var error = await Assert.ThrowsAsync<DistributedApplicationException>(() => application.PublishAsync(publisher, builder =>
        {
            builder.AddContainer("shop", "shop").WithReference(builder.AddRedisSentinel("cache").PublishAsAzureManagedRedis());
            builder.AddResource(new ContainerAppsStandIn());
        }));

        Assert.StartsWith("cache: ", error.Message, StringComparison.Ordinal);
        Assert.Contains("AddAzureManagedRedis(\"cache\")", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_compose_publisher_ignores_a_managed_redis_and_an_azure_environment()
    {
        using var application = new PublishedApp();

        var files = await application.PublishAsync("compose", builder =>
        {
            builder.AddRedisSentinel("cache").PublishAsAzureManagedRedis();
            builder.AddResource(new ContainerAppsStandIn());
        });

        Assert.Contains("cache-1", files["compose/docker-compose.yaml"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_Aspire_Azure_environment_gets_the_connection_string_of_an_existing_server()
    {
        await _project.PublishAsync(builder =>
        {
            builder.AddContainer("shop", "shop").WithReference(builder.AddRedisSentinel("cache"));
            builder.AddResource(new ContainerAppsStandIn());
        });

        Assert.Equal("{cache-connectionstring.value}", (string?)_project.Entries["cache"]!["connectionString"]);
    }

    [Fact]
    public async Task A_custom_compute_environment_skips_the_generated_environment_and_Azure_validation()
    {
        await _project.PublishAsync(builder =>
        {
            builder.AddContainer("a-container-whose-name-is-too-long-for-azure", "shop").WithBindMount("site.conf", "/etc/site.conf")
                .WithReference(builder.AddRedisRaft("group"))
                .WithReference(builder.AddRedisSentinel("cache").PublishAsAzureManagedRedis());
            builder.AddResource(new OtherEnvironment()).ExcludeFromManifest();
        });

        Assert.True(_project.AzdCreatesEnvironment);
        Assert.Equal("value.v0", (string?)_project.Entries["group"]!["type"]);
        Assert.All(_project.Entries, entry => Assert.Null(entry.Value!["deployment"]));
    }

    private static string InRepository(string path, [CallerFilePath] string file = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "../../..", path));

    private sealed class OtherEnvironment() : Resource("other"), IComputeEnvironmentResource;
}
