using System.Net;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Network.Containers;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Agent;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;
using RedisTopologies.Hosting.Topologies.Registration.Handles;

namespace RedisTopologies.Hosting.Topologies.Registration;

/// <inheritdoc cref="ITopologyNodes"/>
internal sealed class TopologyNodes(IDistributedApplicationBuilder builder, RedisTopologyResource topology) : ITopologyNodes
{
    /// <summary>The variable with which an agent prefixes the errors that occur before it has read its settings.</summary>
    private const string NodeVariable = "NODE";

    private readonly List<Action<IResourceBuilder<IRedisNodeResource>>> _customizations = [];
    private readonly Dictionary<string, NodePorts> _freePorts = new(StringComparer.Ordinal);
    private RuntimePlan? _runtime;

    public TopologyPlan? Plan { get; private set; }

    public Func<IRedisNodeResource, CancellationToken, Task> Starting { get; set; } = (_, _) => Task.CompletedTask;

    public RuntimePlan PlanRuntime()
    {
        if (Plan is null && NodeLifetime.IsPersistent(topology) && !topology.Settings.PersistsData)
        {
            topology.Settings.UseDefaultStorage(builder.AppHostDirectory, topology.Name);
        }

        return _runtime ??= RuntimePlan.Create(topology);
    }

    public TopologyPlan Create()
    {
        if (Plan is null)
        {
            LeavePortToOriginalContainer();
            var plan = new TopologyPlan(topology, PlanRuntime(), _freePorts, GenerateVolumeName);
            foreach (var node in plan.Nodes.Concat(plan.DrillServers))
            {
                Add(plan, node);
            }

            Plan = plan;
        }

        return Plan;
    }

    public void Configure(Action<IResourceBuilder<IRedisNodeResource>> customize) => _customizations.Add(customize);

    public TopologyPlan Complete()
    {
        // Aspire's own extension methods can change the lifetime without resetting the plan, so check for that here.
        if (_runtime is not null && _runtime.IsPersistent != NodeLifetime.IsPersistent(topology))
        {
            Reset();
        }

        if (topology.Settings is { RaftNode: true, Modules.Count: > 0 })
        {
            throw new DistributedApplicationException(
                $"{topology.Name}: WithModule requires Redis or Valkey, but the nodes run RaftNode. Remove the call, or use Sentinel.");
        }

        var inherited = topology.Annotations
            .Where(annotation => annotation is ExplicitStartupAnnotation or HiddenAnnotation { Behavior: HiddenBehavior.Always }
                || AnnotationRules.GetName(annotation) == "ExcludeFromMcp" || annotation == NodeLifetime.GetAnnotation(topology))
            .ToList();
        var plan = Create();
        foreach (var node in plan.Nodes)
        {
            inherited.ForEach(node.Annotations.Add);
            _customizations.ForEach(customize => customize(builder.CreateResourceBuilder(node)));
            DefaultRegistry.Apply(node);
            if (node is RedisNodeContainerResource container)
            {
                AddWrappers(builder.CreateResourceBuilder(container), plan);
            }
        }

        foreach (var server in plan.DrillServers)
        {
            CompleteDrillServer(builder.CreateResourceBuilder(server));
        }

        return plan;
    }

    public void ResetPlan() => _runtime = Plan is null ? null : _runtime;

    public void Reset()
    {
        foreach (var node in Plan?.Nodes.Concat(Plan.DrillServers) ?? [])
        {
            builder.Resources.Remove(node);
        }

        (Plan, _runtime) = (null, null);
    }

    /// <summary>
    /// Gives up the fixed port of an <c>AddRedis</c> resource if its persistent container needs it, unless the server already has it.
    /// </summary>
    private void LeavePortToOriginalContainer()
    {
        if (topology.Settings.FirstPort is { } port && port == topology.Handle?.Copied.Port
            && OriginalContainer.Find(topology) is { } original && original.Publishes(port)
            && PlanRuntime().SavedState?.Ports.Values.Any(saved => saved.Port == port) != true)
        {
            topology.Settings.FirstPort = null;
        }
    }

    /// <summary>Gives a drill server the configuration of a node, such as the mounts for its modules, but no additional ports.</summary>
    private void CompleteDrillServer(IResourceBuilder<IRedisNodeResource> server)
    {
        var annotations = server.Resource.Annotations;
        var endpoints = annotations.OfType<EndpointAnnotation>().ToArray();
        _customizations.ForEach(customize => customize(server));
        annotations.OfType<EndpointAnnotation>().Except(endpoints).ToList().ForEach(added => annotations.Remove(added));
        DefaultRegistry.Apply(server.Resource);
    }

    private void Add(TopologyPlan plan, IRedisNodeResource node)
    {
        if (node is RedisNodeContainerResource container)
        {
            AddContainer(plan, container);
        }
        else
        {
            AddProcess(plan, (RedisNodeProcessResource)node);
        }
    }

    private void AddProcess(TopologyPlan plan, RedisNodeProcessResource node)
    {
        var resource = builder.AddResource(node);
        ConfigureNode(resource, plan, plan.AnnounceAddress.ToString());
        var directory = plan.GetDirectory(node.Name);
        if (topology.HasLocalAgents)
        {
            // The runtime's diagnostics would leave files in the temporary directory after a kill.
            resource.WithArgs(context => LocalAgent.GetArguments(directory.GetNodePath(node.Name)).ToList().ForEach(context.Args.Add))
                .WithArgs(plan.CommandLine[0])
                .WithEnvironment(NodeVariable, node.Name)
                .WithEnvironment("DOTNET_EnableDiagnostics", "0");
        }

        resource.WithArgs([.. plan.CommandLine[1..], directory.GetConfigurationPath(node.Name)]);

        // Skip telemetry for persistent nodes. The dashboard's address changes between runs, which would restart them.
        if (!plan.IsPersistent && (topology.Settings.RaftNode == true || plan.Decision.FallbackExecutable is not null))
        {
            resource.WithOtlpExporter();
        }

        resource.WithArgs([.. topology.GetArguments(node)]);
    }

    private void AddContainer(TopologyPlan plan, RedisNodeContainerResource node)
    {
        // A node without an image is never started, but the application model still requires an image name.
        var image = topology.Settings.PublishedImage;
        var resource = builder.AddResource(node).WithImage($"{image}");
        ConfigureNode(resource, plan, $"{AnnounceAddresses.GetPublishAddress(plan.DirectAddress)}");
        resource.WithArgs($"{NodeConfiguration.ContainerConfigurationDirectory}/{TopologyDirectory.ConfigurationFile}");
        resource.WithArgs([.. topology.GetArguments(node)]);

        // Disable the image's health check, which starts a process every few seconds and probes the default port instead of the node's.
        resource.WithContainerRuntimeArgs("--no-healthcheck");
        if (plan.Faults.DrillServers.Contains(node.Name))
        {
            resource.WithContainerNetworkAlias(plan.GetNodeHost(node.Name))
                .WithContainerRuntimeArgs("--tmpfs", $"{NodeConfiguration.ContainerDataDirectory}:mode=1777");
        }
        else if (topology.Settings is { PersistsData: true, UseDataVolumes: false })
        {
            resource.WithBindMount(plan.Directory.GetNodePath(node.Name), NodeConfiguration.ContainerDataDirectory);
        }
        else
        {
            // Aspire recreates a container when it restarts, so even temporary data needs a volume to survive a node restart.
            resource.WithVolume(plan.GetVolumeName(node.Name), NodeConfiguration.ContainerDataDirectory);
        }
    }

    private string GenerateVolumeName(string node) =>
        VolumeNameGenerator.Generate(builder.CreateResourceBuilder(new ContainerResource(node)), "data");

    /// <summary>Starts a container node's server through its agent and the forwarder, if it has them.</summary>
    /// <remarks>This runs after the AppHost's code, so that it wraps an entrypoint that the AppHost has set.</remarks>
    private static void AddWrappers(IResourceBuilder<RedisNodeContainerResource> node, TopologyPlan plan)
    {
        var name = node.Resource.Name;
        if (plan.GetDirectPorts(name).AgentPort is { } port)
        {
            var published = new IPEndPoint(AnnounceAddresses.GetPublishAddress(plan.DirectAddress), port);
            Wrap(LocalAgent.ContainerCommand)
                .WithEnvironment(NodeVariable, name)
                .WithVolume(LocalAgent.RuntimeVolume, NodeRuntime.Directory, isReadOnly: true)
                .WithContainerRuntimeArgs("--publish", $"{published}:{port}");
        }

        // The forwarder listens on the announced addresses inside the container.
        if (plan.HasForwarder)
        {
            var tunnel = plan.Faults.Tunnels.GetValueOrDefault(name);
            Wrap(Forwarder.Executable, Forwarder.Configuration)
                .WithContainerNetworkAlias(plan.GetNodeHost(name))
                .WithContainerFiles(
                    Forwarder.Directory, (_, _) => Task.FromResult(Forwarder.GetFiles(ForwarderRoutes.ForNode(plan, node.Resource))))
                .WithContainerRuntimeArgs([.. tunnel?.PublishArguments ?? [], .. plan.IsOnLoopback ? [] : Forwarder.AddAddressArguments]);
        }

        IResourceBuilder<RedisNodeContainerResource> Wrap(params string[] wrapper)
        {
            string[] arguments = [.. wrapper[1..], node.Resource.Entrypoint ?? plan.Resource.Settings.CommandInContainer];
            return node.WithEntrypoint(wrapper[0])
                .WithArgs(context => arguments.Index().ToList().ForEach(argument => context.Args.Insert(argument.Index, argument.Item)));
        }
    }

    /// <summary>Adds the annotations that are common to process nodes and container nodes.</summary>
    private void ConfigureNode<T>(IResourceBuilder<T> node, TopologyPlan plan, string host)
        where T : IRedisNodeResource
    {
        // The orchestrator binds a container's ports on the host, so they can't be the ports of the fault relay.
        var ports = plan.Decision.IsContainer ? plan.GetDirectPorts(node.Resource.Name) : plan.GetPorts(node.Resource.Name);

        // With IResourceWithParent, a node would inherit the topology's health checks, which depend on the nodes, and neither would start.
        node.WithParentRelationship(topology)
            .WithIconName(node.Resource.IsSentinel ? "Eye" : "Database")
            .OnBeforeResourceStarted((starting, _, cancellationToken) => Starting(starting, cancellationToken));
        _ = plan.Faults.DrillServers.Contains(node.Resource.Name)
            ? node.WithHidden()
            : node.WithHealthCheck(TopologyHealthChecks.NodeKey(node.Resource.Name));
        WithPort(node, RedisTopologyResource.EndpointName, topology.Scheme, ports.Port, host);
        if (plan.Tls is { HasPlaintextPorts: true })
        {
            WithPort(node, RedisTopologyResource.TlsEndpointName, "rediss", ports.TlsPort, host);
        }

        if (plan.Shape.HasBus && !node.Resource.IsSentinel)
        {
            WithPort(node, topology.BusEndpointName, "tcp", ports.BusPort, host);
            node.WithUrlForEndpoint(topology.BusEndpointName, url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly);
        }

        if (plan.Decision.Error is not null || !plan.Membership.Includes(node.Resource.Name))
        {
            node.WithExplicitStart();
        }
    }

    /// <summary>
    /// Adds an unproxied endpoint whose host port and target port are equal, because nodes announce their own ports to each other.
    /// </summary>
    private static void WithPort<T>(IResourceBuilder<T> node, string name, string scheme, int? port, string host)
        where T : IResourceWithEndpoints
    {
        node.WithEndpoint(port: port, targetPort: port, scheme: scheme, name: name, isProxied: false);
        node.WithEndpoint(name, endpoint => (endpoint.TargetHost, endpoint.TlsEnabled) = (host, scheme == "rediss"));
    }
}
