using System.Text;
using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Publishing.Environments;

/// <summary>Adds a topology's nodes to the model as ordinary containers so that a compute environment can publish them.</summary>
internal static class EnvironmentNodes
{
    /// <summary>
    /// The environment variable that holds the node script. The script is Base64-encoded because compute environments differ in how they
    /// handle <c>$</c> and braces.
    /// </summary>
    private const string ScriptVariable = "NODE_SCRIPT";

    private const string ScriptPath = "/tmp/node.sh";

    /// <summary>The shell command that starts a node. The command avoids <c>$</c>, which a compute environment might expand.</summary>
    private const string StartCommand = $"printenv {ScriptVariable} | base64 -d >{ScriptPath} && exec /bin/sh {ScriptPath}";

    /// <summary>Adds the topology's nodes to the model and returns them, keyed by name.</summary>
    public static IReadOnlyDictionary<string, ContainerResource> Add(
        IDistributedApplicationBuilder builder, RedisTopologyResource topology, IComputeEnvironmentResource environment)
    {
        var deployment = TopologyDeployment.Create(topology, NodeListSource.Variables);
        var nodes = deployment.Groups.SelectMany((group, index) => group.Nodes.Select(name => AddNode(
            builder, new RedisNodeContainerResource(name, "/bin/sh", topology, isSentinel: index > 0), group))).ToArray();
        var servers = GetHosts(nodes.Where(node => !node.Resource.IsSentinel));
        var sentinels = GetHosts(nodes.Where(node => node.Resource.IsSentinel));
        foreach (var node in nodes)
        {
            node.WithComputeEnvironment(builder.CreateResourceBuilder(environment))
                .WithEnvironment(NodeGroup.NameVariable, GetHosts([node]))
                .WithEnvironment(NodeGroup.PeersVariable, node.Resource.IsSentinel ? sentinels : servers)
                .WithEnvironment(NodeGroup.ServersVariable, servers);
            if (topology.Shape.Sentinels > 0)
            {
                node.WithEnvironment(NodeGroup.SentinelsVariable, sentinels);
            }

            foreach (var (variable, secret) in deployment.Secrets)
            {
                node.WithEnvironment(variable, builder.CreateResourceBuilder(secret));
            }
        }

        ComposeEnvironment.Configure(environment, nodes.Select(node => node.Resource));
        return nodes.ToDictionary(node => node.Resource.Name, ContainerResource (node) => node.Resource, StringComparer.Ordinal);
    }

    /// <summary>
    /// Replaces each wait on the topology with waits on its nodes, if it has any. A compute environment can wait only for resources that it
    /// publishes.
    /// </summary>
    public static void RedirectWaits(
        IDistributedApplicationBuilder builder, RedisTopologyResource topology, IReadOnlyList<ContainerResource> nodes)
    {
        foreach (var app in builder.Resources)
        {
            // Match by name, because an app can also wait for one of the topology's ACL users or for its AddRedis resource.
            foreach (var wait in app.Annotations.OfType<WaitAnnotation>().Where(wait => wait.Resource.Name == topology.Name).ToArray())
            {
                app.Annotations.Remove(wait);
                foreach (var node in nodes)
                {
                    app.Annotations.Add(new WaitAnnotation(node, wait.WaitType, wait.ExitCode));
                }
            }
        }
    }

    private static IResourceBuilder<RedisNodeContainerResource> AddNode(
        IDistributedApplicationBuilder builder, RedisNodeContainerResource resource, NodeGroup group)
    {
        var topology = resource.Topology;
        var node = builder.AddResource(resource)
            .WithImage($"{topology.Settings.PublishedImage}")
            .WithParentRelationship(topology)
            .WithArgs("-c", StartCommand)
            .WithEnvironment(ScriptVariable, Convert.ToBase64String(Encoding.UTF8.GetBytes(group.Script)))
            .WithVolume($"{resource.Name}-data", NodeConfiguration.ContainerDataDirectory)
            .WithEndpoint(port: group.Ports.Port, targetPort: group.Ports.Port, topology.Scheme, RedisTopologyResource.EndpointName);
        return group.Ports.BusPort is { } bus ? node.WithEndpoint(port: bus, targetPort: bus, "tcp", topology.BusEndpointName) : node;
    }

    /// <summary>
    /// Returns an expression for the nodes' space-separated host names. The compute environment resolves the names, because each
    /// environment has its own naming scheme.
    /// </summary>
    private static ReferenceExpression GetHosts(IEnumerable<IResourceBuilder<RedisNodeContainerResource>> nodes)
    {
        var hosts = new ReferenceExpressionBuilder();
        foreach (var (index, node) in nodes.Index())
        {
            hosts.AppendLiteral(index == 0 ? string.Empty : " ");
            hosts.AppendFormatted(node.GetEndpoint(RedisTopologyResource.EndpointName).Property(EndpointProperty.Host));
        }

        return hosts.Build();
    }
}
