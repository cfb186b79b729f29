namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>Describes the command line of Docker or Podman, where the two differ.</summary>
/// <param name="Command">The executable, such as <c>docker</c>.</param>
internal sealed record ContainerEngine(string Command)
{
    /// <summary>Gets the commands that start Docker Compose for this engine, in order of preference.</summary>
    /// <remarks>The standalone <c>docker-compose</c> connects to Docker's socket unless <c>podman compose</c> starts it.</remarks>
    public IReadOnlyList<string[]> ComposeCommands => IsPodman ? [[Command, "compose"]] : [[Command, "compose"], ["docker-compose"]];

    /// <summary>Gets the command that prints the engine's architecture, such as <c>amd64</c> or <c>arm64</c>.</summary>
    public IReadOnlyList<string> ArchitectureCommand =>
        IsPodman ? [Command, "info", "--format", "{{.Host.Arch}}"] : [Command, "version", "--format", "{{.Server.Arch}}"];

    /// <summary>Gets the <c>inspect</c> template for a container's health status, which is <c>none</c> without a health check.</summary>
    /// <remarks>
    /// Docker evaluates the template on a map that can lack the key, which requires <c>index</c>. Podman evaluates it on a struct, which
    /// doesn't support <c>index</c>.
    /// </remarks>
    public string HealthTemplate => IsPodman
        ? "{{with .State.Health}}{{or .Status \"none\"}}{{else}}none{{end}}"
        : "{{with index .State \"Health\"}}{{.Status}}{{else}}none{{end}}";

    private bool IsPodman => Path.GetFileName(Command).StartsWith("podman", StringComparison.OrdinalIgnoreCase);
}
