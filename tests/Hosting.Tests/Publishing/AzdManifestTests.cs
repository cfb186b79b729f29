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

    /// <summary>azd generates invalid Bicep for a parameter that has a default value and a hyphen in its name.</summary>
    [Fact]
    public async Task The_parameters_of_a_managed_instance_have_names_that_are_bicep_identifiers()
    {
        await _project.PublishAsync(builder => builder.AddRedisSentinel("My-Cache"));

        var names = _project.Entries.Where(entry => entry.Value!["inputs"]?["value"]?["default"]?["value"] is not null)
            .Select(entry => entry.Key).ToArray();
        Assert.Equal(["mycacheRedisSku", "mycacheRedisLocation"], names);
        Assert.Equal(["AZURE_MYCACHE_REDIS_SKU", "AZURE_MYCACHE_REDIS_LOCATION"], names.Select(AzdParameters.GetVariableName));
    }

    [Fact]
    public async Task The_salt_of_the_digest_is_a_generated_secret()
    {
        await _project.PublishAsync(builder => builder.AddRedisServer("cache").PublishAsContainer());

        var salt = _project.Entries["redisenvironment-salt"]!["inputs"]!["value"]!;
        Assert.True((bool)salt["secret"]!);
        Assert.InRange((int)salt["default"]!["generate"]!["minLength"]!, 22, 100);
        var bicep = await File.ReadAllTextAsync(_project.GetPath(_project.Entries["cache"]!["path"]));
        Assert.Contains("@secure()\nparam redisenvironment_salt_value", bicep, StringComparison.Ordinal);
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
