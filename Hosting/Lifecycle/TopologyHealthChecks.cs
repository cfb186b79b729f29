using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisLib.Administration;
using RedisTopologies.Hosting.Dashboard;

namespace RedisTopologies.Hosting.Lifecycle;

/// <summary>Provides the health checks of a topology and its nodes.</summary>
/// <remarks>
/// The checks report the watcher's latest observation instead of querying the servers. The watcher polls every second, whereas Aspire
/// checks a healthy resource only every 30 seconds.
/// </remarks>
internal static class TopologyHealthChecks
{
    public static string TopologyKey(string topology) => $"{topology}_topology";

    public static string NodeKey(string node) => $"{node}_node";

    public static void AddChecks(IDistributedApplicationBuilder builder, RedisTopologyResource topology)
    {
        var checks = builder.Services.AddHealthChecks();
        checks.Add(Registration(TopologyKey(topology.Name), topology.Name, controller => CheckTopology(controller.Description)));
        foreach (var node in topology.Shape.NodeNames(topology.Name))
        {
            checks.Add(Registration(NodeKey(node), topology.Name, controller => CheckNode(topology, controller.GetNodeDescription(node))));
        }
    }

    internal static HealthCheckResult CheckTopology(TopologyDescription? description)
    {
        if (description is null)
        {
            return HealthCheckResult.Unhealthy("The topology is not formed yet.");
        }

        var problems = description.ProblemText;
        return description.Health switch
        {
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

    private static HealthCheckRegistration Registration(
        string key, string topology, Func<TopologyController, HealthCheckResult> evaluate) =>
        new(key, services => new Check(services.GetRequiredKeyedService<TopologyController>(topology), evaluate), HealthStatus.Unhealthy,
            tags: null);

    private sealed class Check(TopologyController controller, Func<TopologyController, HealthCheckResult> evaluate) : IHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
            Task.FromResult(evaluate(controller));
    }
}
