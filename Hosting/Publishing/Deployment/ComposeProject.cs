using System.Globalization;
using RedisTopologies.Hosting.Planning.Agent;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>
/// Runs Docker Compose commands for one project. Container state is queried with the engine's CLI, because the output format of Compose
/// varies between versions.
/// </summary>
/// <param name="tools">The helper that runs the commands.</param>
/// <param name="compose">The command that starts Compose.</param>
/// <param name="name">The project name.</param>
/// <param name="folder">The directory that contains the project's files.</param>
internal sealed class ComposeProject(DeploymentTools tools, string[] compose, string name, string folder)
{
    /// <summary>The Go template that prints the names of a container's environment variables, without their values.</summary>
    private const string VariablesFormat = "{{range .Config.Env}}{{println (index (split . \"=\") 0)}}{{end}}";

    /// <summary>The Go template that prints the variable that holds the node secret.</summary>
    private const string SecretFormat = "{{range .Config.Env}}{{if eq (index (split . \"=\") 0) \"" + TopologyDeployment.PeerSecretVariable
        + "\"}}{{println .}}{{end}}{{end}}";

    /// <summary>The Go template that prints a container's service, followed by the variable that holds the password.</summary>
    private const string PasswordFormat = "{{index .Config.Labels \"com.docker.compose.service\"}} {{range .Config.Env}}"
        + "{{if eq (index (split . \"=\") 0) \"" + TopologyDeployment.PasswordVariable + "\"}}{{.}}{{end}}{{end}}";

    public string Name => name;

    private string Engine => tools.Engine.Command;

    /// <summary>Gets the Go template that prints the fields of a <see cref="ComposeContainer"/>.</summary>
    private string InspectFormat => "{{.Id}} {{index .Config.Labels \"com.docker.compose.service\"}} {{.State.Status}} "
        + tools.Engine.HealthTemplate
        + " {{.State.ExitCode}} {{.RestartCount}} {{index .Config.Labels \"" + NodeLauncher.ProtocolLabel + "\"}}";

    public Task RunAsync(TimeSpan timeout, params string[] arguments) =>
        tools.RunAsync([.. compose, "--project-name", name, .. arguments], timeout, folder);

    /// <summary>Returns the project's service containers, including stopped ones.</summary>
    public async Task<IReadOnlyList<ComposeContainer>> ListAsync()
    {
        var ids = await tools.RunAsync(
        [
            Engine, "ps", "--all", "--quiet",
            "--filter", $"label=com.docker.compose.project={name}", "--filter", "label=com.docker.compose.oneoff=False",
        ]).ConfigureAwait(false);
        if (ids.Length == 0)
        {
            return [];
        }

        var lines = await tools.RunAsync([Engine, "inspect", "--format", InspectFormat, .. ids]).ConfigureAwait(false);
        return [.. lines.Select(line => line.Split(' ')).Select(fields => new ComposeContainer(
            fields[0], fields[1], fields[2], fields[3], fields[4] != "0", int.Parse(fields[5], CultureInfo.InvariantCulture))
        {
            HasCurrentProtocol = fields is [_, _, _, _, _, _, NodeLauncher.Protocol],
        })];
    }

    /// <summary>Returns the names of a container's environment variables.</summary>
    public Task<string[]> ListVariablesAsync(ComposeContainer container) =>
        tools.RunAsync([Engine, "inspect", "--format", VariablesFormat, container.Id]);

    /// <summary>Returns the node secret of a topology's containers, or null if none of them has one.</summary>
    public async Task<string?> ReadNodeSecretAsync(TopologyDeployment topology)
    {
        var containers = await ListAsync().ConfigureAwait(false);
        string[] ids = [.. containers.Where(container => topology.Nodes.Contains(container.Service)).Select(container => container.Id)];
        var lines = ids.Length == 0
            ? []
            : await tools.RunAsync([Engine, "inspect", "--format", SecretFormat, .. ids]).ConfigureAwait(false);
        return lines is [var first, ..] ? first.Split('=', 2)[^1] : null;
    }

    /// <summary>Returns the services of the containers that have a password other than the specified one.</summary>
    public async Task<string[]> FindOtherPasswordsAsync(IEnumerable<ComposeContainer> containers, string password)
    {
        string[] ids = [.. containers.Select(container => container.Id)];
        var lines = ids.Length == 0
            ? []
            : await tools.RunAsync([Engine, "inspect", "--format", PasswordFormat, .. ids]).ConfigureAwait(false);
        return [.. lines.Where(line => line.Split('=', 2) is [_, var deployed] && deployed != password).Select(line => line.Split(' ')[0])];
    }

    /// <summary>Runs a command in the container of a service.</summary>
    public Task<ProcessResult> ExecuteAsync(string service, IReadOnlyList<string> command) =>
        tools.TryAsync([.. compose, "--project-name", name, "exec", "-T", service, .. command], directory: folder);

    /// <summary>Stops containers at the same time. Each one gets its own grace period.</summary>
    public Task StopAsync(IReadOnlyList<ComposeContainer> containers, TimeSpan timeout) =>
        tools.RunAsync([Engine, "stop", .. containers.Select(container => container.Id)], timeout);

    /// <summary>Stops and removes containers. Their named volumes are kept.</summary>
    public async Task RemoveAsync(IReadOnlyList<ComposeContainer> containers, TimeSpan timeout)
    {
        await StopAsync(containers, timeout).ConfigureAwait(false);
        await tools.RunAsync([Engine, "rm", .. containers.Select(container => container.Id)]).ConfigureAwait(false);
    }

    /// <summary>Returns the last lines of a container's log, with secrets masked.</summary>
    public async Task<string> ReadLogAsync(ComposeContainer container) => tools.FormatOutput(
        await tools.TryAsync([Engine, "logs", "--tail", $"{DeploymentTools.MaxOutputLines}", container.Id]).ConfigureAwait(false));
}

/// <summary>Represents the state of a container in a Compose project.</summary>
/// <param name="Id">The container ID.</param>
/// <param name="Service">The name of the Compose service.</param>
/// <param name="Status">The container status, such as <c>running</c> or <c>restarting</c>.</param>
/// <param name="Health">The health status, or <c>none</c> if the container has no health check.</param>
/// <param name="HasFailed">Whether the last exit code was nonzero.</param>
/// <param name="Restarts">The number of times that Docker has restarted the container.</param>
internal sealed record ComposeContainer(string Id, string Service, string Status, string Health, bool HasFailed, int Restarts)
{
    /// <summary>
    /// The number of restarts after which a container is considered to be in a crash loop. With Docker's backoff, this takes about 15
    /// seconds.
    /// </summary>
    private const int MaxRestarts = 8;

    /// <summary>Gets a value indicating whether the container is a node that can cooperate with the published ones.</summary>
    public bool HasCurrentProtocol { get; init; }

    public bool IsActive => Status is "running" or "restarting" or "paused";

    public bool IsHealthy => this is { Status: "running", Health: "healthy" or "none" };

    public bool HasCompleted => this is { Status: "exited", HasFailed: false };

    public bool IsCrashLooping => this is { Status: "restarting", Restarts: >= MaxRestarts };
}
