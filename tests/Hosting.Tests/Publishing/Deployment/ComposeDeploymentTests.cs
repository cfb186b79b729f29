namespace Hosting.Tests.Publishing.Deployment;

/// <summary>Tests deployment to a simulated Docker Compose. The containers suite tests against the real tool.</summary>
public sealed class ComposeDeploymentTests : DeploymentTest
{
    [Fact]
    public async Task New_nodes_start_together_and_running_nodes_are_replaced_one_per_topology()
    {
        Application += builder => builder.AddRedisReplication("other", replicas: 2);

        Assert.Empty(await DeployAsync(Compose));
        Assert.Equal([FakeTools.Runtime, "cache-1 cache-2 other-1 other-2 other-3", "app"], Tools.Started);

        Tools.Containers["other-2"] = "exited none 1 0";
        Tools.Replies["printenv NODE_SHAPE"] = FakeTools.Success("3 0 0\n");
        Tools.Containers["removed"] = "running none 0 0";
        Assert.Empty(await DeployAsync(Compose));
        Assert.Equal([FakeTools.Runtime, "other-2", "cache-1 other-1", "cache-2 other-3", "app"], Tools.Started);
        AssertContains("aren't part of the application: removed.", Run.Log);
    }

    [Fact]
    public async Task New_nodes_start_together_with_the_server_that_announces_the_new_size()
    {
        Assert.Empty(await DeployAsync(Compose));
        Tools.Containers.Remove("cache-2");
        Tools.Replies["printenv NODE_SHAPE"] = FakeTools.Success("1 0 0\n");

        Assert.Empty(await DeployAsync(Compose));

        Assert.Equal([FakeTools.Runtime, "cache-1 cache-2", "app"], Tools.Started);
    }

    [Fact]
    public async Task Outdated_Redis_nodes_stop_before_any_is_updated_and_outdated_Raft_nodes_take_turns()
    {
        Application += builder => builder.AddRedisRaft("group");
        Assert.Empty(await DeployAsync(Compose));
        Tools.Outdated.UnionWith(["cache-2", "group-1", "group-2", "group-3"]);

        Assert.Empty(await DeployAsync(Compose));

        Assert.Equal([FakeTools.Runtime, "cache-1 cache-2", "group-1", "group-2", "group-3", "app"], Tools.Started);
        Assert.Equal(
            "docker stop id-cache-1 id-cache-2",
            Tools.Commands.TakeWhile(command => !command.EndsWith("--no-deps cache-1 cache-2", StringComparison.Ordinal)).Last());
        AssertContains("cache has nodes from another version", Run.Log);
        Assert.DoesNotContain("aren't part of the application", Run.Log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("New", "New", "cache-1 single-1 group-1|cache-2 group-2|cache-3 group-3|app")]
    [InlineData("Old", "Old", "cache-1 group-1|cache-2 group-2|group-3|single-1|app|cache-3")]
    [InlineData("Old", "New", "cache-1 group-1|cache-3 group-2|group-3|single-1|app|cache-2")]
    public async Task A_node_keeps_the_old_password_until_the_apps_have_the_new_one(string deployed, string ofLastNode, string expected)
    {
        Application = builder =>
        {
            var cache = builder.AddRedisReplication("cache", replicas: 2);
            builder.AddContainer("app", "app").WithReference(cache).WaitFor(cache);
            builder.AddRedisServer("single");
            builder.AddRedisRaft("group");
        };
        string[] settings =
            [Compose, "--Parameters:cache-password=New", "--Parameters:single-password=New", "--Parameters:group-password=New"];
        Assert.Empty(await DeployAsync(settings));
        const string Query = "\"REDIS_PASSWORD\"}}{{.}}{{end}}{{end}} id-";
        Tools.Replies[$"{Query}cache-1"] = FakeTools.Success(
            $"cache-1 REDIS_PASSWORD={deployed}\ncache-2 REDIS_PASSWORD={deployed}\ncache-3 REDIS_PASSWORD={ofLastNode}");
        Tools.Replies[$"{Query}single-1"] = FakeTools.Success($"single-1 REDIS_PASSWORD={deployed}");
        Tools.Replies[$"{Query}group-1"] = FakeTools.Success($"group-3 REDIS_PASSWORD={deployed}");

        Assert.Empty(await DeployAsync(settings));

        Assert.Equal([FakeTools.Runtime, .. expected.Split('|')], Tools.Started);
    }

    [Fact]
    public async Task An_upgrade_that_would_remove_an_outdated_node_changes_no_container()
    {
        Assert.Empty(await DeployAsync(Compose));
        Tools.Containers["cache-3"] = "running healthy 0 0";
        Tools.Outdated.UnionWith(["cache-1", "cache-2", "cache-3"]);

        AssertContains("Deploy it with its current size first", await DeployAsync(Compose));
        Assert.Empty(Tools.Started);
    }

    [Fact]
    public async Task A_removed_node_is_stopped_only_after_the_resize_has_finished()
    {
        Assert.Empty(await DeployAsync(Compose));
        Tools.Containers["cache-3"] = Tools.Containers["cache-tools"] = "running healthy 0 0";
        Tools.Replies["cache.sh resized 2 0 0"] = FakeTools.Failure("waiting for cache-3 to fail over");

        AssertContains("waiting for cache-3 to fail over", await DeployAsync(Compose, "--Deployment:Timeout=00:00:30"));
        Assert.DoesNotContain(Tools.Commands, command => command.StartsWith("docker stop", StringComparison.Ordinal));

        Tools.Replies.Clear();
        Assert.Empty(await DeployAsync(Compose));
        Assert.Equal(["docker stop id-cache-3", "docker rm id-cache-3"], Tools.Commands.TakeLast(2));
    }

    [Fact]
    public async Task A_changed_setting_does_not_alter_the_scripts_of_existing_containers()
    {
        Dictionary<string, string> ReadScripts() => Directory.GetFiles(Run.GetPath("compose/nodes"), "*", SearchOption.AllDirectories)
            .ToDictionary(path => path, File.ReadAllText, StringComparer.Ordinal);
        Application = builder => builder.AddRedisReplication("cache", replicas: 1);
        Assert.Empty(await DeployAsync(Compose));
        var before = ReadScripts();

        Application = builder => builder.AddRedisReplication("cache", replicas: 1).WithRedisConfiguration("maxmemroy", "100mb");
        Assert.Empty(await DeployAsync(Compose));

        AssertContains("maxmemroy", Assert.Single(ReadScripts().Except(before)).Value);
        Assert.All(before, script => Assert.Equal(script.Value, File.ReadAllText(script.Key)));
    }

    [Theory]
    [InlineData("restarting unhealthy 1 9", "cache-1 didn't become healthy within 00:00:30")]
    [InlineData("restarting unhealthy 1 10", "cache-1 keeps exiting")]
    public async Task A_node_that_was_already_crashing_fails_early_only_if_it_exits_again(string state, string expected)
    {
        Assert.Empty(await DeployAsync(Compose));
        Tools.Containers["cache-1"] = "restarting unhealthy 1 9";
        Tools.StateAfterStart = _ => state;

        AssertContains(expected, await DeployAsync(Compose, "--Deployment:Timeout=00:00:30"));
    }

    [Theory]
    [InlineData("running starting 0 0", "cache-1 didn't become healthy within 00:00:30")]
    [InlineData("restarting unhealthy 1 8", "cache-1 keeps exiting")]
    public async Task A_broken_node_stops_the_update_and_its_log_is_quoted_without_secrets(string state, string expected)
    {
        Assert.Empty(await DeployAsync(Compose, "--Parameters:cache-password=TopSecret"));
        Tools.StateAfterStart = _ => state;
        Tools.Replies["docker logs"] = FakeTools.Success("Bad directive after TopSecret");

        var error = await DeployAsync(Compose, "--Deployment:Timeout=00:00:30");

        AssertContains(expected, error);
        AssertContains("Bad directive after ***", error);
        Assert.Equal([FakeTools.Runtime, "cache-1"], Tools.Started);
        Assert.DoesNotContain("TopSecret", Run.Log + string.Concat(Tools.Commands), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("exited none 0 0", true)]
    [InlineData("restarting none 1 8", false)]
    public async Task A_job_must_complete(string state, bool succeeds)
    {
        Application += builder => builder.AddContainer("web", "web").WaitForCompletion(builder.AddContainer("job", "job"));
        Tools.StateAfterStart = service => service == "job" ? state : "running none 0 0";

        Assert.Equal(succeeds, await DeployAsync(Compose) is "");
    }

    [Fact]
    public async Task The_standalone_compose_is_used_if_the_plugin_is_missing()
    {
        Tools.Replies["docker compose"] = FakeTools.Failure();
        Assert.Empty(await DeployAsync(Compose));

        Tools.Replies["docker-compose"] = FakeTools.Failure();
        AssertContains("Install Docker Compose", await DeployAsync(Compose));
    }

    [Fact]
    public async Task With_Podman_no_command_uses_Docker()
    {
        Tools.Engine = "podman";
        Application += builder => builder.AddRedisRaft("group");
        Tools.Containers["cache-3"] = "running healthy 0 0";

        Assert.Empty(await DeployAsync(Compose, "--Parameters:cache-password=TopSecret", "--Deployment:Adopt=true"));

        Assert.All(Tools.Commands, command => Assert.StartsWith("podman ", command, StringComparison.Ordinal));
        Assert.Contains("podman rm id-cache-3", Tools.Commands);
        Assert.DoesNotContain(Tools.Commands, command => command.Contains("index .State", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, "", "Couldn't run 'podman compose'. Install Docker Compose.")]
    [InlineData(true, "podman-compose version 1.3.0\npodman version 5.4.2", "'podman compose' runs podman-compose")]
    public async Task Podman_needs_Docker_Compose_as_its_provider(bool succeeds, string version, string expected)
    {
        Tools.Engine = "podman";
        Tools.Replies["podman compose version"] = new(succeeds ? 0 : 1, version, string.Empty);

        AssertContains(expected, await DeployAsync(Compose));
        Assert.Empty(Tools.Started);
    }

    [Fact]
    public async Task Projects_are_built_unless_an_image_is_configured()
    {
        Application += builder => AddProject(builder, "Built");
        Application += builder => AddProject(builder, "given");

        Assert.Empty(await DeployAsync(Compose, "--Images:given=given:1.0"));

        var services = await File.ReadAllTextAsync(Run.GetPath("compose/docker-compose.yaml"));
        Assert.Equal(["build Built"], Tools.Commands.Where(command => command.StartsWith("build", StringComparison.Ordinal)));
        Assert.Contains("docker tag built:latest testhost-built:latest", Tools.Commands);
        AssertContains("testhost-built:latest", services);
        AssertContains("given:1.0", services);
    }

    [Fact]
    public async Task A_missing_raftnode_image_is_never_pulled()
    {
        Application = builder => builder.AddRedisRaft("group");
        Tools.Replies["image inspect raftnode:latest"] = FakeTools.Failure();

        AssertContains("docker build -f RaftNode/Dockerfile", await DeployAsync(Compose));
        Assert.Empty(Tools.Started);
    }

    [Fact]
    public async Task Each_environment_has_its_own_directory_and_Compose_project()
    {
        Assert.Empty(await DeployAsync(Compose, "--environment=Staging"));

        Assert.EndsWith("-staging\n", await File.ReadAllTextAsync(Run.GetPath("compose-staging/.env")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Destroy_needs_a_deployment_and_a_confirmation_and_keeps_volumes()
    {
        AssertContains("doesn't exist", await RunAsync("destroy", Compose, "--yes=true"));
        Assert.Empty(await DeployAsync(Compose));
        AssertContains("pass --yes", await RunAsync("destroy", Compose));
        Assert.NotEmpty(Tools.Containers);

        Assert.Empty(await RunAsync("destroy", Compose, "--yes=true"));
        Assert.Single(Tools.Commands, command => command.EndsWith(" down", StringComparison.Ordinal));
        AssertContains("isn't deployed", await RunAsync("destroy", Compose, "--yes=true"));
    }
}
