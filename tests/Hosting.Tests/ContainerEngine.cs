using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Runtime;

namespace Hosting.Tests;

/// <summary>The container engine of this machine, if one runs.</summary>
internal static class ContainerEngine
{
    public const string Image = "redis-topologies-test";
    public const string Tag = "7.0";
    public const string RaftNodeImage = "raftnode-test";
    public const string RaftNodeTag = "local";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>Why tests in containers of Redis can not run here, or null when they can.</summary>
    public static string? Problem { get; } = ProblemOf(new ContainerImage(Image, Tag), "build-image.sh");

    /// <summary>The same of RaftNode.</summary>
    public static string? RaftNodeProblem { get; } = ProblemOf(
        new ContainerImage(RaftNodeImage, RaftNodeTag), "build-project-images.sh RaftNode");

    /// <summary>Runs the engine's command line, fails the test when it fails, and returns what it printed.</summary>
    public static async Task<string> RunAsync(params string[] arguments)
    {
        var result = await Task.Run(() => BoundedProcess.Run(Limit, Machine.ContainerRuntime.Command, arguments));
        Assert.True(result.Succeeded, $"{string.Join(' ', arguments)}: {result.Problem}");
        return result.Output;
    }

    private static string? ProblemOf(ContainerImage image, string script) => Machine.ContainerRuntime.Problem
        ?? (Machine.WhyNoImage(Machine.ContainerRuntime, image) is { } missing ? $"{missing}: tests/containers/{script} builds it" : null);
}

/// <summary>A test that runs where a container engine does; <c>./test --containers</c> starts one.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ContainerFactAttribute : FactAttribute
{
    public ContainerFactAttribute() => Skip = ContainerEngine.Problem;
}

/// <summary>A test that runs where a container engine does, with RaftNode's image; <c>./test --containers</c> sees to both.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class RaftNodeContainerFactAttribute : FactAttribute
{
    public RaftNodeContainerFactAttribute() => Skip = ContainerEngine.RaftNodeProblem;
}

/// <inheritdoc cref="ContainerFactAttribute"/>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ContainerTheoryAttribute : TheoryAttribute
{
    public ContainerTheoryAttribute() => Skip = ContainerEngine.Problem;
}
