using System.Text.Json.Nodes;
using static Hosting.Tests.Publishing.AzureMock;

namespace Hosting.Tests.Publishing;

/// <summary>Evaluates the published Bicep files and verifies the resulting Azure resources.</summary>
public sealed class AzureResourceTests : IDisposable
{
    /// <summary>The result of <c>uniqueString</c> for the resource group in <see cref="AzureMock"/>.</summary>
    private const string Token = "bbgjgjhmd2odg";

    private const string Identity = $"userAssignedIdentities/mi-{Token}";

    private readonly AzdProject _project = new();
    private readonly AzureMock _azure = new();

    public void Dispose()
    {
        _project.Dispose();
        _azure.Dispose();
    }

    [Theory]
    [InlineData(7, false)]
    [InlineData(9, true)]
    public async Task A_template_that_might_be_too_large_gets_a_warning(int nodes, bool warns)
    {
        using var app = new PublishedApp();

        await app.PublishAsync("manifest", builder => builder.AddRedisRaft("raft", nodes).WithImage("raftnode", "1.0"));

        Assert.Equal(warns, app.Log.Contains("Azure might reject the template", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_raft_group_and_its_app_get_a_built_image_the_dashboard_and_shared_keys()
    {
        await _project.PublishAsync(builder => builder.AddProject("api", "../../ApiService/ApiService.csproj", launchProfileName: null)
            .WithReference(builder.AddRedisRaft("raft")).WithReference(builder.AddRedisCluster("cluster")));

        var resources = await _project.UpAsync(_azure);

        AssertStableNames(resources);
        var dashboard = resources[$"Microsoft.App/managedEnvironments/cae-{Token}/dotNetComponents/aspire-dashboard"];
        Assert.Equal("AspireDashboard", (string?)dashboard["properties"]!["componentType"]);
        Assert.True((bool?)GetApp(resources, "api")["configuration"]!["runtime"]?["dotnet"]!["autoConfigureDataProtection"]);
        Assert.Matches($@"{Identity}'.*\.clientId", GetVariable(GetApp(resources, "api"), "AZURE_CLIENT_ID"));

        var node = GetApp(resources, "raft-2");
        Assert.Equal("built.example/raft", (string?)node["template"]!["containers"]![0]!["image"]);
        Assert.EndsWith(Identity, (string?)node["configuration"]!["registries"]![0]!["identity"], StringComparison.Ordinal);
        Assert.Equal("None", (string?)node["configuration"]!["identitySettings"]![0]!["lifecycle"]);
        Assert.Equal("raft-2", GetVariable(node, "OTEL_SERVICE_NAME"));
        Assert.Equal(6379, (int?)node["template"]!["containers"]![0]!["probes"]![0]!["tcpSocket"]!["port"]);
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_prebuilt_image_gets_the_same_resources_as_a_built_one()
    {
        await _project.PublishAsync(builder =>
        {
            builder.Configuration["AZURE_RAFT_IMAGE"] = _project.Parameters["raft-image"] = "registry.example/raftnode:1.0";
            builder.AddRedisRaft("raft");
            builder.AddRedisCluster("cluster");
        });

        var resources = await _project.UpAsync(_azure);

        AssertStableNames(resources);
        Assert.Equal("registry.example/raftnode:1.0", (string?)GetApp(resources, "raft-1")["template"]!["containers"]![0]!["image"]);
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_managed_instance_keeps_its_size_and_region_until_a_parameter_changes_them()
    {
        static void Add(IDistributedApplicationBuilder builder)
        {
            builder.AddRedisCluster("moved");
            builder.AddRedisSentinel("unchanged");
        }

        (string? Sku, string? Location) Describe(string name)
        {
            var instance = _azure.Resources[$"Microsoft.Cache/redisEnterprise/{name}-{Token}"];
            return ((string?)instance["sku"]!["name"], (string?)instance["location"]);
        }

        using var teammate = new AzdProject();
        await _project.PublishAsync(Add);
        await teammate.PublishAsync(Add);
        _project.Variables["movedRedisSku"] = "Balanced_B10";
        _project.Variables["movedRedisLocation"] = "eastus2";

        await _project.UpAsync(_azure);
        await teammate.UpAsync(_azure);

        Assert.Empty(_project.Prompts);
        Assert.Equal(("Balanced_B10", "eastus2"), Describe("moved"));
        Assert.Equal(("Balanced_B0", "westus"), Describe("unchanged"));

        teammate.Variables["movedRedisSku"] = "Balanced_B0";
        await teammate.UpAsync(_azure);

        Assert.Equal(("Balanced_B0", "eastus2"), Describe("moved"));
    }

    /// <summary>Azure Container Apps creates a new revision when an app's template changes, so this test compares the templates.</summary>
    [Theory]
    [Trait("Duration", "Long")]
    [InlineData("raft-password", "raft-1 shop")]
    [NightlyData("raft-raft-secret", "raft-1")]
    [NightlyData("key", "shop")]
    public async Task A_changed_secret_creates_a_revision_of_exactly_the_apps_that_use_it(string parameter, string expected)
    {
        await _project.PublishAsync(builder => AddNodesAndApp(builder, maxMemory: "100mb"));
        var before = await _project.UpAsync(_azure);

        _project.Parameters[parameter] = "changed-value";
        var after = await _project.UpAsync(_azure);

        Assert.Equal(expected, ChangedApps(before, after));
        Assert.All(
            expected.Split(' '),
            app => Assert.DoesNotContain("changed-value", GetApp(after, app)["template"]!.ToJsonString(), StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_changed_setting_creates_a_revision_of_the_nodes_of_its_topology()
    {
        using var changed = new AzdProject();
        await _project.PublishAsync(builder => AddNodesAndApp(builder, maxMemory: "100mb"));
        await changed.PublishAsync(builder => AddNodesAndApp(builder, maxMemory: "200mb"));

        Assert.Equal("pair-1", ChangedApps(await _project.UpAsync(_azure), await changed.UpAsync(_azure)));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Other_azure_resources_grant_their_roles_and_secrets_to_the_identity_of_the_apps()
    {
        const string assignment = """
            resource role 'Microsoft.Authorization/roleAssignments@2022-04-01' = {
              name: guid('storage')
              properties: { principalId: principalId, principalType: principalType, description: principalName, roleDefinitionId: 'role' }
            }
            """;
        await _project.PublishAsync(builder =>
        {
            builder.AddResource(new BicepStandIn("vault", string.Empty));
            builder.AddContainer("shop", "shop").WithReference(builder.AddRedisRaft("raft"))
                .WithEnvironment("WHOLE", ReferenceExpression.Create($"{new VaultSecretStandIn("whole")}"))
                .WithEnvironment("PART", ReferenceExpression.Create($"key={new VaultSecretStandIn("part")};"));
            builder.AddContainer("custom", "custom").WithEnvironment("AZURE_CLIENT_ID", "chosen");

            // Aspire adds its role assignments after this package has prepared the model.
            builder.OnBeforeStart((starting, _) =>
            {
                starting.Model.Resources.Add(new BicepStandIn("roles", assignment, "principalId", "principalType", "principalName"));
                return Task.CompletedTask;
            });
        });

        var resources = await _project.UpAsync(_azure);

        var role = resources.Single(one => one.Key.StartsWith("Microsoft.Authorization/", StringComparison.Ordinal)).Value["properties"]!;
        Assert.Matches($@"{Identity}'.*\.principalId", (string?)role["principalId"]);
        Assert.Equal(("ServicePrincipal", $"mi-{Token}"), ((string?)role["principalType"], (string?)role["description"]));
        var shop = GetApp(resources, "shop");
        Assert.Equal("https://vault.example/secrets/whole", (string?)GetSecret(shop, "WHOLE")["keyVaultUrl"]);
        Assert.EndsWith(Identity, (string?)GetSecret(shop, "WHOLE")["identity"], StringComparison.Ordinal);
        Assert.Equal("key=value-of-part;", (string?)GetSecret(shop, "PART")["value"]);
        Assert.Equal("chosen", GetVariable(GetApp(resources, "custom"), "AZURE_CLIENT_ID"));
    }

    /// <summary>A parameter file saved by <c>azd infra gen</c> takes precedence over the parameters in the manifest.</summary>
    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task An_app_deploys_with_a_saved_parameter_file_that_lacks_the_client_id()
    {
        await _project.PublishAsync(builder => AddNodesAndApp(builder, maxMemory: "100mb"));
        var parameters = _project.Entries["shop"]!["deployment"]!["params"]!.AsObject();
        Assert.True(parameters.Remove("redisenvironment_outputs_managed_identity_client_id"));

        Assert.Contains("Microsoft.App/containerApps/shop", await _project.UpAsync(_azure));
    }

    private static void AddNodesAndApp(IDistributedApplicationBuilder builder, string maxMemory)
    {
        builder.AddRedisReplication("pair").PublishAsContainer().WithRedisConfiguration("maxmemory", maxMemory);
        builder.AddContainer("shop", "shop").WithReference(builder.AddRedisRaft("raft"))
            .WithEnvironment("KEY", builder.AddParameter("key", "unused", secret: true));
    }

    /// <summary>Asserts that the resource names haven't changed. Existing deployments store their data under these names.</summary>
    private static void AssertStableNames(IReadOnlyDictionary<string, JsonNode> resources)
    {
        Assert.Contains($"Microsoft.Network/virtualNetworks/vnet-{Token}", resources);
        Assert.Contains($"Microsoft.Cache/redisEnterprise/cluster-{Token}", resources);
        Assert.All(["raft-1", "raft-2", "raft-3"], node =>
        {
            Assert.Contains($"Microsoft.Storage/storageAccounts/files{Token}/fileServices/default/shares/{node}", resources);
            var storage = resources[$"Microsoft.App/managedEnvironments/cae-{Token}/storages/{node}"]["properties"]!;
            Assert.Equal($"/files{Token}/{node}", (string?)storage["nfsAzureFile"]!["shareName"]);
            Assert.Equal(node, (string?)GetApp(resources, node)["template"]!["volumes"]![0]!["storageName"]);
        });
    }

    private static string ChangedApps(IReadOnlyDictionary<string, JsonNode> before, IReadOnlyDictionary<string, JsonNode> after) =>
        string.Join(' ', ((string[])["raft-1", "pair-1", "shop"])
            .Where(app => !JsonNode.DeepEquals(GetApp(before, app)["template"], GetApp(after, app)["template"])));

    private static JsonNode GetApp(IReadOnlyDictionary<string, JsonNode> resources, string name) =>
        resources[$"Microsoft.App/containerApps/{name}"]["properties"]!;

    private static string? GetVariable(JsonNode app, string name) =>
        (string?)FindByName(app["template"]!["containers"]![0]!["env"], name)["value"];

    private static JsonNode GetSecret(JsonNode app, string variable) =>
        FindByName(
            app["configuration"]!["secrets"], (string?)FindByName(app["template"]!["containers"]![0]!["env"], variable)["secretRef"]);
}
