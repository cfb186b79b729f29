using Aspire.Hosting.Docker;
using RedisTopologies.Hosting.Publishing;

namespace Hosting.Tests.Publishing.Deployment;

/// <summary>Tests the parameter values that <c>aspire deploy</c> writes to <c>.env</c> files.</summary>
public sealed class DeploymentValueTests : DeploymentTest
{
    private string EnvFile => Run.GetPath("compose/.env");

    [Fact]
    public async Task Generated_secrets_survive_the_loss_of_either_copy_and_are_never_regenerated()
    {
        Application = builder => builder.AddRedisRaft("group");
        Assert.Empty(await DeployAsync(Compose));
        var first = await File.ReadAllTextAsync(EnvFile);
        Assert.Matches("GROUP_PASSWORD=[A-Za-z0-9]{20,}\nGROUP_RAFT_SECRET=[A-Za-z0-9]{20,}\n", first);
        AssertContains("*.env", await File.ReadAllTextAsync(Run.GetPath("compose/.gitignore")));

        Run.DeleteState();
        Assert.Empty(await DeployAsync(Compose));
        Assert.Equal(first, await File.ReadAllTextAsync(EnvFile));

        File.Delete(EnvFile);
        Assert.Empty(await DeployAsync(Compose));
        Assert.Equal(first, await File.ReadAllTextAsync(EnvFile));

        Run.DeleteState();
        Assert.Empty(await DeployAsync(Compose, "--Parameters:group-password=Another"));
        Assert.Equal(first, await File.ReadAllTextAsync(EnvFile));

        Run.DeleteState();
        File.Delete(EnvFile);
        AssertContains("group is already deployed", await DeployAsync(Compose));
        Assert.Empty(Tools.Started);
    }

    [Theory]
    [InlineData(Compose, ".Config.Env", "PATH", "PATH\nAccess__Key")]
    [InlineData(Kubernetes, "deployment/api --ignore-not-found", "CACHE_PASSWORD", "CACHE_PASSWORD API_SECRET")]
    public async Task An_apps_secret_is_generated_only_if_the_deployed_app_lacks_it(string target, string query, string old, string current)
    {
        string[] settings = [target, "--Parameters:cache-password=Shared"];
        Assert.Empty(await DeployAsync(settings));
        Application += builder => builder.AddContainer("api", "api")
            .WithEnvironment("Access__Key", builder.AddParameter("api-secret", new GenerateParameterDefault(), secret: true));
        Tools.Containers["api"] = "running none 0 0";
        Tools.Replies[query] = FakeTools.Success(old);
        Assert.Empty(await DeployAsync(settings));

        Tools.Replies[query] = FakeTools.Success(current);
        Run.DeleteState();
        Directory.Delete(Run.GetPath(""), recursive: true);

        AssertContains("the value of api-secret isn't available locally", await DeployAsync(settings));
        Assert.Empty(await DeployAsync([.. settings, "--Parameters:api-secret=Deployed"]));
    }

    [Theory]
    [InlineData(Compose, "compose/.env", false, "[A-Za-z0-9]{20,}")]
    [InlineData(Compose, "compose/.env", true, "Deployed")]
    [InlineData(Kubernetes, "kubernetes/cache.env", false, "[A-Za-z0-9]{20,}")]
    [InlineData(Kubernetes, "kubernetes/cache.env", true, "Deployed")]
    public async Task The_node_secret_is_read_from_a_deployment_that_has_one(string target, string file, bool hasSecret, string expected)
    {
        string[] settings = [target, "--Parameters:cache-password=Shared"];
        Assert.Empty(await DeployAsync(settings));
        Run.DeleteState();
        Directory.Delete(Run.GetPath(""), recursive: true);
        Tools.Replies["get statefulsets --output=name"] = FakeTools.Success("statefulset.apps/cache");
        if (hasSecret)
        {
            Tools.Replies["\"PEER_SECRET\"}}"] = FakeTools.Success("PEER_SECRET=Deployed\n\nPEER_SECRET=Deployed");
            Tools.Replies["secretKeyRef.name"] = FakeTools.Success("cache-secrets-5f7g");
            Tools.Replies["secret/cache-secrets-5f7g"] = FakeTools.Success(Convert.ToBase64String("Deployed"u8));
        }

        Assert.Empty(await DeployAsync(settings));

        Assert.Matches($"\nCACHE_NODE_SECRET={expected}\n", await File.ReadAllTextAsync(Run.GetPath(file)));
    }

    [Fact]
    public async Task A_configured_node_secret_overrides_the_deployed_one()
    {
        Assert.Empty(await DeployAsync(Compose));
        Run.DeleteState();
        File.Delete(EnvFile);
        Tools.Replies["\"PEER_SECRET\"}}"] = FakeTools.Success("PEER_SECRET=Deployed");

        Assert.Empty(await DeployAsync(Compose, "--Parameters:cache-password=Shared", "--Parameters:cache-node-secret=Configured"));

        AssertContains("\nCACHE_NODE_SECRET=Configured\n", await File.ReadAllTextAsync(EnvFile));
    }

    [Fact]
    public async Task In_Aspires_Compose_environment_the_node_secret_is_read_from_the_nodes()
    {
        RedisTopologyResource? topology = null;
        Application = builder => topology = builder.AddResource(new DockerComposeEnvironmentResource()).ApplicationBuilder
            .AddRedisServer("cache").PublishAsContainer().Resource;
        Tools.Containers["cache-1"] = "running none 0 0";
        Tools.Replies["\"PEER_SECRET\"}}"] = FakeTools.Success("PEER_SECRET=Deployed");

        Assert.Empty(await DeployAsync());

        Assert.Equal("Deployed", await topology!.Publication!.NodeSecret.GetValueAsync(CancellationToken.None));
    }

    [Fact]
    public async Task User_edits_are_preserved_and_generated_lines_follow_the_configuration()
    {
        const string own = "# Mine\r\nexport OWN='a b'\r\nCACHE_PASSWORD=Mine\r\n";
        Application += builder => builder.AddContainer("web", "web")
            .WithEnvironment("OWN", builder.AddParameter("own")).WithEnvironment("KEY", builder.AddParameter("key", secret: true));
        Directory.CreateDirectory(Run.GetPath("compose"));
        await File.WriteAllTextAsync(EnvFile, $"{own}KEY=\"\"\r\n");

        Assert.Empty(await DeployAsync(Compose, "--Parameters:key=first", "--Parameters:cache-password=Other"));
        Assert.StartsWith($"{own}KEY=first\r\n", await File.ReadAllTextAsync(EnvFile), StringComparison.Ordinal);
        AssertContains("overrides the AppHost's value", Run.Log);

        Assert.Empty(await DeployAsync(Compose, "--clear-cache=true", "--Parameters:key=$5 each", "--Parameters:own=other"));
        Assert.StartsWith($"{own}KEY='$5 each'\r\n", await File.ReadAllTextAsync(EnvFile), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--Other=", "key has no value. Set Parameters:key, or fill in KEY in")]
    [InlineData("--Parameters:key=two\nlines", "key has characters that can't be quoted reliably")]
    public async Task An_unusable_value_fails_before_anything_starts(string setting, string expected)
    {
        Application += builder => builder.AddContainer("web", "web").WithEnvironment("KEY", builder.AddParameter("key"));

        AssertContains(expected, await DeployAsync(Compose, setting));
        Assert.Empty(Tools.Started);
    }

    [Fact]
    public async Task Certificates_come_from_the_configuration()
    {
        Application = builder => builder.AddRedisServer("cache").WithTls();

        var error = await DeployAsync(Compose, "--Parameters:cache-tls-key=a2V5", "--Parameters:cache_tls_authority=Y2E=");

        AssertContains("cache-tls-certificate has no value", error);
        AssertContains("CACHE_TLS_KEY=a2V5\n", await File.ReadAllTextAsync(EnvFile));
        AssertContains("CACHE_TLS_AUTHORITY='Y2E='\n", await File.ReadAllTextAsync(EnvFile));
    }
}
