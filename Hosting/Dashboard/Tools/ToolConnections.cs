using System.Globalization;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Dashboard.Tools;

/// <summary>Holds the function that adds the servers of topologies to a tool's environment variables.</summary>
internal sealed record ToolConnectionAnnotation(Action<IDictionary<string, object>, IEnumerable<TopologyPlan>> Configure)
    : IResourceAnnotation;

/// <summary>Generates the environment variables that configure data browsing tools to connect to the nodes of topologies.</summary>
internal static class ToolConnections
{
    /// <summary>Connects each tool to its topologies. The AppHost's own variables for the tool take precedence.</summary>
    public static void Connect(DistributedApplicationModel model, IReadOnlyList<TopologyPlan> plans)
    {
        foreach (var tool in model.Resources.OfType<RedisTopologyToolResource>())
        {
            var topologies = tool.Topologies.SelectMany(topology => plans.Where(plan => plan.Resource == topology));
            var connection = tool.Annotations.OfType<ToolConnectionAnnotation>().FirstOrDefault();
            tool.Annotations.Insert(0, new EnvironmentCallbackAnnotation(
                (Dictionary<string, object> variables) => connection?.Configure(variables, topologies)));
        }
    }

    /// <summary>Adds the numbered environment variables that RedisInsight reads for each server, starting at 1.</summary>
    public static void ConfigureRedisInsight(IDictionary<string, object> variables, IEnumerable<TopologyPlan> topologies) =>
        ConfigureRedisInsight(variables, topologies, firstNumber: 1);

    /// <summary>
    /// Adds the RedisInsight environment variables for each server, numbered from <paramref name="firstNumber"/> so that they follow any
    /// existing servers.
    /// </summary>
    public static void ConfigureRedisInsight(
        IDictionary<string, object> variables, IEnumerable<TopologyPlan> topologies, int firstNumber)
    {
        foreach (var (index, (plan, server)) in GetServers(topologies).Index())
        {
            var number = (index + firstNumber).ToString(CultureInfo.InvariantCulture);
            var endpoint = GetEndpoint(plan, server);
            variables[$"RI_REDIS_HOST{number}"] = endpoint.Property(EndpointProperty.Host);
            variables[$"RI_REDIS_PORT{number}"] = endpoint.Property(EndpointProperty.Port);
            variables[$"RI_REDIS_ALIAS{number}"] = server.Name;
            if (endpoint.TlsEnabled)
            {
                variables[$"RI_REDIS_TLS{number}"] = "true";
                variables[$"RI_REDIS_TLS_CA_BASE64{number}"] = plan.Tls!.Client.Authority!;
            }

            if (server.Topology.PasswordParameter is { } password)
            {
                variables[$"RI_REDIS_PASSWORD{number}"] = password;
            }
        }
    }

    /// <summary>
    /// Sets the <c>REDIS_HOSTS</c> variable for Redis Commander, in the format <c>label:host:port:database:password,...</c>.
    /// </summary>
    public static void ConfigureRedisCommander(IDictionary<string, object> variables, IEnumerable<TopologyPlan> topologies)
    {
        var hosts = new ReferenceExpressionBuilder();
        foreach (var (index, (plan, server)) in GetServers(topologies).Index())
        {
            var endpoint = GetEndpoint(plan, server);
            if (endpoint.TlsEnabled)
            {
                throw new DistributedApplicationException(
                    $"{server.Topology.Name} requires TLS, which Redis Commander's server list doesn't support. Use WithRedisInsight.");
            }

            hosts.AppendLiteral($"{(index > 0 ? "," : "")}{server.Name}:");
            hosts.AppendFormatted(endpoint.Property(EndpointProperty.Host));
            hosts.AppendLiteral(":");
            hosts.AppendFormatted(endpoint.Property(EndpointProperty.Port));
            hosts.AppendLiteral(":0");
            if (server.Topology.PasswordParameter is { } password)
            {
                hosts.AppendLiteral(":");
                hosts.AppendFormatted(password);
            }
        }

        variables["REDIS_HOSTS"] = hosts.Build();
    }

    /// <summary>Returns the endpoint of a node's container, or the gateway's endpoint for a process.</summary>
    private static EndpointReference GetEndpoint(TopologyPlan plan, IRedisNodeResource server) =>
        new(server is ContainerResource ? server : plan.GetAnnouncedResource(server), RedisTopologyResource.EndpointName);

    /// <summary>Returns the data nodes of the topologies. Sentinels are excluded because they have no data to browse.</summary>
    private static IEnumerable<(TopologyPlan Plan, IRedisNodeResource Server)> GetServers(IEnumerable<TopologyPlan> topologies) =>
        topologies.SelectMany(plan => plan.Members.Where(node => !node.IsSentinel).Select(node => (plan, node)));
}
