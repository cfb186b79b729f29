using System.Collections.Concurrent;
using Microsoft.Extensions.Configuration;
using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Planning.LocalMachine;

/// <summary>
/// Detects the container runtime and server executables on this machine. Results are cached because each probe starts a process.
/// </summary>
internal static class Machine
{
    /// <summary>The timeout for probing the container runtime, so that a hung runtime doesn't block the AppHost.</summary>
    /// <remarks>A running engine responds in about 100 ms, but Docker Desktop may have to resume its virtual machine first.</remarks>
    private static readonly TimeSpan RuntimeProbeTimeout = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The timeout for looking up an image in a registry. A lookup can send dozens of requests, so a timeout doesn't mean that the image is
    /// unavailable. The container engine still tries to pull it.
    /// </summary>
    private static readonly TimeSpan RegistryProbeTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The timeout for probing a server executable. It is long because antivirus scanning can delay the first launch on Windows and macOS.
    /// </summary>
    private static readonly TimeSpan VersionProbeTimeout = TimeSpan.FromSeconds(20);

    private static readonly Lazy<ContainerRuntime> RuntimeFound = new(FindRuntime);
    private static readonly ConcurrentDictionary<string, string?> Images = new(StringComparer.Ordinal);
    private static readonly ConcurrentDictionary<string, ServerProgram> Programs = new(StringComparer.Ordinal);
    private static readonly ConcurrentDictionary<string, bool> TlsSupport = new(StringComparer.Ordinal);

    /// <summary>The settings with which Aspire selects a container runtime, in order of precedence.</summary>
    private static readonly string[] RuntimeSettings =
        ["DcpPublisher:ContainerRuntime", "ASPIRE_CONTAINER_RUNTIME", "DOTNET_ASPIRE_CONTAINER_RUNTIME"];

    /// <summary>Gets or sets the container runtime that the AppHost selects, or null. It's read when the runtime is first needed.</summary>
    public static string? SelectedRuntime { get; set; }

    /// <summary>Gets the detected container runtime, including an error message if it can't be used.</summary>
    public static ContainerRuntime ContainerRuntime => RuntimeFound.Value;

    /// <summary>Returns the container runtime that a configuration selects for Aspire's orchestrator, or null.</summary>
    public static string? ReadSelectedRuntime(IConfiguration configuration) =>
        RuntimeSettings.Select(key => configuration[key]).FirstOrDefault(value => !string.IsNullOrEmpty(value));

    /// <summary>Returns an error message if an image is unavailable, or null if it exists locally or may be pulled.</summary>
    public static string? GetImageError(ContainerRuntime runtime, ContainerImage image) =>
        GetImageError(runtime, DefaultRegistry.Qualify(image).ToString());

    /// <inheritdoc cref="GetImageError(LocalMachine.ContainerRuntime, ContainerImage)"/>
    public static string? GetImageError(ContainerRuntime runtime, string image) =>
        Images.GetOrAdd(image, name => ProbeImage(runtime, name));

    /// <summary>Probes a server executable and returns its version, or the reason it can't be used.</summary>
    public static ServerProgram ServerProgram(string command) => Programs.GetOrAdd(command, ProbeProgram);

    /// <summary>Determines whether a server executable was built with TLS support, which is optional when building Redis.</summary>
    public static bool HasTls(string command) => TlsSupport.GetOrAdd(command, ProbeTls);

    /// <summary>Determines whether a command is on the PATH.</summary>
    public static bool IsInstalled(string command) => (Environment.GetEnvironmentVariable("PATH") ?? string.Empty)
        .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
        .Any(directory => File.Exists(Path.Combine(directory, OperatingSystem.IsWindows() ? $"{command}.exe" : command)));

    /// <summary>Returns the command line that starts an executable. A .NET assembly is started with <c>dotnet exec</c>.</summary>
    public static string[] GetCommandLine(string executable) =>
        executable.EndsWith(".dll", StringComparison.OrdinalIgnoreCase) ? ["dotnet", "exec", Path.GetFullPath(executable)] : [executable];

    private static ContainerRuntime FindRuntime()
    {
        var chosen = SelectedRuntime ?? ReadSelectedRuntime(new ConfigurationBuilder().AddEnvironmentVariables().Build());
        string[] candidates = string.IsNullOrEmpty(chosen) ? ["docker", "podman"] : [chosen];
        var errors = new List<string>();
        foreach (var command in candidates)
        {
            // Request only server fields from Podman. Local Podman fails on a template that also has client fields.
            var format = Path.GetFileNameWithoutExtension(command) == "podman"
                ? "{{.Server.Version}} {{.Server.OsArch}}"
                : "{{.Client.Version}} {{.Server.Arch}} {{.Server.Os}}";
            var result = ProcessRunner.Run(RuntimeProbeTimeout, command, "version", "--format", format);
            var error = RuntimeDecision.ValidateRuntime(command, result);
            if (error is null)
            {
                return new ContainerRuntime(command, Error: null) { IsArm = result.Output.Contains("arm64", StringComparison.Ordinal) };
            }

            errors.Add(error);
        }

        return new ContainerRuntime(candidates[0], string.Join(" and ", errors)) { IsInstalled = candidates.Any(IsInstalled) };
    }

    private static string? ProbeImage(ContainerRuntime runtime, string image)
    {
        if (ProcessRunner.Run(RuntimeProbeTimeout, runtime.Command, "image", "inspect", image).Succeeded)
        {
            return null;
        }

        return ProcessRunner.Run(RegistryProbeTimeout, runtime.Command, "manifest", "inspect", image).ExitCode is 0 or null
            ? null
            : $"the image {image} isn't available locally and can't be pulled";
    }

    /// <summary>
    /// Detects TLS support by starting the server with a TLS port but no certificate. Startup always fails, but only a server with TLS
    /// support reports the missing certificate.
    /// </summary>
    private static bool ProbeTls(string command)
    {
        var line = GetCommandLine(command);
        var result = ProcessRunner.Run(
            VersionProbeTimeout, line[0], [.. line[1..], "--bind", "127.0.0.1", "--port", "0", "--tls-port", $"{FreePorts.Take(1)[0]}"]);
        return (result.Output + result.Error).Contains("tls-cert-file", StringComparison.Ordinal);
    }

    private static ServerProgram ProbeProgram(string command)
    {
        var line = GetCommandLine(command);
        var result = ProcessRunner.Run(VersionProbeTimeout, line[0], [.. line[1..], "--version"]);
        return new ServerProgram(command, RuntimeDecision.ValidateServer(command, result), ServerRelease.FromVersionOutput(result.Output));
    }
}

/// <summary>Describes the command-line tool of a container runtime.</summary>
/// <param name="Command">The command name, such as <c>docker</c>.</param>
/// <param name="Error">The reason the runtime can't be used, or null if it is available.</param>
internal sealed record ContainerRuntime(string Command, string? Error)
{
    /// <summary>Gets a value indicating whether the command is installed, even if its engine isn't running.</summary>
    public bool IsInstalled { get; init; } = true;

    /// <summary>Gets a value indicating whether the engine runs on Arm64 instead of x64.</summary>
    public bool IsArm { get; init; }
}

/// <summary>Describes a Redis server executable on this machine.</summary>
/// <param name="Command">The command name, such as <c>redis-server</c>.</param>
/// <param name="Error">The reason the executable can't be used, or null if it is usable.</param>
/// <param name="Release">The server version, or null if the executable isn't a supported version of Redis or Valkey.</param>
internal sealed record ServerProgram(string Command, string? Error, ServerRelease? Release);
