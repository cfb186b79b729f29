using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Publishing.Azure;

namespace Hosting.Tests.Publishing;

/// <summary>Deploys one application from several machines, and compares the secrets that its nodes and apps get.</summary>
public sealed class AzureSecretTests : IDisposable
{
    private const string Force = "redisstore-force";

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
    public async Task No_service_reads_a_secret_parameter_from_azd()
    {
        await _first.PublishAsync(builder =>
        {
            AddEverything(builder);
            builder.AddContainer("other", "other").WithReference(builder.AddRedisSentinel("existing").PublishAsConnectionString());
        });

        var secrets = _first.Entries.Where(entry => (bool?)entry.Value!["inputs"]?["value"]?["secret"] == true).Select(entry => entry.Key);
        var services = _first.Entries.Select(entry => entry.Value!["deployment"]?["params"]?.ToJsonString()).OfType<string>().ToArray();
        Assert.Equal(3, services.Length);
        Assert.Contains("existing-connectionstring", secrets);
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
    public async Task No_template_calls_a_list_function_in_a_lambda()
    {
        await _first.PublishAsync(AddEverything);
        using var bicep = new BicepServer();

        foreach (var module in _first.Entries.Select(entry => entry.Value!["deployment"] ?? entry.Value).Where(one => one["path"] != null))
        {
            var template = await bicep.CompileAsync(_first.GetPath(module["path"]));

            // Match each lambda up to its closing parenthesis.
            var lambdas = Regex.Matches(
                template, @"lambda\((?>[^()]+|(?<open>\()|(?<-open>\)))*\)", RegexOptions.ExplicitCapture, TimeSpan.FromSeconds(5));
            Assert.All(lambdas, lambda => Assert.DoesNotMatch(@"\b(list\w*|reference)\(", lambda.Value));
            Assert.True(lambdas.Count > 0 || !template.Contains("listSecrets", StringComparison.Ordinal));
        }
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_replaced_value_is_rejected_unless_it_is_forced_and_a_code_works_once()
    {
        await PublishAsync(AddGroup);
        Assert.Equal("one", await UpAsync(_first, "one"));
        Assert.Equal("two", await UpAsync(_second, "two"));
        await AssertRejectedAsync(_first, "AZURE_RAFT_PASSWORD has a value that a later deployment replaced (code raft-password:1)");

        _first.Variables[Force] = "other:0,raft-password:1";
        Assert.Equal("one", await UpAsync(_first));

        // azd pipeline config copies a machine's settings, including the code.
        _second.Variables[Force] = _first.Variables[Force];
        await AssertRejectedAsync(_second, "(code raft-password:2). Remove the variable");
        _second.Variables.Remove("raft-password");
        Assert.Equal("one", await UpAsync(_second));
    }

    [Theory]
    [Trait("Duration", "Long")]
    [NightlyData(false)]
    [InlineData(true)]
    public async Task Nodes_that_were_deployed_without_the_store_keep_their_secrets(bool isLastDeployer)
    {
        var (deployed, other) = (new string('d', 22), new string('o', 22));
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
        if (isLastDeployer)
        {
            (_first.Parameters["raft-password"], _first.Parameters["raft-raft-secret"]) = (deployed, "peer");
        }

        _second.Parameters["raft-password"] = other;
        await AssertRejectedAsync(_second, "AZURE_RAFT_PASSWORD differs from the stored secret, and has 22 characters");

        Assert.Equal(deployed, await UpAsync(_first));
        Assert.Equal("peer", _azure.GetVariable("raft-1", "PEER_SECRET"));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_key_from_an_earlier_version_can_be_restored_after_another_machine_has_upgraded()
    {
        await PublishAsync(builder => builder.AddContainer("shop", "shop").WithEnvironment("KEY", AddKey(builder))
            .WithReference(builder.AddRedisSentinel("cache")));
        _second.Parameters["api-key"] = new('k', 40);
        await _first.UpAsync(_azure);

        await AssertRejectedAsync(_second, "like a value that azd generated (code api-key:0)");
        _second.Variables[Force] = "api-key:0";
        await _second.UpAsync(_azure);

        Assert.Equal(_second.Parameters["api-key"], ReadCopy("shop", "KEY"));
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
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
            .WithReference(builder.AddRedisSentinel("cache")).WithReference(builder.AddRedis("plain"))
            .WithReference(builder.AddRedisSentinel("existing").PublishAsConnectionString()));
        _first.Variables["existing-connectionstring"] = _second.Variables["existing-connectionstring"] = "host:1";
        string ReadDigest(string app) =>
            (string)_azure.Outputs["redisvault"]![((string)_first.Entries[app]!["env"]!["SECRETS_DIGEST"]!).Trim('}').Split('.')[2]]!;

        await _first.UpAsync(_azure);
        var (key, password) = (ReadCopy("shop", "KEY"), ReadCopy("plain", "REDIS_PASSWORD"));
        var digests = (Shop: ReadDigest("shop"), Plain: ReadDigest("plain"));
        await _second.UpAsync(_azure);

        Assert.True(_first.AzdCreatesEnvironment);
        Assert.Equal("host:1", ReadCopy("shop", "ConnectionStrings__existing"));
        Assert.Equal(digests, (ReadDigest("shop"), ReadDigest("plain")));
        Assert.Equal((40, 22), (key.Length, password.Length));
        Assert.Equal((key, password), (ReadCopy("shop", "KEY"), ReadCopy("plain", "REDIS_PASSWORD")));

        _second.Variables["plain-password"] = "a/b";
        await _second.UpAsync(_azure);

        Assert.NotEqual(digests.Shop, ReadDigest("shop"));
        Assert.NotEqual(digests.Plain, ReadDigest("plain"));
        Assert.Equal("a/b", ReadCopy("plain", "REDIS_PASSWORD"));
        Assert.EndsWith(",password=a/b", ReadCopy("shop", "ConnectionStrings__plain"), StringComparison.Ordinal);
        Assert.Contains(":a%2Fb@", ReadCopy("shop", "PLAIN_URI"), StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task Another_Azure_resource_gets_the_stored_secret_from_every_machine()
    {
        static void Add(IDistributedApplicationBuilder builder, bool hasDatabase)
        {
            var key = AddKey(builder);
            builder.AddContainer("shop", "shop").WithReference(builder.AddRedisRaft("raft", nodes: 1)).WithEnvironment("KEY", key);
            if (hasDatabase)
            {
                builder.AddResource(new BicepStandIn("database", "output used string = key") { Parameters = { ["key"] = key.Resource } });
            }
        }

        await _first.PublishAsync(builder => Add(builder, hasDatabase: false));
        await _first.UpAsync(_azure);
        var deployed = _azure.GetVariable("shop", "KEY");
        _second.Parameters["api-key"] = _first.Parameters["api-key"];
        await _second.PublishAsync(builder => Add(builder, hasDatabase: true));

        await _second.UpAsync(_azure);

        Assert.Equal((deployed, deployed), ((string?)_azure.Outputs["database"]!["used"], _azure.GetVariable("shop", "KEY")));
        Assert.DoesNotContain("api_key_value", _second.ExportedOutputs);
        using var bicep = new BicepServer();
        var template = await bicep.CompileAsync(_second.GetPath(_second.Entries["redisstore-outputs"]!["path"]));
        Assert.Equal("securestring", (string?)JsonNode.Parse(template)!["outputs"]!["api_key_value"]!["type"], ignoreCase: true);
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_secret_that_an_image_build_gets_must_be_the_same_on_every_machine()
    {
        await File.WriteAllTextAsync(Path.Combine(_first.AppHostDirectory, "Dockerfile"), "FROM scratch");
        await PublishAsync(builder =>
        {
            var key = AddKey(builder);
            builder.AddDockerfile("shop", _first.AppHostDirectory).WithBuildSecret("key", key).WithEnvironment("KEY", key)
                .WithReference(builder.AddRedisRaft("raft", nodes: 1));
        });

        await _first.UpAsync(_azure);
        Assert.Equal(_first.Parameters["api-key"], _azure.GetVariable("shop", "KEY"));
        await AssertRejectedAsync(_second, "Set it to the secret api-key of the job redis-secrets");

        // A machine still has a placeholder if it deployed the secret before the build used it.
        _second.Parameters["api-key"] = new('p', Placeholder.Length);
        await AssertRejectedAsync(_second, "AZURE_API_KEY isn't set");

        _second.Parameters["api-key"] = _first.Parameters["api-key"];
        await _second.UpAsync(_azure);
        Assert.Equal(_first.Parameters["api-key"], _azure.GetVariable("shop", "KEY"));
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

    private async Task AssertRejectedAsync(AzdProject machine, string expected)
    {
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => machine.UpAsync(_azure));
        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    /// <summary>Returns the value of a variable that an app reads from azd's key vault.</summary>
    private string ReadCopy(string app, string variable)
    {
        var reference = ((string)_first.Entries[app]!["env"]![variable]!).Trim('{', '}').Split('.');
        Assert.Equal(["redisvault", "secretOutputs"], reference[..2]);
        var copy = _azure.Resources[$"Microsoft.KeyVault/vaults/keyVaultName-of-redisvault/secrets/{reference[2]}"];
        return (string)copy["properties"]!["value"]!;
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
