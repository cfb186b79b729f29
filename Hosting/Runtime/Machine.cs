using System.Collections.Concurrent;
using RedisTopologies.Hosting.Configuration;

namespace RedisTopologies.Hosting.Runtime;

/// <summary>Finds the programs of this machine that can run nodes. It asks once a process, since asking takes a program's start.</summary>
internal static class Machine
{
    /// <summary>A runtime that is up answers in a tenth of a second; one that is stuck must not hold the AppHost.</summary>
    /// <remarks>Docker Desktop may have to wake its virtual machine first.</remarks>
    private static readonly TimeSpan RuntimeProbeLimit = TimeSpan.FromSeconds(Platform.HasNativeContainers ? 3 : 20);

    /// <summary>Asking a registry for an image takes about a second; without a network the answer is no.</summary>
    private static readonly TimeSpan RegistryProbeLimit = TimeSpan.FromSeconds(5);

    /// <summary>The first start of a program waits for the virus scanner on Windows and macOS.</summary>
    private static readonly TimeSpan VersionProbeLimit = TimeSpan.FromSeconds(20);

    private static readonly Lazy<ContainerRuntime> RuntimeFound = new(FindRuntime);
    private static readonly ConcurrentDictionary<string, string?> Images = new(StringComparer.Ordinal);
    private static readonly ConcurrentDictionary<string, ServerProgram> Programs = new(StringComparer.Ordinal);
    private static readonly ConcurrentDictionary<string, bool> TlsOfPrograms = new(StringComparer.Ordinal);

    /// <summary>The container runtime, or why there is none.</summary>
    public static ContainerRuntime ContainerRuntime => RuntimeFound.Value;

    /// <summary>Why the image can not be had, or null when it is here or can be pulled.</summary>
    public static string? WhyNoImage(ContainerRuntime runtime, ContainerImage image) =>
        Images.GetOrAdd(image.ToString(), name => ProbeImage(runtime, name));

    /// <summary>The server's executable on this machine, or why there is none.</summary>
    public static ServerProgram ServerProgram(string command) => Programs.GetOrAdd(command, ProbeProgram);

    /// <summary>Whether a server was built with TLS, which Redis's own build leaves out unless asked.</summary>
    public static bool HasTls(string command) => TlsOfPrograms.GetOrAdd(command, ProbeTls);

    /// <summary>Whether a command is on the PATH.</summary>
    public static bool IsInstalled(string command) => (Environment.GetEnvironmentVariable("PATH") ?? string.Empty)
        .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
        .Any(directory => File.Exists(Path.Combine(directory, OperatingSystem.IsWindows() ? $"{command}.exe" : command)));

    /// <summary>Returns the command line that starts an executable: itself, or dotnet when it is an assembly.</summary>
    public static string[] CommandLineOf(string executable) =>
        executable.EndsWith(".dll", StringComparison.OrdinalIgnoreCase) ? ["dotnet", "exec", Path.GetFullPath(executable)] : [executable];

    private static ContainerRuntime FindRuntime()
    {
        // Aspire's orchestrator reads the same variable.
        var chosen = Environment.GetEnvironmentVariable("ASPIRE_CONTAINER_RUNTIME");
        string[] candidates = string.IsNullOrEmpty(chosen) ? ["docker", "podman"] : [chosen];
        var problems = new List<string>();
        foreach (var command in candidates)
        {
            var system = command == "docker" && OperatingSystem.IsWindows() ? " {{.Server.Os}}" : "";
            var format = "{{.Client.Version}} {{.Server.Version}}" + system;
            var result = BoundedProcess.Run(RuntimeProbeLimit, command, "version", "--format", format);
            var problem = RuntimeDecision.WhyRuntimeIsUnfit(command, result);
            if (problem is null)
            {
                return new ContainerRuntime(command, Problem: null);
            }

            problems.Add(problem);
        }

        return new ContainerRuntime(candidates[0], string.Join(" and ", problems)) { IsInstalled = candidates.Any(IsInstalled) };
    }

    private static string? ProbeImage(ContainerRuntime runtime, string image)
    {
        if (BoundedProcess.Run(RuntimeProbeLimit, runtime.Command, "image", "inspect", image).Succeeded)
        {
            return null;
        }

        return BoundedProcess.Run(RegistryProbeLimit, runtime.Command, "manifest", "inspect", image).Succeeded
            ? null
            : $"the image {image} is not on this machine and can not be pulled";
    }

    /// <summary>No server starts with these settings, and only one with TLS misses its certificate.</summary>
    private static bool ProbeTls(string command)
    {
        var line = CommandLineOf(command);
        var result = BoundedProcess.Run(
            VersionProbeLimit, line[0], [.. line[1..], "--bind", "127.0.0.1", "--port", "0", "--tls-port", $"{FreePorts.Take(1)[0]}"]);
        return (result.Output + result.Problem).Contains("tls-cert-file", StringComparison.Ordinal);
    }

    private static ServerProgram ProbeProgram(string command)
    {
        var line = CommandLineOf(command);
        var result = BoundedProcess.Run(VersionProbeLimit, line[0], [.. line[1..], "--version"]);
        return new ServerProgram(command, RuntimeDecision.WhyServerIsUnfit(command, result), ServerRelease.OfProgram(result.Output));
    }
}

/// <summary>A container runtime's command line.</summary>
/// <param name="Command">Such as <c>docker</c>.</param>
/// <param name="Problem">Why it can not be used, or null.</param>
internal sealed record ContainerRuntime(string Command, string? Problem)
{
    /// <summary>Whether the command exists, even if its engine isn't running.</summary>
    public bool IsInstalled { get; init; } = true;
}

/// <summary>A Redis server that is installed on this machine.</summary>
/// <param name="Command">Such as <c>redis-server</c>.</param>
/// <param name="Problem">Why it can not be used, or null.</param>
/// <param name="Release">The server's release, or null when the program is neither Redis nor Valkey.</param>
internal sealed record ServerProgram(string Command, string? Problem, ServerRelease? Release);
