using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Network.Faults;

namespace RedisTopologies.Hosting.Control;

/// <summary>Provides the health checks of a topology and its nodes.</summary>
/// <remarks>
/// The checks report the latest observation instead of querying the servers. The watcher polls every second, whereas Aspire
/// checks a healthy resource only every 30 seconds.
/// </remarks>
internal sealed class TopologyHealthChecks(DistributedApplicationModel model, RunningTopologies topologies)
    : IConfigureOptions<HealthCheckServiceOptions>
{
    public static string TopologyKey(string topology) => $"{topology}_topology";

    public static string NodeKey(string node) => $"{node}_node";

    /// <summary>Registers the checks. Aspire reads them when the application starts, and only then is the number of nodes final.</summary>
    public void Configure(HealthCheckServiceOptions options)
    {
        foreach (var resource in model.Resources.OfType<RedisTopologyResource>().ToArray())
        {
            void Add(string key, Func<RunningTopology, HealthCheckResult> evaluate) => options.Registrations.Add(
                new(key, new Check(() => evaluate(topologies[resource.Name])), HealthStatus.Unhealthy, tags: null));

            // Only a partition degrades the topology. Under other faults, apps that wait for it must still be able to start.
            Add(TopologyKey(resource.Name), topology => WithFaults(
                CheckTopology(topology.Controller.Description, topology.Plan.Membership.ResizeStatus),
                topology.Controller.Faults.GetFaults(node: null).OfType<NetworkFault.Partition>()));
            foreach (var node in resource.Nodes.Select(node => node.Name))
            {
                Add(NodeKey(node), topology => WithFaults(
                    CheckNode(resource, topology.Controller.GetNodeDescription(node)), topology.Controller.Faults.GetFaults(node)));
            }
        }
    }

    internal static HealthCheckResult CheckTopology(TopologyDescription? description, string? resizeStatus = null)
    {
        if (description is null)
        {
            return HealthCheckResult.Unhealthy("The topology is not formed yet.");
        }

        var problems = description.ProblemText;
        return description.Health switch
        {
            not TopologyHealth.Unhealthy when resizeStatus is not null => HealthCheckResult.Degraded($"Resizing: {resizeStatus}."),
            TopologyHealth.Healthy => HealthCheckResult.Healthy("All nodes are running and have their expected roles."),
            TopologyHealth.Degraded => HealthCheckResult.Degraded(problems),
            _ => HealthCheckResult.Unhealthy(problems),
        };
    }

    internal static HealthCheckResult CheckNode(RedisTopologyResource topology, NodeDescription? node) => node switch
    {
        null => HealthCheckResult.Unhealthy("The topology is not formed yet."),
        { Role: NodeRole.Unknown } => HealthCheckResult.Unhealthy(node.Problem ?? "The node isn't responding."),
        { Problem: { } problem } => HealthCheckResult.Degraded(problem),
        _ => HealthCheckResult.Healthy($"The node is a {NodeStatus.GetRoleText(topology, node)}."),
    };

    /// <summary>Reports injected faults as degraded health, because the servers can take a minute to notice them.</summary>
    private static HealthCheckResult WithFaults(HealthCheckResult result, IEnumerable<NetworkFault> faults) =>
        NetworkFault.Describe(faults) is not { } text ? result
        : result.Status == HealthStatus.Healthy ? HealthCheckResult.Degraded($"Injected fault: {text}.")
        : new(result.Status, $"Injected fault: {text}. {result.Description}");

    private sealed class Check(Func<HealthCheckResult> evaluate) : IHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
            Task.FromResult(evaluate());
    }
}
