using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Commands;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Files;
using RedisTopologies.Hosting.Forwarding;
using RedisTopologies.Hosting.Handles;
using RedisTopologies.Hosting.Lifecycle;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Resizing;
using RedisTopologies.Hosting.Runtime;

namespace RedisTopologies.Hosting.Model;

/// <summary>Creates the nodes of a topology and adds them to the application model.</summary>
/// <remarks>
/// Nodes are linked to their topology by a parent relationship instead of <see cref="IResourceWithParent"/>. With that interface, a node
/// would inherit the topology's health checks, which depend on the nodes, and neither would ever start.
/// </remarks>
internal sealed class TopologyNodes(IDistributedApplicationBuilder builder, RedisTopologyResource topology)
{
    /// <summary>
    /// The environment variable that holds a hash of a persistent node's configuration. Aspire restarts the node when the value changes.
    /// </summary>
    private const string FingerprintVariable = "REDIS_TOPOLOGIES_CONFIGURATION";

    private readonly List<Action<IResourceBuilder<IRedisNodeResource>>> _customizations = [];
    private RuntimePlan? _runtime;

    public IDistributedApplicationBuilder Builder => builder;

    /// <summary>Gets the nodes, or null if they haven't been created yet.</summary>
    public CreatedNodes? Created { get; private set; }

    /// <summary>
    /// Gets the plan for running the nodes on this machine with the current settings. The first access may probe for installed software.
    /// </summary>
    public RuntimePlan Runtime
    {
        get
        {
            if (Created is null)
            {
                topology.Handle?.ApplyChanges();
                if (NodeLifetime.IsPersistent(topology) && !topology.Settings.PersistsData)
                {
                    topology.Settings.UseDefaultStorage(builder.AppHostDirectory, topology.Name);
                }
            }

            return _runtime ??= RuntimePlan.Create(topology);
        }
    }

    /// <summary>Creates the nodes if they don't already exist, and returns them.</summary>
    public CreatedNodes Create()
    {
        if (Created is null)
        {
            var plan = TopologyPlan.Create(topology, Runtime);
            var names = topology.Shape.NodeNames(topology.Name);
            Created = new CreatedNodes(plan, [.. names.Select((name, index) => Add(plan, name, index))]);
        }

        return Created;
    }

    /// <summary>Registers a callback that <see cref="Complete"/> invokes for each node.</summary>
    public void Configure(Action<IResourceBuilder<IRedisNodeResource>> customize) => _customizations.Add(customize);

    /// <summary>
    /// Creates the nodes and applies the configuration that they inherit from the topology. Called once, before the application starts.
    /// </summary>
    public void Complete()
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
        foreach (var node in Create().All)
        {
            inherited.ForEach(node.Annotations.Add);
            _customizations.ForEach(customize => customize(builder.CreateResourceBuilder(node)));
            DefaultRegistry.Apply(node);
            if (node is RedisNodeContainerResource container && Created!.Plan.HasForwarder)
            {
                AddForwarder(builder.CreateResourceBuilder(container), Created.Plan);
            }
        }

        var resource = builder.CreateResourceBuilder(topology);
        TopologyCommands.AddForSpares(resource);
        LifecycleCommands.AddStandardCommands(resource);
        FaultCommands.AddToTopology(resource);
        ResizeCommands.AddToTopology(resource);
    }

    /// <summary>Discards the cached runtime plan, unless nodes have already been created from it.</summary>
    public void ResetPlan() => _runtime = Created is null ? null : _runtime;

    /// <summary>Discards the runtime plan and removes any existing nodes from the model. Called when a setting changes.</summary>
    public void Reset()
    {
        foreach (var node in Created?.All ?? [])
        {
            builder.Resources.Remove(node);
        }

        (Created, _runtime) = (null, null);
    }

    private IRedisNodeResource Add(TopologyPlan plan, string name, int index)
    {
        var isSentinel = index >= topology.Shape.DataNodes;
        return plan.Decision.IsContainer
            ? AddContainer(plan, new RedisNodeContainerResource(name, plan.ContainerCommand, topology, isSentinel))
            : AddProcess(plan, new RedisNodeProcessResource(
                name, GetCommandLine(plan)[0], plan.Directory.GetNodePath(name), topology, isSentinel));
    }

    private string[] GetCommandLine(TopologyPlan plan) => Machine.GetCommandLine(plan.Decision.GetExecutable(topology.Settings));

    private RedisNodeProcessResource AddProcess(TopologyPlan plan, RedisNodeProcessResource node)
    {
        var resource = builder.AddResource(node);
        ConfigureNode(resource, plan, plan.AnnounceAddress.ToString());
        resource.WithArgs([.. GetCommandLine(plan)[1..], plan.Directory.GetConfigurationPath(node.Name)]);
        // Skip telemetry for persistent nodes. The dashboard's address changes between runs, which would restart them.
        if (!plan.IsPersistent && (topology.Settings.RaftNode == true || plan.Decision.FallbackExecutable is not null))
        {
            resource.WithOtlpExporter();
        }

        resource.WithArgs([.. topology.GetArguments(node)]);
        resource.OnBeforeResourceStarted((started, e, cancellationToken) =>
            GetController(e.Services).PrepareProcessAsync(started, cancellationToken));
        return node;
    }

    private RedisNodeContainerResource AddContainer(TopologyPlan plan, RedisNodeContainerResource node)
    {
        // A node without an image is never started, but the application model still requires an image name.
        var image = topology.Settings.PublishedImage;
        var resource = builder.AddResource(node).WithImage($"{image}");
        ConfigureNode(resource, plan, $"{AnnounceAddresses.GetPublishAddress(plan.DirectAddress)}");
        resource.WithArgs($"{NodeConfiguration.ContainerConfigurationDirectory}/{TopologyDirectory.ConfigurationFile}");
        resource.WithArgs([.. topology.GetArguments(node)]);
        resource.WithContainerFiles(NodeConfiguration.ContainerConfigurationDirectory, async (context, cancellationToken) =>
        {
            var text = await GetController(context.Services).PrepareContainerAsync(node, cancellationToken).ConfigureAwait(false);
            return topology.TlsFiles.Prepend(new(TopologyDirectory.ConfigurationFile, text))
                .Select(file => new ContainerFile { Name = file.Key, Contents = file.Value, Mode = PrivateFiles.FileMode });
        }, defaultOwner: topology.Settings.ContainerUser, defaultGroup: topology.Settings.ContainerUser);
        // Disable the image's health check, which starts a process every few seconds and probes the default port instead of the node's.
        resource.WithContainerRuntimeArgs("--no-healthcheck");
        if (topology.Settings is { PersistsData: true, UseDataVolumes: false })
        {
            resource.WithBindMount(plan.Directory.GetNodePath(node.Name), NodeConfiguration.ContainerDataDirectory);
        }
        else
        {
            // Aspire recreates a container when it restarts, so even temporary data needs a volume to survive a node restart.
            resource.WithVolume(plan.GetVolumeName(resource, topology.Settings.VolumeName), NodeConfiguration.ContainerDataDirectory);
        }

        return node;
    }

    /// <summary>Starts a container node through the forwarder, which listens on the announced addresses inside the container.</summary>
    /// <remarks>This runs after the AppHost's code, so that it wraps an entrypoint that the AppHost has set.</remarks>
    private static void AddForwarder(IResourceBuilder<RedisNodeContainerResource> node, TopologyPlan plan)
    {
        var tunnel = plan.Faults.Tunnels.GetValueOrDefault(node.Resource.Name);
        var command = node.Resource.Entrypoint ?? plan.ContainerCommand;
        node.WithEntrypoint(Forwarder.Executable)
            .WithContainerNetworkAlias(plan.GetNodeHost(node.Resource.Name))
            .WithArgs(context =>
            {
                context.Args.Insert(0, Forwarder.Configuration);
                context.Args.Insert(1, command);
            })
            .WithContainerFiles(Forwarder.Directory, (_, _) => Task.FromResult(Forwarder.GetFiles(ForwarderRoutes.ForNode(node.Resource))))
            .WithContainerRuntimeArgs([.. tunnel?.PublishArguments ?? [], .. plan.IsOnLoopback ? [] : Forwarder.AddAddressArguments]);
    }

    /// <summary>Adds the annotations that are common to process nodes and container nodes.</summary>
    private void ConfigureNode<T>(IResourceBuilder<T> node, TopologyPlan plan, string host)
        where T : class, IRedisNodeResource, IResourceWithEnvironment
    {
        // The orchestrator binds a container's ports on the host, so they can't be the ports of the fault relay.
        var ports = plan.Decision.IsContainer ? plan.GetDirectPorts(node.Resource.Name) : plan.GetPorts(node.Resource.Name);
        node.WithParentRelationship(topology)
            .WithIconName(node.Resource.IsSentinel ? "Eye" : "Database")
            .WithHealthCheck(TopologyHealthChecks.NodeKey(node.Resource.Name))
            .OnBeforeResourceStarted((_, e, cancellationToken) => GetController(e.Services).StartGate.PassAsync(cancellationToken));
        if (plan.IsPersistent)
        {
            node.WithEnvironment(async context => context.EnvironmentVariables[FingerprintVariable] =
                await GetController(context.ExecutionContext.Services).FingerprintAsync(node.Resource, context.CancellationToken)
                    .ConfigureAwait(false));
        }

        WithPort(node, RedisTopologyResource.EndpointName, topology.Scheme, ports.Port, host);
        if (plan.Tls is { HasPlaintextPorts: true })
        {
            WithPort(node, RedisTopologyResource.TlsEndpointName, "rediss", ports.TlsPort, host);
        }

        if (topology.Shape.HasBus && !node.Resource.IsSentinel)
        {
            WithPort(node, topology.BusEndpointName, "tcp", ports.BusPort, host);
            node.WithUrlForEndpoint(topology.BusEndpointName, url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly);
        }

        if (plan.Decision.Error is not null || !plan.Membership.Includes(node.Resource.Name))
        {
            node.WithExplicitStart();
        }

        NodeCommands.Add(node);
        FaultCommands.AddToNode(node);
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

    private TopologyController GetController(IServiceProvider services) =>
        services.GetRequiredKeyedService<TopologyController>(topology.Name);
}

/// <summary>Holds the nodes of a topology that have been added to the application model.</summary>
/// <param name="Plan">The plan that the nodes were created from.</param>
/// <param name="All">The data nodes followed by the sentinels, each in name order.</param>
internal sealed record CreatedNodes(TopologyPlan Plan, IReadOnlyList<IRedisNodeResource> All)
{
    public IReadOnlyList<IRedisNodeResource> DataNodes { get; } = [.. All.Where(node => !node.IsSentinel)];

    public IReadOnlyList<IRedisNodeResource> Sentinels { get; } = [.. All.Where(node => node.IsSentinel)];
}
