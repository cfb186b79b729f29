using System.Text.Json.Nodes;

namespace Hosting.Tests.Publishing;

/// <summary>Deploys one application from several machines, and compares the secrets that its nodes and apps get.</summary>
public sealed class AzureSecretTests : IDisposable
{
    private readonly AzureMock _azure = new();
    private readonly AzdProject _first = new();
    private readonly AzdProject _second = new();

    public void Dispose()
    {
        _azure.Dispose();
        _first.Dispose();
        _second.Dispose();
    }

    [Fact]
    public async Task No_service_reads_a_generated_secret_or_a_secret_of_the_nodes_from_azd()
    {
        await _first.PublishAsync(AddEverything);

        var secrets = _first.Entries.Where(entry => (bool?)entry.Value!["inputs"]?["value"]?["secret"] == true).Select(entry => entry.Key);
        var services = _first.Entries.Select(entry => entry.Value!["deployment"]?["params"]?.ToJsonString()).OfType<string>().ToArray();
        Assert.Equal(2, services.Length);
        Assert.Contains("api-key", secrets);
        Assert.All(secrets, secret => Assert.DoesNotContain($"{{{secret}.", string.Concat(services), StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_second_machine_deploys_the_same_secrets_and_a_change_reaches_nodes_and_apps()
    {
        await PublishAsync(AddEverything);
        _first.Variables["queue-tls-authority"] = _second.Variables["queue-tls-authority"] = "Y2E=";
        var first = await _first.UpAsync(_azure);
        var generated = ReadEverything();
        Assert.Equal([22, 22, 22, 22, 40], generated.Select(secret => secret.Length));
        Assert.Equal(generated.Length, generated.Distinct(StringComparer.Ordinal).Count());
        Assert.Equal("Y2E=", _azure.GetVariable("queue-1", "TLS_AUTHORITY"));
        Assert.Equal("Y2E=", _azure.GetVariable("shop", "QUEUE_TLSAUTHORITY"));

        await _second.DeployAsync(_azure);
        Assert.Equal(generated, ReadEverything());

        var second = await _second.UpAsync(_azure);
        Assert.All(
            first.Keys.Where(id => id.StartsWith("Microsoft.App/containerApps/", StringComparison.Ordinal)),
            app => Assert.True(JsonNode.DeepEquals(first[app], second[app]), $"{app} has changed."));

        // Change each secret, both with azd env set and in the configuration.
        string[] changed = ["it's ${a} \\ password", "group", "queue", "user", "key"];
        (_second.Variables["raft-password"], _second.Parameters["raft-raft-secret"]) = (changed[0], changed[1]);
        (_second.Parameters["queue-password"], _second.Variables["queue-shop-user-password"]) = (changed[2], changed[3]);
        _second.Variables["api-key"] = changed[4];
        await _second.UpAsync(_azure);
        Assert.Equal(changed, ReadEverything());

        await _first.UpAsync(_azure);
        Assert.Equal(changed, ReadEverything());
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task An_outdated_value_does_not_undo_a_change_but_a_machine_can_return_to_an_earlier_value()
    {
        await PublishAsync(AddGroup);
        Assert.Equal("one", await UpAsync(_first, "one"));
        Assert.Equal("two", await UpAsync(_second, "two"));

        Assert.Equal("two", await UpAsync(_first, "one"));
        Assert.Equal("one", await UpAsync(_second, "one"));

        using var pipeline = new AzdProject();
        await pipeline.PublishAsync(AddGroup);
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => UpAsync(pipeline, "two"));
        Assert.Contains("AZURE_RAFT_PASSWORD has a value that a later deployment replaced", error.Message, StringComparison.Ordinal);
        Assert.Equal("one", await UpAsync(pipeline, "one"));
    }

    [Theory]
    [Trait("Duration", "Long")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Nodes_that_were_deployed_without_the_store_keep_their_secrets(bool hasOtherValues)
    {
        var (deployed, other, chosen) = (new string('d', 22), new string('o', 22), new string('c', 22));
        await _azure.DeployAsync("0.7", $$"""
            resource share 'Microsoft.Storage/storageAccounts/fileServices/shares@2024-01-01' = {
              name: 'files${uniqueString(resourceGroup().id)}/default/raft-1'
              properties: { enabledProtocols: 'NFS' }
            }
            resource node 'Microsoft.App/containerApps@2025-07-01' = {
              name: 'raft-1'
              location: 'westus'
              properties: {
                configuration: { secrets: [{ name: 'redis-password', value: '{{deployed}}' }, { name: 'peer-secret', value: 'peer' }] }
              }
            }
            """, []);
        await PublishAsync(builder =>
        {
            AddGroup(builder);
            builder.AddRedisServer("added").PublishAsContainer();
        });
        (_first.Parameters["redisenvironment-salt"], _first.Parameters["raft-password"]) = (new('1', 32), deployed);
        if (hasOtherValues)
        {
            (_second.Parameters["redisenvironment-salt"], _second.Parameters["raft-password"]) = (new('2', 32), other);
        }

        Assert.Equal(deployed, await UpAsync(_second));
        Assert.Equal("peer", _azure.GetVariable("raft-1", "PEER_SECRET"));

        // A new password can have the length of a generated one, and the machine that generated the old one doesn't restore it.
        Assert.Equal(chosen, await UpAsync(_second, chosen));
        Assert.Equal(chosen, await UpAsync(_first));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_deployment_without_a_secret_leaves_it_in_the_store()
    {
        await _first.PublishAsync(AddGroup);
        await _second.PublishAsync(builder => builder.AddRedisServer("other").PublishAsContainer());
        var password = await UpAsync(_first);

        await _second.UpAsync(_azure);
        _first.Parameters.Clear();

        Assert.Equal(password, await UpAsync(_first));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Apps_that_azd_generates_get_the_same_secrets_from_a_key_vault()
    {
        await PublishAsync(builder => builder.AddContainer("shop", "shop").WithEnvironment("KEY", AddKey(builder))
            .WithReference(builder.AddRedisSentinel("cache")).WithReference(builder.AddRedis("plain")));
        string Read(string app, string variable)
        {
            var reference = ((string)_first.Entries[app]!["env"]![variable]!).Trim('{', '}').Split('.');
            Assert.Equal(["redisvault", "secretOutputs"], reference[..2]);
            var copy = _azure.Resources[$"Microsoft.KeyVault/vaults/keyVaultName-of-redisvault/secrets/{reference[2]}"];
            return (string)copy["properties"]!["value"]!;
        }

        await _first.UpAsync(_azure);
        var (key, password) = (Read("shop", "KEY"), Read("plain", "REDIS_PASSWORD"));
        await _second.UpAsync(_azure);

        Assert.True(_first.AzdCreatesEnvironment);
        Assert.Equal((40, 22), (key.Length, password.Length));
        Assert.Equal((key, password), (Read("shop", "KEY"), Read("plain", "REDIS_PASSWORD")));

        _second.Variables["plain-password"] = "a/b";
        await _second.UpAsync(_azure);

        Assert.Equal("a/b", Read("plain", "REDIS_PASSWORD"));
        Assert.EndsWith(",password=a/b", Read("shop", "ConnectionStrings__plain"), StringComparison.Ordinal);
        Assert.Contains(":a%2Fb@", Read("shop", "PLAIN_URI"), StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task An_app_gets_the_value_that_azd_passes_to_another_Azure_resource()
    {
        await PublishAsync(builder =>
        {
            var key = AddKey(builder);
            builder.AddResource(new BicepStandIn("database", "output used string = key") { Parameters = { ["key"] = key.Resource } });
            builder.AddContainer("shop", "shop").WithReference(builder.AddRedisRaft("raft", nodes: 1)).WithEnvironment("KEY", key);
        });

        await _first.UpAsync(_azure);
        await _second.UpAsync(_azure);
        await _first.DeployAsync(_azure);

        Assert.Equal(40, _azure.GetVariable("shop", "KEY")!.Length);
        Assert.Equal((string?)_azure.Outputs["database"]!["used"], _azure.GetVariable("shop", "KEY"));
        Assert.Contains("Set AZURE_API_KEY to the same value on every machine", _first.Log, StringComparison.Ordinal);
    }

    private static IResourceBuilder<ParameterResource> AddKey(IDistributedApplicationBuilder builder) =>
        builder.AddParameter("api-key", new GenerateParameterDefault { MinLength = 40, Special = false }, secret: true);

    private static void AddGroup(IDistributedApplicationBuilder builder) =>
        builder.AddContainer("shop", "shop").WithReference(builder.AddRedisRaft("raft", nodes: 1));

    /// <summary>Adds a Raft group whose image azd builds, a prebuilt node with TLS and a user, and an app with a generated key.</summary>
    private static void AddEverything(IDistributedApplicationBuilder builder) => builder.AddContainer("shop", "shop")
        .WithReference(builder.AddRedisRaft("raft", nodes: 1))
        .WithReference(builder.AddRedisServer("queue").WithTls().WithUser("shop", "+get").PublishAsContainer().AsUser("shop"))
        .WithEnvironment("KEY", AddKey(builder));

    private async Task PublishAsync(Action<IDistributedApplicationBuilder> configure)
    {
        await _first.PublishAsync(configure);
        await _second.PublishAsync(configure);
    }

    /// <summary>Deploys from a machine, after setting the Raft group's password if one is given, and returns the deployed one.</summary>
    private async Task<string> UpAsync(AzdProject machine, string? password = null)
    {
        if (password is not null)
        {
            machine.Variables["raft-password"] = password;
        }

        await machine.UpAsync(_azure);
        return ReadPassword("raft", "REDIS_PASSWORD");
    }

    private string[] ReadEverything() =>
    [
        ReadPassword("raft", "REDIS_PASSWORD"),
        _azure.GetVariable("raft-1", "PEER_SECRET")!,
        _azure.GetVariable("queue-1", "REDIS_PASSWORD")!,
        ReadPassword("queue", "PASSWORD_OF_SHOP"),
        _azure.GetVariable("shop", "KEY")!,
    ];

    /// <summary>Returns a node's password, and asserts that the app has the same one.</summary>
    private string ReadPassword(string topology, string variable)
    {
        var password = _azure.GetVariable($"{topology}-1", variable)!;
        Assert.Equal(password, _azure.GetVariable("shop", $"{topology.ToUpperInvariant()}_PASSWORD"));
        Assert.Contains($"password={password}", _azure.GetVariable("shop", $"ConnectionStrings__{topology}"), StringComparison.Ordinal);
        return password;
    }
}
