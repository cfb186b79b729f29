using Aspire.Hosting.Docker;
using Aspire.Hosting.Pipelines;

#pragma warning disable ASPIREPIPELINES001

namespace Hosting.Tests.Publishing.Deployment;

/// <summary>Tests that a deployment leaves the objects and volumes of other environments and AppHosts alone.</summary>
public sealed class OwnershipTests : DeploymentTest
{
    private const string Staging = "--environment=Staging";
    private const string Adopt = "--Deployment:Adopt=true";
    private const string Namespace = "--Deployment:KubernetesNamespace=";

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
    [InlineData("kubernetes", "get statefulsets,", "statefulset.apps/cache")]
    [InlineData("kubernetes", "get statefulsets,", "persistentvolumeclaim/data-cache-2")]
    [InlineData("kubernetes", "get statefulsets,", "deployment.apps/app")]
    [InlineData("compose", "volume ls --quiet --filter label=com.docker.compose.project=testhost", "testhost_cache-1")]
    public async Task Objects_without_an_owner_are_adopted_on_evidence_or_on_request(string name, string query, string existing)
    {
        var target = $"--Deployment:Target={name}";
        Tools.Replies[query] = FakeTools.Success(existing);

        AssertContains("might belong to another application", await DeployAsync(target, Password));
        Assert.Empty(Tools.Owners);
        Assert.Empty(await DeployAsync(target, Password, Adopt));

        // The files of a deployment that recorded its owner say nothing about the objects on another cluster or engine.
        Tools.Owners.Clear();
        AssertContains("might belong to another application", await DeployAsync(target, Password));

        await WriteUnownedRecordAsync(name);
        Assert.Empty(await DeployAsync(target, Password));
        Assert.NotEmpty(Tools.Owners);
    }

    [Fact]
    public async Task On_Kubernetes_staging_adopts_objects_only_on_request()
    {
        Tools.Replies["get statefulsets,"] = FakeTools.Success("statefulset.apps/cache");
        await WriteUnownedRecordAsync("kubernetes-staging");

        AssertContains("might be production's", await DeployAsync(Kubernetes, Staging));
        Assert.Empty(await DeployAsync(Kubernetes, Staging, Adopt));
        Assert.Equal(["cache.owner", "app.owner"], Tools.Owners.Keys);
    }

    [Fact]
    public async Task In_Aspires_Compose_environment_staging_does_not_start_in_the_production_project()
    {
        var starts = 0;
        Application = builder => builder.AddResource(new DockerComposeEnvironmentResource())
            .WithAnnotation(new PipelineStepAnnotation(_ => new PipelineStep
            {
                Name = "docker-compose-up-compose",
                Action = _ => Task.FromResult(++starts),
                RequiredBySteps = [WellKnownPipelineSteps.Deploy],
            }))
            .ApplicationBuilder.AddRedis("cache").WithRaft();
        Tools.Replies["label=com.docker.compose.project=aspire-compose-"] = FakeTools.Success("cache-1-data");

        AssertContains("might be production's", await DeployAsync(Staging));
        Assert.Empty(await DeployAsync());
        AssertContains("belongs to the environment 'production'", await DeployAsync(Staging, Adopt));
        Assert.Equal(1, starts);
        Assert.Matches("^aspire-compose-[0-9a-f]{8}.owner$", Assert.Single(Tools.Owners).Key);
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
        AssertContains("Set Deployment:KubernetesNamespace", Run.Log);
        Assert.False(Directory.Exists(Run.GetPath("kubernetes-staging")));
        Assert.Empty(await RunAsync("publish", Staging, $"{Namespace}test"));

        AssertContains("PROJECT_NAME=testhost\n", await File.ReadAllTextAsync(Run.GetPath("compose/.env")));
        AssertContains("PROJECT_NAME=testhost-staging\n", await File.ReadAllTextAsync(Run.GetPath("compose-staging/.env")));
        Assert.DoesNotMatch("namespace", await File.ReadAllTextAsync(Run.GetPath("kubernetes/kustomization.yaml")));
        AssertContains("namespace: test\n", await File.ReadAllTextAsync(Run.GetPath("kubernetes-staging/kustomization.yaml")));
    }

    [Fact]
    public async Task Publishing_staging_neither_guesses_its_namespace_nor_uses_that_of_production()
    {
        Assert.Empty(await DeployAsync(Kubernetes, Staging));
        Assert.Empty(await RunAsync("publish", $"{Namespace}shop"));

        AssertContains("Set Deployment:KubernetesNamespace", await RunAsync("publish", Staging));
        AssertContains("could replace production's objects", await RunAsync("publish", Staging, $"{Namespace}shop"));
        AssertContains("isn't a valid namespace", await RunAsync("publish", Staging, $"{Namespace}My Shop"));
        Assert.DoesNotMatch("namespace", await File.ReadAllTextAsync(Run.GetPath("kubernetes-staging/kustomization.yaml")));
    }

    [Theory]
    [InlineData("publish")]
    [InlineData("deploy")]
    [InlineData("destroy")]
    public async Task Every_command_keeps_to_the_namespace_of_the_files(string step)
    {
        string[] settings = [Kubernetes, Staging, Adopt, "--yes=true", "--Deployment:KubernetesContext=shared"];
        Tools.Replies["get --kustomize"] = FakeTools.Success("statefulset.apps/cache");
        Assert.Empty(await RunAsync("publish", Staging, $"{Namespace}test"));

        AssertContains("are for the namespace 'test'", await RunAsync(step, settings));
        AssertContains("are for the namespace 'test'", await RunAsync(step, [.. settings, $"{Namespace}other"]));
        Assert.Empty(Tools.Commands);

        Assert.Empty(await RunAsync(step, [.. settings, $"{Namespace}test"]));
        Assert.All(Tools.Commands, command => AssertContains("kubectl --context=shared --namespace=test ", command));
        AssertContains("namespace: test\n", await File.ReadAllTextAsync(Run.GetPath("kubernetes-staging/kustomization.yaml")));
    }

    [Fact]
    public async Task The_launch_profile_does_not_rename_published_files()
    {
        Assert.Empty(await RunAsync(step: null, "--publisher=compose", "--environment=Development"));

        AssertContains("PROJECT_NAME=testhost\n", await File.ReadAllTextAsync(Run.GetPath("compose/.env")));
    }

    /// <summary>Writes the file that version 0.7 leaves in the directory that it deployed.</summary>
    private Task WriteUnownedRecordAsync(string folder) =>
        File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(Run.GetPath(folder)).FullName, ".filled"), new string('a', 64));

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
