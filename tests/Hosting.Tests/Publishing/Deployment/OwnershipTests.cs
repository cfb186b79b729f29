namespace Hosting.Tests.Publishing.Deployment;

/// <summary>Tests that a deployment leaves the objects and volumes of other environments and AppHosts alone.</summary>
public sealed class OwnershipTests : DeploymentTest
{
    private const string Staging = "--environment=Staging";

    /// <summary>Configures the password, so that an unknown password isn't what stops a deployment.</summary>
    private const string Password = "--Parameters:cache-password=Shared";

    [Theory]
    [InlineData(Kubernetes, Staging, "belongs to the environment 'production', not 'staging'")]
    [InlineData(Kubernetes, "--Deployment:Id=other", "belongs to another AppHost, whose ID is 'shop'")]
    [InlineData(Compose, Staging, "belongs to the environment 'production', not 'staging'")]
    [InlineData(Compose, "--Deployment:Id=other", "belongs to another AppHost, whose ID is 'shop'")]
    public async Task Another_owner_can_neither_deploy_nor_destroy(string target, string other, string expected)
    {
        string[] settings = [target, Password, "--Deployment:Id=shop", "--Deployment:Adopt=true", "--yes=true"];
        Assert.Empty(await DeployAsync(settings));
        Tools.Replies["get --kustomize"] = FakeTools.Success("statefulset.apps/cache");
        CopyToStaging(target == Compose ? "compose" : "kubernetes");

        foreach (var step in (string[])["deploy", "destroy"])
        {
            AssertContains(expected, await RunAsync(step, [.. settings, other]));
            Assert.DoesNotMatch(" (up|down|apply|delete|create)\\b", string.Join('\n', Tools.Commands));
        }

        // The records outlive the deployment, as its volumes do.
        Assert.Empty(await RunAsync("destroy", settings));
        AssertContains(expected, await DeployAsync([.. settings, other]));
        Assert.Empty(await DeployAsync(settings));
    }

    [Theory]
    [InlineData("statefulset.apps/cache")]
    [InlineData("persistentvolumeclaim/data-cache-2")]
    [InlineData("deployment.apps/app")]
    public async Task Objects_without_an_owner_are_adopted_by_production_or_on_request(string existing)
    {
        Tools.Replies["get statefulsets,"] = FakeTools.Success(existing);

        AssertContains("might be production's", await DeployAsync(Kubernetes, Staging));
        Assert.Empty(Tools.Owners);
        Assert.Empty(await DeployAsync(Kubernetes, Staging, "--Deployment:Adopt=true"));
        Tools.Owners.Clear();
        Assert.Empty(await DeployAsync(Kubernetes));
        Assert.Equal(["cache.owner", "app.owner"], Tools.Owners.Keys);
    }

    [Fact]
    public async Task A_project_without_an_owner_is_adopted_unless_other_files_started_it()
    {
        Assert.Empty(await DeployAsync(Compose, Password));
        Tools.Owners.Clear();
        CopyToStaging("compose");
        Tools.Replies["working_dir"] = FakeTools.Success(Run.GetPath("compose"));
        AssertContains("was started from", await DeployAsync(Compose, Password, Staging));

        var other = Directory.CreateDirectory(Run.GetPath("other/compose")).FullName;
        await File.WriteAllTextAsync(Path.Combine(other, ".env"), "CACHE_PASSWORD=Other\n");
        Tools.Replies["working_dir"] = FakeTools.Success(other);
        AssertContains($"was started from {other}", await DeployAsync(Compose, Password));

        Tools.Replies["working_dir"] = FakeTools.Success(Run.GetPath("compose"));
        Assert.Empty(await DeployAsync(Compose, Password));
        Assert.StartsWith("production/", Assert.Single(Tools.Owners).Value, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Published_staging_files_have_their_own_directory_project_and_namespace()
    {
        Assert.Empty(await RunAsync("publish"));
        Assert.Empty(await RunAsync("publish", Staging));

        AssertContains("PROJECT_NAME=testhost\n", await File.ReadAllTextAsync(Run.GetPath("compose/.env")));
        AssertContains("PROJECT_NAME=testhost-staging\n", await File.ReadAllTextAsync(Run.GetPath("compose-staging/.env")));
        Assert.DoesNotMatch("namespace", await File.ReadAllTextAsync(Run.GetPath("kubernetes/kustomization.yaml")));
        AssertContains(
            "namespace: testhost-staging\n", await File.ReadAllTextAsync(Run.GetPath("kubernetes-staging/kustomization.yaml")));
    }

    [Fact]
    public async Task The_launch_profile_does_not_rename_published_files()
    {
        Assert.Empty(await RunAsync(step: null, "--publisher=compose", "--environment=Development"));

        AssertContains("PROJECT_NAME=testhost\n", await File.ReadAllTextAsync(Run.GetPath("compose/.env")));
    }

    /// <summary>Copies production's .env files to staging's directory. For Compose, that includes the project name.</summary>
    private void CopyToStaging(string folder)
    {
        var copy = Directory.CreateDirectory(Run.GetPath($"{folder}-staging")).FullName;
        foreach (var file in Directory.GetFiles(Run.GetPath(folder), "*.env"))
        {
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        }
    }
}
