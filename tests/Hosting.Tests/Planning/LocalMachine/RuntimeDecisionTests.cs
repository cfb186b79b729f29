using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace Hosting.Tests.Planning.LocalMachine;

public sealed class RuntimeDecisionTests
{
    private static readonly ContainerImage Image = new("redis", "8.6");

    [Fact]
    public void Auto_prefers_containers_when_they_are_available()
    {
        var decision = Decide(RedisRuntime.Auto, containerProblem: null, processProblem: null);
        Assert.True(decision.IsContainer);
        Assert.Null(decision.Error);
    }

    [Fact]
    public void Auto_falls_back_to_processes_and_reports_why()
    {
        var decision = Decide(RedisRuntime.Auto, containerProblem: "docker is not installed", processProblem: null);
        Assert.False(decision.IsContainer);
        Message.Names(decision.Reason, "redis-server", "docker is not installed");
        Assert.Null(decision.Error);
    }

    [Fact]
    public void The_error_says_what_to_install_when_neither_runtime_is_available()
    {
        var decision = Decide(
            RedisRuntime.Auto, containerProblem: "docker is not installed", processProblem: "redis-server is not installed");
        Message.Names(decision.Error, "install redis-server", "container runtime");
    }

    [Fact]
    public void An_explicit_runtime_is_used_without_probing_the_other_runtime()
    {
        Assert.True(RuntimeDecision.Decide(RedisRuntime.Container, None, NotProbed, NotProbed, Image, "redis-server").IsContainer);
        Assert.False(RuntimeDecision.Decide(RedisRuntime.Process, NotProbed, NotProbed, None, Image, "redis-server").IsContainer);
    }

    [Fact]
    public void Requesting_containers_without_a_running_engine_reports_what_to_start()
    {
        var decision = RuntimeDecision.Decide(
            RedisRuntime.Container, new("docker isn't responding"), NotProbed, NotProbed, Image, "redis-server");
        Assert.True(decision.IsContainer);
        Message.Names(decision.Error, "docker isn't responding", "Podman", "Runtime to Process");
    }

    /// <summary>RaftNode must not fall back to the default image, because that would run Redis on any machine that has the image.</summary>
    [Fact]
    public void A_server_without_an_image_runs_as_a_process()
    {
        var decision = RuntimeDecision.Decide(RedisRuntime.Auto, NotProbed, NotProbed, None, image: null, "RaftNode");
        Assert.False(decision.IsContainer);
        Message.Names(decision.Reason, "RaftNode", "no image");
        Assert.Contains(
            "Call WithImage",
            RuntimeDecision.Decide(RedisRuntime.Container, NotProbed, NotProbed, NotProbed, image: null, "RaftNode").Error,
            StringComparison.Ordinal);

        var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { DisableDashboard = true });
        Assert.Null(builder.AddRaftNodeServer("single").Resource.Settings.Image);
    }

    [Fact]
    public void The_image_is_checked_only_if_a_container_engine_is_running()
    {
        var decision = RuntimeDecision.Decide(RedisRuntime.Auto, new("docker isn't responding"), NotProbed, None, Image, "redis-server");
        Assert.Equal("processes of redis-server, because docker isn't responding", decision.Reason);
    }

    [Fact]
    public void Auto_uses_processes_when_the_image_is_unavailable()
    {
        var decision = RuntimeDecision.Decide(RedisRuntime.Auto, None, new("the image is gone"), None, Image, "redis-server");
        Assert.False(decision.IsContainer);
        Message.Names(decision.Reason, "the image is gone");
    }

    [Fact]
    public void Auto_uses_containers_despite_a_failed_image_check_if_no_server_is_installed()
    {
        var decision = RuntimeDecision.Decide(RedisRuntime.Auto, None, new("no answer"), new("none is installed"), Image, "redis-server");
        Assert.Equal(new RuntimeDecision(IsContainer: true, "containers of redis:8.6, because none is installed"), decision);
    }

    [Theory]
    [InlineData("28.2.2 28.2.2 linux", null)]
    [InlineData("28.2.2 28.2.2 windows", "docker runs Windows containers (switch it to Linux containers)")]
    [InlineData("28.2.2 20.10.24", null)]
    [InlineData("20.10.24 20.10.24", "the docker client is older than version 25, which Aspire needs")]
    public void An_old_Docker_client_or_a_Windows_engine_is_unusable(string versions, string? problem) =>
        Assert.Equal(problem, RuntimeDecision.ValidateRuntime("docker", new ProcessResult(0, versions, string.Empty)));

    [Fact]
    public void A_container_runtime_whose_engine_is_not_running_is_unusable() => Assert.Equal(
        "docker isn't responding",
        RuntimeDecision.ValidateRuntime("docker", new ProcessResult(1, string.Empty, string.Empty)));

    [Fact]
    public void A_container_runtime_that_is_not_installed_is_unusable() => Assert.Equal(
        "podman is not installed",
        RuntimeDecision.ValidateRuntime("podman", new ProcessResult(null, string.Empty, "podman is not installed")));

    [Theory]
    [InlineData("Redis server v=7.0.15 sha=00000000:0 malloc=jemalloc-5.3.0 bits=64", null)]
    [InlineData("Server v=8.1.1 sha=00000000:0 malloc=jemalloc-5.3.0 bits=64", null)]
    [InlineData(
        "Redis server v=6.0.16 sha=00000000:0 malloc=jemalloc-5.2.1 bits=64",
        "redis-server is version 6, but version 7 or newer is required")]
    [InlineData("hello", "redis-server --version didn't report a Redis server version")]
    public void The_server_must_be_Redis_7_or_newer(string output, string? problem) =>
        Assert.Equal(problem, RuntimeDecision.ValidateServer("redis-server", new ProcessResult(0, output, string.Empty)));

    private static Lazy<string?> None => new((string?)null);

    private static Lazy<string?> NotProbed => new(() => throw new InvalidOperationException("This runtime must not be probed."));

    private static RuntimeDecision Decide(RedisRuntime runtime, string? containerProblem, string? processProblem) => RuntimeDecision.Decide(
        runtime, new(containerProblem), None, new(processProblem), Image, "redis-server");
}
