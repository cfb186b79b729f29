using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace Hosting.Tests;

/// <summary>Provides access to the local container engine, if one is running.</summary>
internal static class ContainerEngine
{
    public const string NodeImage = "localhost/node-test";
    public const string RaftNodeImage = "raftnode-test";
    public const string RaftNodeTag = "local";
    public const string RuntimeImage = "localhost/dotnet-test-runtime:11.0";

    private static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The name and tag of the Redis image. The stand-in laptop in tests/suites/desktop sets the variable.</summary>
    private static readonly string[] RedisImage =
        (Environment.GetEnvironmentVariable("TEST_REDIS_IMAGE") ?? "redis-topologies-test:7.0").Split(':');

    public static string Image => RedisImage[0];

    public static string Tag => RedisImage[1];

    /// <summary>Gets the directory that contains the Node.js clients.</summary>
    public static string NodeClients { get; } =
        Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "../../../../AppHost.Tests/node-clients"));

    /// <summary>Gets an address of this machine that is private to it: that of the Docker bridge or of the stand-in laptop.</summary>
    public static IPAddress? HostAddress { get; } = NetworkInterface.GetAllNetworkInterfaces()
        .SelectMany(one => one.GetIPProperties().UnicastAddresses, (one, unicast) => (one.Name, unicast.Address))
        .FirstOrDefault(one => one.Address.AddressFamily == AddressFamily.InterNetwork
            && (one.Name == "docker0" || $"{one.Address}" == "192.168.77.20")).Address;

    /// <summary>Gets the reason that the Redis container tests can't run on this machine, or null if they can.</summary>
    public static string? SkipReason { get; } = GetSkipReason(new ContainerImage(Image, Tag), "build-image.sh");

    /// <summary>Gets the reason that the RaftNode container tests can't run on this machine, or null if they can.</summary>
    public static string? RaftNodeSkipReason { get; } = GetSkipReason(
        new ContainerImage(RaftNodeImage, RaftNodeTag), "build-project-images.sh RaftNode");

    public static string? NodeSkipReason { get; } =
        SkipReason ?? GetSkipReason(new ContainerImage(NodeImage, "local"), "../desktop/run");

    public static IResourceBuilder<T> WithTestImage<T>(this IResourceBuilder<T> topology)
        where T : RedisTopologyResource =>
        topology.WithImage(Image, Tag).WithWorkloadOptions(options => options.RuntimeImage = RuntimeImage);

    /// <summary>Runs the container engine's CLI and returns its output. Fails the test if the command fails.</summary>
    public static async Task<string> RunAsync(params string[] arguments)
    {
        var result = await Task.Run(() => ProcessRunner.Run(CommandTimeout, Machine.ContainerRuntime.Command, arguments));
        Assert.True(result.Succeeded, $"{string.Join(' ', arguments)}: {result.Error}");
        return result.Output;
    }

    private static string? GetSkipReason(ContainerImage image, string script) => Machine.ContainerRuntime.Error
        ?? (Machine.GetImageError(Machine.ContainerRuntime, image) is { } missing
            ? $"{missing}. Run tests/suites/containers/{script} to build it."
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

/// <summary>Marks a test that also needs the Node.js image, which <c>./test --suite=desktop</c> builds.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class NodeContainerTheoryAttribute : TheoryAttribute
{
    public NodeContainerTheoryAttribute() => Skip = ContainerEngine.NodeSkipReason;
}

/// <summary>Marks a test that also needs <see cref="ContainerEngine.HostAddress"/>.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class HostAddressContainerTheoryAttribute : TheoryAttribute
{
    public HostAddressContainerTheoryAttribute() =>
        Skip = ContainerEngine.SkipReason ?? (ContainerEngine.HostAddress is null ? "This machine has no private address." : null);
}

/// <inheritdoc cref="ContainerFactAttribute"/>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class ContainerTheoryAttribute : TheoryAttribute
{
    public ContainerTheoryAttribute() => Skip = ContainerEngine.SkipReason;
}
