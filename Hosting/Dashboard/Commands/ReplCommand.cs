using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.LocalMachine;

// Aspire's terminal API is experimental. This is the only file that uses it.
#pragma warning disable ASPIRETERMINAL001

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>Implements the command that opens an authenticated redis-cli session in the dashboard terminal.</summary>
internal static class ReplCommand
{
    /// <summary>The command name, which matches the name used by Aspire's <c>WithRepl</c>.</summary>
    public const string Name = "repl";

    private const string PasswordVariable = "REDISCLI_AUTH";

    private static readonly string[] Clients = ["redis-cli", "valkey-cli"];

    public static void AddToTopology(IResourceBuilder<RedisTopologyResource> builder, RunningTopology topology) =>
        Add(builder, topology, "Opens redis-cli on the current primary.", () => GetPrimary(topology));

    public static void AddToNode(IResourceBuilder<IRedisNodeResource> node, RunningTopology topology) =>
        Add(node, topology, "Opens redis-cli on this node.", () => node.Resource);

    /// <summary>Returns the terminal options that launch redis-cli against a node.</summary>
    /// <exception cref="DistributedApplicationException">Neither redis-cli nor valkey-cli is installed.</exception>
    internal static async Task<TerminalLaunchOptions> GetLaunchOptionsAsync(
        RunningTopology topology, IRedisNodeResource node, CancellationToken cancellationToken)
    {
        var plan = topology.Plan;
        var containerId = topology.Services.GetState(node.Name) is { } state && topology.Resource.Settings.RaftNode != true
            ? NodeCommands.GetProperty(state, "container.id")
            : null;
        string[] command = containerId is null
            ? [FindLocalClient()]
            : [Machine.ContainerRuntime.Command, "exec", "-it", "--env", PasswordVariable, containerId, Clients[0]];

        var port = plan.GetDirectPorts(node.Name).Port;

        // The -c option makes redis-cli follow redirects from cluster nodes and Raft followers.
        List<string> arguments = [.. command[1..], "-c", "-h", $"{plan.DirectAddress}", "-p", $"{port}"];
        if (topology.Resource.Settings.Tls == true)
        {
            var directory = containerId is null ? plan.WriteCaBundle() : NodeConfiguration.ContainerConfigurationDirectory;
            arguments.AddRange(["--tls", "--cacert", $"{directory}/{TlsFiles.CaBundle}"]);
        }

        var options = new TerminalLaunchOptions { Title = $"redis-cli ({node.Name})", Executable = command[0], Arguments = arguments };
        if (topology.Resource.PasswordParameter is { } password)
        {
            options.EnvironmentVariables[PasswordVariable] = await password.GetValueAsync(cancellationToken).ConfigureAwait(false) ?? "";
        }

        return options;
    }

    private static void Add(
        IResourceBuilder<IResource> resource, RunningTopology topology, string description, Func<IRedisNodeResource> getNode)
    {
        async Task<ExecuteCommandResult> OpenAsync(ExecuteCommandContext context)
        {
            try
            {
                var options = await GetLaunchOptionsAsync(topology, getNode(), context.CancellationToken).ConfigureAwait(false);
                var terminal = context.Services.GetRequiredService<TerminalService>().CreateTerminal(options);
                terminal.Start();
                terminal.Show();
                return CommandResults.Success();
            }
            catch (DistributedApplicationException failure)
            {
                return CommandResults.Failure(failure.Message);
            }
        }

        if (topology.Resource.Settings.HasRepl)
        {
            resource.AddCommand(Name, "REPL", OpenAsync, new CommandOptions
            {
                Description = description,
                IconName = "WindowConsole",
                UpdateState = NodeCommands.WhenRunning,
            });
        }
    }

    private static IRedisNodeResource GetPrimary(RunningTopology topology)
    {
        var controller = topology.Controller;
        var primaries = (controller.Description?.Masters ?? []).Select(controller.GetName);
        return topology.Plan.Members.FirstOrDefault(node => primaries.Contains(node.Name, StringComparer.Ordinal))
            ?? throw new DistributedApplicationException($"{topology.Name} has no primary right now. Open the REPL on one of its nodes.");
    }

    private static string FindLocalClient() => Array.Find(Clients, Machine.IsInstalled) ?? throw new DistributedApplicationException(
        "redis-cli isn't on the PATH. Install it (the package is redis-tools on Debian and Ubuntu) and try again.");
}
