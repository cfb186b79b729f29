using System.Globalization;

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>
/// Runs Docker Compose for one project. State comes from the docker CLI, because versions of Compose report it in different formats.
/// </summary>
/// <param name="tools">Runs the commands.</param>
/// <param name="compose">The command that starts Compose.</param>
/// <param name="name">The name of the project.</param>
/// <param name="folder">The folder with the project's files.</param>
internal sealed class ComposeProject(DeploymentTools tools, string[] compose, string name, string folder)
{
    /// <summary>A container without a health check has no <c>Health</c> key, which only <c>index</c> tolerates.</summary>
    private const string InspectFormat = "{{.Id}} {{index .Config.Labels \"com.docker.compose.service\"}} {{.State.Status}} "
        + "{{with index .State \"Health\"}}{{.Status}}{{else}}none{{end}} {{.State.ExitCode}} {{.RestartCount}}";

    public string Name => name;

    public Task RunAsync(TimeSpan timeout, params string[] arguments) =>
        tools.RunAsync([.. compose, "--project-name", name, .. arguments], timeout, folder);

    /// <summary>Returns the containers of the project's services, including stopped ones.</summary>
    public async Task<IReadOnlyList<ComposeContainer>> ListAsync()
    {
        var ids = await tools.RunAsync(
        [
            "docker", "ps", "--all", "--quiet",
            "--filter", $"label=com.docker.compose.project={name}", "--filter", "label=com.docker.compose.oneoff=False",
        ]).ConfigureAwait(false);
        if (ids.Length == 0)
        {
            return [];
        }

        var lines = await tools.RunAsync(["docker", "inspect", "--format", InspectFormat, .. ids]).ConfigureAwait(false);
        return [.. lines.Select(line => line.Split(' ')).Select(fields => new ComposeContainer(
            fields[0], fields[1], fields[2], fields[3], fields[4] != "0", int.Parse(fields[5], CultureInfo.InvariantCulture)))];
    }

    /// <summary>Returns the end of a container's log, with secrets masked.</summary>
    public async Task<string> ReadLogAsync(ComposeContainer container) => tools.Quote(
        await tools.TryAsync(["docker", "logs", "--tail", $"{DeploymentTools.QuotedLines}", container.Id]).ConfigureAwait(false));
}

/// <summary>The state of a container in a Compose project.</summary>
/// <param name="Id">The ID of the container.</param>
/// <param name="Service">The name of its service.</param>
/// <param name="Status">The engine's status, such as <c>running</c> or <c>restarting</c>.</param>
/// <param name="Health">The result of its health check, or <c>none</c> if it has no health check.</param>
/// <param name="HasFailed">Whether its last exit code wasn't 0.</param>
/// <param name="Restarts">The number of times that the engine has restarted it.</param>
internal sealed record ComposeContainer(string Id, string Service, string Status, string Health, bool HasFailed, int Restarts)
{
    /// <summary>The restarts after which a container counts as broken. With the engine's backoff, they take about 15 seconds.</summary>
    private const int MaxRestarts = 8;

    public bool IsHealthy => this is { Status: "running", Health: "healthy" or "none" };

    public bool HasCompleted => this is { Status: "exited", HasFailed: false };

    public bool IsCrashLooping => this is { Status: "restarting", Restarts: >= MaxRestarts };
}
