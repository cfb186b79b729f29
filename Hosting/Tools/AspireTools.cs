using Aspire.Hosting.Eventing;
using Aspire.Hosting.Redis;

namespace RedisTopologies.Hosting.Tools;

/// <summary>
/// Adds topologies to the RedisInsight and Redis Commander containers of Aspire's Redis integration. These tools only discover the
/// <see cref="RedisResource"/> instances in the model, and an upgraded resource is no longer in it.
/// </summary>
internal static class AspireTools
{
    private const string CommanderHosts = "REDIS_HOSTS";

    public static void Connect(
        DistributedApplicationModel model, IDistributedApplicationEventing eventing, IReadOnlyList<RedisTopologyResource> topologies)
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
                (Dictionary<string, object> variables) => ToolConnections.OfRedisInsight(variables, topologies, plainServers + 1)));
        }

        foreach (var commander in model.Resources.OfType<RedisCommanderResource>())
        {
            Link(commander, "Manage (Commander)", topologies);
            commander.Annotations.Add(CommanderCallback(topologies));

            // Aspire overwrites the variable with its own servers just before the container starts.
            eventing.Subscribe<BeforeResourceStartedEvent>(commander, (_, _) =>
            {
                commander.Annotations.Add(CommanderCallback(topologies));
                return Task.CompletedTask;
            });
        }
    }

    private static EnvironmentCallbackAnnotation CommanderCallback(IReadOnlyList<RedisTopologyResource> topologies) =>
        new((Dictionary<string, object> variables) =>
        {
            var others = variables.GetValueOrDefault(CommanderHosts) as string;
            ToolConnections.OfRedisCommander(variables, topologies);
            if (others is not null)
            {
                variables[CommanderHosts] = ReferenceExpression.Create($"{others},{(ReferenceExpression)variables[CommanderHosts]}");
            }
        });

    /// <summary>Aspire hides the tool's own row and links to the tool from each server.</summary>
    private static void Link(IResourceWithEndpoints tool, string text, IEnumerable<RedisTopologyResource> topologies)
    {
        foreach (var topology in topologies)
        {
            topology.Annotations.Add(new ResourceUrlAnnotation { Url = "/", DisplayText = text, Endpoint = tool.GetEndpoint("http") });
        }
    }
}
