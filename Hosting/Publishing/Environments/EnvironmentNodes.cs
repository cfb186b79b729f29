using System.Text;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.Agent;
using RedisTopologies.Hosting.Publishing.Agent;
using RedisTopologies.Hosting.Publishing.Workloads;

namespace RedisTopologies.Hosting.Publishing.Environments;

/// <summary>Adds a topology's nodes to the model as ordinary containers so that a compute environment can publish them.</summary>
internal static class EnvironmentNodes
{
    /// <summary>
    /// The environment variable that holds a container's script. The script is Base64-encoded because compute environments differ in how
    /// they handle <c>$</c> and braces. The parts of the agent follow in numbered variables, and don't contain those characters.
    /// </summary>
    private const string ScriptVariable = "NODE_SCRIPT";

    private const string ScriptPath = "/tmp/node.sh";

    /// <summary>The maximum length of a part of the agent. Linux limits each variable, including its name, to 128 KiB.</summary>
    private const int MaxPartLength = 120_000;

    /// <summary>The shell command that writes the script. Commands avoid <c>$</c>, which a compute environment might expand.</summary>
    private const string WriteScript = $"printenv {ScriptVariable} | base64 -d >{ScriptPath}";

    /// <summary>Adds the topology's nodes and their runtime container to the model. Returns the nodes, keyed by name.</summary>
    public static IReadOnlyDictionary<string, ContainerResource> Add(
        IDistributedApplicationBuilder builder, RedisTopologyResource topology, IComputeEnvironmentResource environment, PublicationLog log)
    {
        var deployment = TopologyDeployment.Create(topology);
        var runtime = AddRuntime(builder, topology, log).WithComputeEnvironment(builder.CreateResourceBuilder(environment));
        var nodes = deployment.Groups.SelectMany((group, index) => group.Nodes.Select(name => AddNode(
            builder, new RedisNodeContainerResource(name, "/bin/sh", topology, isSentinel: index > 0), group))).ToArray();
        var servers = GetHosts(nodes.Where(node => !node.Resource.IsSentinel));
        var sentinels = GetHosts(nodes.Where(node => node.Resource.IsSentinel));
        foreach (var node in nodes)
        {
            node.WithComputeEnvironment(builder.CreateResourceBuilder(environment))
                .WithVolume(runtime.Resource.Name, NodeRuntime.Directory, isReadOnly: true)
                .WithAnnotation(new WaitAnnotation(runtime.Resource, WaitType.WaitUntilStarted))
                .WithEnvironment(NodeGroup.NameVariable, node.Resource.Name)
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

        ComposeEnvironment.Configure(environment, [runtime.Resource, .. nodes.Select(node => node.Resource)]);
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

    /// <summary>Adds the container that copies the runtime to a volume of the same name.</summary>
    private static IResourceBuilder<ContainerResource> AddRuntime(
        IDistributedApplicationBuilder builder, RedisTopologyResource topology, PublicationLog log)
    {
        var name = $"{topology.Name.ToLowerInvariant()}-node-runtime";
        return builder.AddResource(new ContainerResource(name, "/bin/sh"))
            .WithImage(RuntimeImage.Choose(WorkloadReader.Read(topology, builder.Configuration).RuntimeImage, topology, log))
            .WithParentRelationship(topology)
            .WithArgs("-c", $"{WriteScript} && exec /bin/sh {ScriptPath} {NodeRuntime.Stay}")
            .WithEnvironment(ScriptVariable, Encode(NodeRuntime.Script))
            .WithVolume(name, NodeRuntime.Directory);
    }

    private static IResourceBuilder<RedisNodeContainerResource> AddNode(
        IDistributedApplicationBuilder builder, RedisNodeContainerResource resource, NodeGroup group)
    {
        var topology = resource.Topology;
        var settings = NodePlatform.Compose.Apply(group.Settings) with { Launcher = $"sh {ScriptPath}" };
        var parts = NodeLauncher.WriteAgent(NodeLauncher.CountParts(MaxPartLength))
            .Select((text, index) => (Variable: $"{ScriptVariable}_{index + 1}", Text: text.TrimEnd())).ToArray();
        var variables = string.Join(' ', parts.Select(part => part.Variable));
        var node = builder.AddResource(resource)
            .WithImage($"{topology.Settings.PublishedImage}")
            .WithParentRelationship(topology)
            .WithArgs("-c", $"{WriteScript} && printenv {variables} >>{ScriptPath} && unset {variables} && exec /bin/sh {ScriptPath}")
            .WithEnvironment(ScriptVariable, Encode(NodeLauncher.WriteHead(settings)))
            .WithVolume($"{resource.Name}-data", NodeConfiguration.ContainerDataDirectory)
            .WithEndpoint(port: group.Ports.Port, targetPort: group.Ports.Port, topology.Scheme, RedisTopologyResource.EndpointName);
        foreach (var (variable, text) in parts)
        {
            node.WithEnvironment(variable, text);
        }

        foreach (var port in group.PeerPorts)
        {
            node.WithEndpoint(port, port, "tcp", port == group.Ports.BusPort ? topology.BusEndpointName : $"peers-{port}");
        }

        return node;
    }

    private static string Encode(string script) => Convert.ToBase64String(Encoding.UTF8.GetBytes(script));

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
