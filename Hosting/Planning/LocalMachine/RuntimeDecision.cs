using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Planning.LocalMachine;

/// <summary>Describes whether the nodes of a topology run as containers or processes, and why.</summary>
/// <param name="IsContainer">Whether the nodes run as containers.</param>
/// <param name="Reason">A phrase that describes the decision, for use in log messages.</param>
/// <param name="Error">An error message that explains why the nodes can't run and what to install, or null.</param>
internal sealed partial record RuntimeDecision(bool IsContainer, string Reason, string? Error = null)
{
    /// <summary>
    /// The minimum supported major version of Redis. Version 7.0 introduced the <c>cluster-port</c> setting that the nodes need.
    /// </summary>
    private const int MinServerVersion = 7;

    /// <summary>The minimum major version of the Docker client that Aspire's orchestrator accepts.</summary>
    private const int MinDockerVersion = 25;

    /// <summary>
    /// Gets the RaftNode executable that is used as a fallback when redis-server is unavailable, or null if there is no fallback.
    /// </summary>
    public string? FallbackExecutable { get; private init; }

    /// <summary>Returns the executable that process nodes run.</summary>
    public string GetExecutable(TopologySettings settings) => FallbackExecutable ?? settings.Executable;

    /// <summary>
    /// Falls back to RaftNode if redis-server can't run. A custom executable is never replaced, and neither are containers, whose persisted
    /// data may be in volumes.
    /// </summary>
    /// <param name="settings">The settings of the topology.</param>
    /// <param name="getError">Returns the reason an executable can't run on this machine, or null if it can.</param>
    public RuntimeDecision WithRaftNodeFallback(TopologySettings settings, Func<string, string?> getError) =>
        !IsContainer
        && settings is { RaftNode: null, Executable: TopologySettings.RedisExecutable }
        && getError(settings.Executable) is { } missing
        && getError(RaftNodeServer.ExecutablePath) is null
            ? new(IsContainer: false, $"processes of RaftNode, because {missing}") { FallbackExecutable = RaftNodeServer.ExecutablePath }
            : this;

    /// <summary>Selects the runtime for a topology on this machine.</summary>
    /// <param name="settings">The settings of the topology.</param>
    /// <param name="savedRuntime">
    /// The runtime that wrote the persisted data, or null. In automatic mode, the same runtime is reused so that the nodes find their data.
    /// </param>
    /// <param name="runtimeImage">The image that container nodes need in addition to the server's, or null.</param>
    public static RuntimeDecision Decide(TopologySettings settings, RedisRuntime? savedRuntime, string? runtimeImage = null)
    {
        if (settings.Runtime != RedisRuntime.Auto || savedRuntime is not { } former)
        {
            return Probe(settings, settings.Runtime, runtimeImage);
        }

        var what = former == RedisRuntime.Container ? $"containers of {settings.Image}" : $"processes of {settings.Executable}";
        return Probe(settings, former, runtimeImage) with { Reason = $"{what}, because the persisted data was written by that runtime" };
    }

    private static RuntimeDecision Probe(TopologySettings settings, RedisRuntime runtime, string? runtimeImage) => Decide(
        runtime,
        new Lazy<string?>(() => Machine.ContainerRuntime.Error),
        new Lazy<string?>(() => (settings.Image is { } image ? Machine.GetImageError(Machine.ContainerRuntime, image) : null)
            ?? (runtimeImage is null ? null : Machine.GetImageError(Machine.ContainerRuntime, runtimeImage))),
        new Lazy<string?>(() => Machine.ServerProgram(settings.Executable).Error),
        settings.Image,
        settings.Executable,
        settings.RaftNode == true ? RaftNodeServer.InstallInstructions : null);

    /// <summary>Selects the runtime based on what is available on the machine. The lazy probes are evaluated only when needed.</summary>
    /// <param name="runtime">The configured runtime.</param>
    /// <param name="engineError">The reason containers can't run, or null.</param>
    /// <param name="imageError">The reason the image is unavailable, as far as can be determined without pulling it, or null.</param>
    /// <param name="processError">The reason the executable can't run, or null.</param>
    /// <param name="image">The container image, or null.</param>
    /// <param name="executable">The executable for process nodes.</param>
    /// <param name="installation">
    /// Installation instructions to show if the executable can't run, or null to use the instructions for Redis.
    /// </param>
    internal static RuntimeDecision Decide(
        RedisRuntime runtime,
        Lazy<string?> engineError,
        Lazy<string?> imageError,
        Lazy<string?> processError,
        ContainerImage? image,
        string executable,
        string? installation = null)
    {
        installation ??= $"install {executable} (version {MinServerVersion} or newer), or start a container runtime";
        switch (runtime)
        {
            case RedisRuntime.Container when image is null:
                return new(
                    IsContainer: true,
                    "containers, as configured",
                    "this server has no default image. Call WithImage, or configure the Image and Tag settings");
            case RedisRuntime.Container:
                // Don't check the image here. The engine may have registries and credentials that the probe doesn't use.
                return Container($"containers of {image}, as configured", engineError.Value);
            case RedisRuntime.Process:
                return Process($"processes of {executable}, as configured", processError.Value, installation);
            case RedisRuntime.Auto when image is null:
                return Process($"processes of {executable}, because no image is configured", processError.Value, installation);
            case RedisRuntime.Auto when engineError.Value is null && imageError.Value is not null && processError.Value is not null:
                // The engine may have a mirror that the image probe doesn't use. With no local server, pulling is the only option.
                return Container($"containers of {image}, because {processError.Value}", error: null);
            default:
                return (engineError.Value ?? imageError.Value) is { } error
                    ? Process($"processes of {executable}, because {error}", processError.Value, installation)
                    : Container($"containers of {image}", error: null);
        }
    }

    /// <summary>
    /// Checks the result of a container runtime's <c>version</c> command. Returns the reason the runtime can't be used, or null if it can.
    /// </summary>
    internal static string? ValidateRuntime(string command, ProcessResult result)
    {
        if (!result.Succeeded)
        {
            return result.ExitCode is null ? result.Error : $"{command} isn't responding";
        }

        if (result.Output.EndsWith(" windows", StringComparison.Ordinal))
        {
            return $"{command} runs Windows containers (switch it to Linux containers)";
        }

        var isOld = command == "docker" && FirstNumber(result.Output) is { } version && version < MinDockerVersion;
        return isOld ? $"the docker client is older than version {MinDockerVersion}, which Aspire needs" : null;
    }

    /// <summary>
    /// Checks the result of running a server with <c>--version</c>. Returns the reason the server can't be used, or null if it can.
    /// </summary>
    internal static string? ValidateServer(string command, ProcessResult result)
    {
        if (!result.Succeeded)
        {
            return result.ExitCode is null ? result.Error : $"{command} --version failed with exit code {result.ExitCode}";
        }

        var version = ServerVersion().Match(result.Output) is { Success: true } match ? FirstNumber(match.Groups["major"].Value) : null;
        return version switch
        {
            null => $"{command} --version didn't report a Redis server version",
            < MinServerVersion => $"{command} is version {version}, but version {MinServerVersion} or newer is required",
            _ => null,
        };
    }

    private static RuntimeDecision Container(string reason, string? error) => error is null
        ? new(IsContainer: true, reason)
        : new(
            IsContainer: true,
            reason,
            $"{error}: start a container runtime (Docker {MinDockerVersion} or newer, or Podman), "
            + $"or set {nameof(TopologySettings.Runtime)} to {nameof(RedisRuntime.Process)}");

    private static RuntimeDecision Process(string reason, string? error, string installation) => error is null
        ? new(IsContainer: false, reason)
        : new(IsContainer: false, reason, $"{error}: {installation}");

    private static int? FirstNumber(string text) =>
        Number().Match(text) is { Success: true } match ? int.Parse(match.Value, System.Globalization.CultureInfo.InvariantCulture) : null;

    [GeneratedRegex(@"\bv=(?<major>\d+)", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex ServerVersion();

    [GeneratedRegex(@"\d+", RegexOptions.CultureInvariant, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Number();
}
