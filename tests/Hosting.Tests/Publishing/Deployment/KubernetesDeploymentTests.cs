namespace Hosting.Tests.Publishing.Deployment;

/// <summary>Tests deployment to Kubernetes with a simulated kubectl.</summary>
public sealed class KubernetesDeploymentTests : DeploymentTest
{
    [Theory]
    [InlineData("", "current")]
    [InlineData("chosen", "chosen")]
    public async Task Every_workload_is_awaited_in_one_named_context(string configured, string context)
    {
        Application = builder =>
            builder.AddContainer("app", "app").WithReference(builder.AddRedisSentinel("cache"))
                .WaitForCompletion(builder.AddContainer("job", "job"));

        Assert.Empty(await DeployAsync(Kubernetes, $"--Deployment:KubernetesContext={configured}"));

        string[] expected =
        [
            "get statefulsets --output=name",
            "get --ignore-not-found --output=name job/job",
            "get pods --selector=app.kubernetes.io/name in (cache,cache-sentinel),statefulset.kubernetes.io/pod-name,"
                + "redis-topologies.protocol!=1 --output=name",
            $"apply --kustomize {Run.GetPath("kubernetes")}",
            "rollout status statefulset/cache --timeout=600s",
            "rollout status statefulset/cache-sentinel --timeout=600s",
            "exec cache-1 --container=redis -- /bin/sh /topology/cache.sh resized 3 3 0",
            "exec cache-sentinel-1 --container=redis -- /bin/sh /topology/cache-sentinel.sh resized 3 3 0",
            "rollout status deployment/app --timeout=600s",
            "wait --for=condition=complete job/job --timeout=600s",
            $"apply --kustomize {Run.GetPath("kubernetes")} --prune --prune-allowlist=core/v1/ConfigMap "
                + "--selector=redis-topologies/scripts in (cache,cache-sentinel)",
        ];
        Assert.Equivalent(
            expected.Select(command => $"kubectl --context={context} {command}"),
            Tools.Commands.Where(command => command != "kubectl config current-context" && !IsAboutOwners(command)),
            strict: true);
        Assert.Matches("CACHE_PASSWORD=[A-Za-z0-9]{20}", await File.ReadAllTextAsync(Run.GetPath("kubernetes/cache.env")));
    }

    [Fact]
    public async Task A_job_from_the_previous_deployment_is_deleted_before_the_manifests_are_applied()
    {
        Application += builder => builder.AddContainer("web", "web")
            .WaitForCompletion(builder.AddContainer("old", "job")).WaitForCompletion(builder.AddContainer("new", "job"));
        Tools.Replies["--output=name job/"] = FakeTools.Success("job.batch/old");

        Assert.Empty(await DeployAsync(Kubernetes));

        Assert.Contains(
            "kubectl --context=current delete --ignore-not-found --cascade=foreground job.batch/old",
            Tools.Commands.TakeWhile(command => !command.Contains(" apply ", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Outdated_nodes_have_exited_before_the_manifests_are_applied()
    {
        Application = builder => builder.AddRedisSentinel("cache");
        Tools.Replies["protocol!=1"] = FakeTools.Success("pod/cache-1\npod/cache-sentinel-2");
        Tools.Replies["terminated.reason"] = FakeTools.Success("Completed");

        Assert.Empty(await DeployAsync(Kubernetes));

        Assert.Equal(
            [
                $"apply --kustomize {Run.GetPath("kubernetes")} --dry-run=server",
                "scale --replicas=0 statefulset/cache statefulset/cache-sentinel",
                "delete --ignore-not-found --cascade=foreground pod/cache-1 pod/cache-sentinel-2",
                $"apply --kustomize {Run.GetPath("kubernetes")}",
            ],
            Tools.Commands.SkipWhile(command => !command.Contains(" apply ", StringComparison.Ordinal)).Take(4)
                .Select(command => command.Split(' ', 3)[2]));
    }

    [Theory]
    [InlineData(" run runtime-check", 1, "denied by policy", "denied by policy")]
    [InlineData("terminated.reason", 0, "ImagePullBackOff", "ImagePullBackOff")]
    [InlineData("terminated.reason", 0, "", "The pod didn't finish within 00:00:10")]
    public async Task Outdated_nodes_keep_running_if_the_runtime_image_does_not_run(string command, int code, string reply, string expected)
    {
        Tools.Replies["protocol!=1"] = FakeTools.Success("pod/cache-1");
        Tools.Replies[command] = new(code, reply, string.Empty);

        var error = await DeployAsync(
            Kubernetes,
            "--Deployment:Timeout=00:00:10",
            "--Workloads:Defaults:RuntimeImage=registry.example/runtime:10.0",
            "--Workloads:Defaults:ImagePullSecrets:0=login");

        AssertContains("a test pod couldn't run registry.example/runtime:10.0", error);
        AssertContains(expected, error);
        var run = Assert.Single(Tools.Commands, line => line.Contains(" run ", StringComparison.Ordinal));
        AssertContains("\"imagePullSecrets\":[{\"name\":\"login\"}]", run);
        AssertContains("\"runAsUser\":999", run);
        AssertContains(code == 0 ? "delete pod/runtime-check-" : run, Tools.Commands.Last());
        Assert.DoesNotContain(Tools.Commands, line => line.Split(' ') is [_, _, "scale" or "apply", ..]);
    }

    [Fact]
    public async Task A_user_who_may_not_run_commands_in_pods_can_still_deploy()
    {
        Tools.Replies["resized"] = FakeTools.Failure("Error from server (Forbidden): cannot create resource \"pods/exec\"");

        Assert.Empty(await DeployAsync(Kubernetes));

        Assert.Contains("The deployment doesn't wait for a resize", Run.Log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("current-context", "has no current context")]
    [InlineData("get statefulsets --", "get statefulsets --output=name' failed")]
    [InlineData("apply", "the cause is ***")]
    [InlineData("resized", "cache didn't reach its new size")]
    [InlineData("statefulset/cache", "cache didn't become healthy in Kubernetes context 'current'")]
    public async Task A_failed_command_fails_the_deployment(string command, string expected)
    {
        Tools.Replies[command] = FakeTools.Failure($"the cause is {Convert.ToBase64String("TopSecret"u8)}");

        AssertContains(expected, await DeployAsync(Kubernetes, "--Parameters:cache-password=TopSecret"));
    }

    [Theory]
    [InlineData("docker")]
    [InlineData("podman")]
    public async Task A_built_image_needs_a_registry_and_is_tagged_with_its_id(string engine)
    {
        const string image = "registry.example/team/api:aaaaaaaaaaaa";
        Tools.Engine = engine;
        Application += builder => AddProject(builder, "api");

        AssertContains("Set Deployment:Registry", await DeployAsync(Kubernetes));
        Assert.DoesNotContain("build api", Tools.Commands);

        Assert.Empty(await DeployAsync(Kubernetes, "--Deployment:Registry=registry.example/team/"));
        Assert.Equal(
            [
                "build api", engine + " image inspect --format {{.Id}} api:latest", $"{engine} tag api:latest {image}",
                $"{engine} push {image}",
            ],
            Tools.Commands.Where(command => !command.StartsWith("kubectl", StringComparison.Ordinal)));
        AssertContains(image, await File.ReadAllTextAsync(Run.GetPath("kubernetes/api.yaml")));
    }

    [Fact]
    public async Task Raftnode_needs_a_named_image()
    {
        Application = builder => builder.AddRedisRaft("group");

        AssertContains("push it to a registry", await DeployAsync(Kubernetes));
    }

    [Fact]
    public async Task A_deployed_topology_never_gets_a_generated_password()
    {
        Tools.Replies["get statefulsets --"] = FakeTools.Success("statefulset.apps/cache");

        AssertContains("cache is already deployed", await DeployAsync(Kubernetes));
    }

    [Fact]
    public async Task Destroy_keeps_volume_claims()
    {
        Assert.Empty(await DeployAsync(Kubernetes));
        Tools.Replies["get --kustomize"] = FakeTools.Success("persistentvolumeclaim/files\nstatefulset.apps/cache");

        Assert.Empty(await RunAsync("destroy", Kubernetes, "--yes=true"));

        Assert.Equal(
            "kubectl --context=current delete --ignore-not-found --cascade=foreground statefulset.apps/cache", Tools.Commands.Last());
    }

    private static bool IsAboutOwners(string command) =>
        command.Contains(".owner ", StringComparison.Ordinal) || command.Contains("get statefulsets,", StringComparison.Ordinal);
}
