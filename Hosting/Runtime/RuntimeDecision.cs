using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Runtime;

/// <summary>The way in which the nodes of a topology run, and its reason.</summary>
/// <param name="IsContainer">Containers rather than processes.</param>
/// <param name="Reason">The reason in one sentence, for the log.</param>
/// <param name="Problem">Why the nodes can not run at all and what to install, or null.</param>
internal sealed partial record RuntimeDecision(bool IsContainer, string Reason, string? Problem = null)
{
    /// <summary>Redis 7.0 brought the setting of the cluster bus port that every node here needs.</summary>
    private const int LowestServerVersion = 7;

    /// <summary>The orchestrator refuses older clients.</summary>
    private const int LowestDockerVersion = 25;

    /// <summary>The program of RaftNode where it runs in the place of a missing redis-server, or null.</summary>
    public string? Substitute { get; private init; }

    /// <summary>The program of process nodes.</summary>
    public string ExecutableOf(TopologySettings settings) => Substitute ?? settings.Executable;

    /// <summary>
    /// Takes RaftNode where redis-server can not run. A program that the settings name is never replaced. Neither are containers, whose
    /// kept data may be in volumes.
    /// </summary>
    /// <param name="settings">The settings of the topology.</param>
    /// <param name="problemOf">Says why a program can not run on this machine, or null.</param>
    public RuntimeDecision OrRaftNode(TopologySettings settings, Func<string, string?> problemOf) =>
        !IsContainer
        && settings is { RaftNode: null, Executable: TopologySettings.RedisExecutable }
        && problemOf(settings.Executable) is { } missing
        && problemOf(RaftNodeServer.Found) is null
            ? new(IsContainer: false, $"processes of RaftNode, because {missing}") { Substitute = RaftNodeServer.Found }
            : this;

    /// <summary>The decision for this machine.</summary>
    /// <param name="settings">The settings of the topology.</param>
    /// <param name="kept">
    /// The runtime of the nodes whose data is kept, or null. Automatically nodes stay with that: elsewhere they would not find their data.
    /// </param>
    public static RuntimeDecision Decide(TopologySettings settings, RedisRuntime? kept)
    {
        if (settings.Runtime != RedisRuntime.Auto || kept is not { } former)
        {
            return Decide(settings, settings.Runtime);
        }

        var what = former == RedisRuntime.Container ? $"containers of {settings.Image}" : $"processes of {settings.Executable}";
        return Decide(settings, former) with { Reason = $"{what}, as those did whose data is kept" };
    }

    private static RuntimeDecision Decide(TopologySettings settings, RedisRuntime runtime) => Decide(
        runtime,
        new Lazy<string?>(() => Machine.ContainerRuntime.Problem),
        new Lazy<string?>(() => settings.Image is { } image ? Machine.WhyNoImage(Machine.ContainerRuntime, image) : null),
        new Lazy<string?>(() => Machine.ServerProgram(settings.Executable).Problem),
        settings.Image,
        settings.Executable,
        settings.RaftNode == true ? RaftNodeServer.Installation : null);

    /// <summary>The decision as a function of what the machine offers; the lazy values are asked for only where they matter.</summary>
    /// <param name="runtime">The runtime that the settings name.</param>
    /// <param name="engineProblem">Why no container can run, or null.</param>
    /// <param name="imageProblem">Why the image is unavailable, as far as that is known without a pull, or null.</param>
    /// <param name="processProblem">Why the executable can not run, or null.</param>
    /// <param name="image">The image of containers, or null.</param>
    /// <param name="executable">The program of processes.</param>
    /// <param name="installation">The advice for where the executable can not run, or null for what Redis takes.</param>
    internal static RuntimeDecision Decide(
        RedisRuntime runtime,
        Lazy<string?> engineProblem,
        Lazy<string?> imageProblem,
        Lazy<string?> processProblem,
        ContainerImage? image,
        string executable,
        string? installation = null)
    {
        installation ??= $"install {executable} (version {LowestServerVersion} or newer), or start a container runtime";
        switch (runtime)
        {
            case RedisRuntime.Container when image is null:
                return new(
                    IsContainer: true,
                    "containers, as the settings say",
                    "no image of this server is known: set one (WithImage, or the settings Image and Tag)");
            case RedisRuntime.Container:
                // Whether the image can be had is left to the engine, which knows registries and credentials that a look does not.
                return Container($"containers of {image}, as the settings say", engineProblem.Value);
            case RedisRuntime.Process:
                return Process($"processes of {executable}, as the settings say", processProblem.Value, installation);
            case RedisRuntime.Auto when image is null:
                return Process($"processes of {executable}, because no image of it is known", processProblem.Value, installation);
            case RedisRuntime.Auto when engineProblem.Value is null && imageProblem.Value is not null && processProblem.Value is not null:
                // A slow registry fails the look too. Without a server on the machine, as on Windows, the pull is the only chance.
                return Container($"containers of {image}, because {processProblem.Value}", problem: null);
            default:
                return (engineProblem.Value ?? imageProblem.Value) is { } problem
                    ? Process($"processes of {executable}, because {problem}", processProblem.Value, installation)
                    : Container($"containers of {image}", problem: null);
        }
    }

    /// <summary>Why a container runtime can not be used, from what its <c>version</c> command said; null when it can.</summary>
    internal static string? WhyRuntimeIsUnfit(string command, BoundedProcess.Result result)
    {
        if (!result.Succeeded)
        {
            return result.ExitCode is null ? result.Problem : $"{command} does not answer";
        }

        if (result.Output.EndsWith(" windows", StringComparison.Ordinal))
        {
            return $"{command} runs Windows containers (switch it to Linux containers)";
        }

        var isOld = command == "docker" && FirstNumber(result.Output) is { } version && version < LowestDockerVersion;
        return isOld ? $"the docker client is older than version {LowestDockerVersion}, which Aspire needs" : null;
    }

    /// <summary>Why a server can not be used, from what its <c>--version</c> said; null when it can.</summary>
    internal static string? WhyServerIsUnfit(string command, BoundedProcess.Result result)
    {
        if (!result.Succeeded)
        {
            return result.ExitCode is null ? result.Problem : $"{command} --version ended with exit code {result.ExitCode}";
        }

        var version = ServerVersion().Match(result.Output) is { Success: true } match ? FirstNumber(match.Groups["major"].Value) : null;
        return version switch
        {
            null => $"{command} --version does not answer like a Redis server",
            < LowestServerVersion => $"{command} has version {version}, and version {LowestServerVersion} or newer is needed",
            _ => null,
        };
    }

    private static RuntimeDecision Container(string reason, string? problem) => problem is null
        ? new(IsContainer: true, reason)
        : new(
            IsContainer: true,
            reason,
            $"{problem}: start a container runtime (Docker {LowestDockerVersion} or newer, or Podman), "
            + $"or set {nameof(TopologySettings.Runtime)} to {nameof(RedisRuntime.Process)}");

    private static RuntimeDecision Process(string reason, string? problem, string installation) => problem is null
        ? new(IsContainer: false, reason)
        : new(IsContainer: false, reason, $"{problem}: {installation}");

    private static int? FirstNumber(string text) =>
        Number().Match(text) is { Success: true } match ? int.Parse(match.Value, System.Globalization.CultureInfo.InvariantCulture) : null;

    [GeneratedRegex(@"\bv=(?<major>\d+)", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex ServerVersion();

    [GeneratedRegex(@"\d+", RegexOptions.CultureInvariant, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Number();
}
