using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Runtime;

namespace Hosting.Tests;

/// <summary>Provides access to the local container engine, if one is running.</summary>
internal static class ContainerEngine
{
    public const string Image = "redis-topologies-test";
    public const string Tag = "7.0";
    public const string RaftNodeImage = "raftnode-test";
    public const string RaftNodeTag = "local";

    private static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Gets the reason that the Redis container tests can't run on this machine, or null if they can.</summary>
    public static string? SkipReason { get; } = GetSkipReason(new ContainerImage(Image, Tag), "build-image.sh");

    /// <summary>Gets the reason that the RaftNode container tests can't run on this machine, or null if they can.</summary>
    public static string? RaftNodeSkipReason { get; } = GetSkipReason(
        new ContainerImage(RaftNodeImage, RaftNodeTag), "build-project-images.sh RaftNode");

    /// <summary>Runs the container engine's CLI and returns its output. Fails the test if the command fails.</summary>
    public static async Task<string> RunAsync(params string[] arguments)
    {
        var result = await Task.Run(() => ProcessRunner.Run(CommandTimeout, Machine.ContainerRuntime.Command, arguments));
        Assert.True(result.Succeeded, $"{string.Join(' ', arguments)}: {result.Error}");
        return result.Output;
    }

    private static string? GetSkipReason(ContainerImage image, string script) => Machine.ContainerRuntime.Error
        ?? (Machine.GetImageError(Machine.ContainerRuntime, image) is { } missing
            ? $"{missing}. Run tests/containers/{script} to build it."
            : null);
}

/// <summary>
/// Marks a test that is skipped unless a container engine and the Redis test image are available. Run <c>./test --containers</c> to start
/// an engine.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ContainerFactAttribute : FactAttribute
{
    public ContainerFactAttribute() => Skip = ContainerEngine.SkipReason;
}

/// <summary>
/// Marks a test that is skipped unless a container engine and the RaftNode image are available. Run <c>./test --containers</c> to set up
/// both.
/// </summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class RaftNodeContainerFactAttribute : FactAttribute
{
    public RaftNodeContainerFactAttribute() => Skip = ContainerEngine.RaftNodeSkipReason;
}

/// <inheritdoc cref="ContainerFactAttribute"/>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ContainerTheoryAttribute : TheoryAttribute
{
    public ContainerTheoryAttribute() => Skip = ContainerEngine.SkipReason;
}
