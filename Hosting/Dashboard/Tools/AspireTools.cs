using Aspire.Hosting.Eventing;
using Aspire.Hosting.Redis;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Dashboard.Tools;

/// <summary>Adds topologies to the RedisInsight and Redis Commander containers of Aspire's Redis integration.</summary>
/// <remarks>
/// These tools discover only the <see cref="RedisResource"/> instances in the model, and a resource is removed from the model when it is
/// converted to a topology.
/// </remarks>
internal static class AspireTools
{
    private const string CommanderHosts = "REDIS_HOSTS";

    public static void Connect(
        DistributedApplicationModel model, IDistributedApplicationEventing eventing, IReadOnlyList<TopologyPlan> topologies)
    {
        if (topologies.Count == 0)
        {
            return;
        }

        var plainServers = model.Resources.OfType<RedisResource>().Count();
        foreach (var insight in model.Resources.OfType<RedisInsightResource>())
        {
            Link(insight, "Manage (RedisInsight)", topologies);
            insight.Annotations.Add(new EnvironmentCallbackAnnotation(
                (Dictionary<string, object> variables) => ToolConnections.ConfigureRedisInsight(variables, topologies, plainServers + 1)));
        }

        foreach (var commander in model.Resources.OfType<RedisCommanderResource>())
        {
            Link(commander, "Manage (Commander)", topologies);
            commander.Annotations.Add(CommanderCallback(topologies));

            // Aspire overwrites REDIS_HOSTS just before the container starts, so add the callback again at that point.
            eventing.Subscribe<BeforeResourceStartedEvent>(commander, (_, _) =>
            {
                commander.Annotations.Add(CommanderCallback(topologies));
                return Task.CompletedTask;
            });
        }
    }

    private static EnvironmentCallbackAnnotation CommanderCallback(IReadOnlyList<TopologyPlan> topologies) =>
        new((Dictionary<string, object> variables) =>
        {
            var others = variables.GetValueOrDefault(CommanderHosts) as string;
            ToolConnections.ConfigureRedisCommander(variables, topologies);
            if (others is not null)
            {
                variables[CommanderHosts] = ReferenceExpression.Create($"{others},{(ReferenceExpression)variables[CommanderHosts]}");
            }
        });

    /// <summary>
    /// Adds a link to the tool on each topology. Aspire hides the tool's resource in the dashboard and links to it from each server
    /// instead.
    /// </summary>
    private static void Link(IResourceWithEndpoints tool, string text, IEnumerable<TopologyPlan> topologies)
    {
        foreach (var topology in topologies)
        {
            topology.Resource.Annotations.Add(
                new ResourceUrlAnnotation { Url = "/", DisplayText = text, Endpoint = tool.GetEndpoint("http") });
        }
    }
}
