using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Commands;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Files;
using RedisTopologies.Hosting.Handles;
using RedisTopologies.Hosting.Lifecycle;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Runtime;

namespace RedisTopologies.Hosting.Model;

/// <summary>Creates the nodes of a topology and adds them to the application model.</summary>
/// <remarks>
/// Nodes hang under their topology by relationship. <see cref="IResourceWithParent"/> would make a node inherit the health
/// checks of the topology, which is not healthy before its nodes are: neither would ever start.
/// </remarks>
internal sealed class TopologyNodes(IDistributedApplicationBuilder builder, RedisTopologyResource topology)
{
    /// <summary>The variable that makes Aspire restart a persistent node when the node's configuration has changed.</summary>
    private const string FingerprintVariable = "REDIS_TOPOLOGIES_CONFIGURATION";

    private readonly List<Action<IResourceBuilder<IRedisNodeResource>>> _customizations = [];
    private RuntimePlan? _runtime;

    /// <summary>The nodes, or null before they are created.</summary>
    public PlacedNodes? Created { get; private set; }

    /// <summary>The way this machine runs the nodes with the current settings. Reading it can probe the machine.</summary>
    public RuntimePlan Runtime
    {
        get
        {
            if (Created is null)
            {
                topology.Handle?.ApplyChanges();
                if (NodeLifetime.IsPersistent(topology) && !topology.Settings.KeepsData)
                {
                    topology.Settings.UseDefaultStorage(builder.AppHostDirectory, topology.Name);
                }
            }

            return _runtime ??= RuntimePlan.Make(topology);
        }
    }

    /// <summary>Creates the nodes, unless the AppHost has already asked for them.</summary>
    public PlacedNodes Create()
    {
        if (Created is null)
        {
            var plan = TopologyPlan.Make(topology, Runtime);
            var names = topology.Shape.NodeNames(topology.Name);
            Created = new PlacedNodes(plan, [.. names.Select((name, index) => Add(plan, name, index))]);
        }

        return Created;
    }

    /// <summary>Registers a change that <see cref="Complete"/> applies to each node.</summary>
    public void Configure(Action<IResourceBuilder<IRedisNodeResource>> customize) => _customizations.Add(customize);

    /// <summary>Creates the nodes and applies everything that they inherit from the topology. Called once, before the start.</summary>
    public void Complete()
    {
        // Aspire's own methods can change the lifetime without resetting the plan.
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
                || AnnotationRules.NameOf(annotation) == "ExcludeFromMcp" || annotation == NodeLifetime.AnnotationOf(topology))
            .ToList();
        foreach (var node in Create().All)
        {
            inherited.ForEach(node.Annotations.Add);
            _customizations.ForEach(customize => customize(builder.CreateResourceBuilder(node)));
        }

        LifecycleCommands.AddStandardNames(builder.CreateResourceBuilder(topology));
    }

    /// <summary>Discards the plan unless nodes have been created from it.</summary>
    public void ResetPlan() => _runtime = Created is null ? null : _runtime;

    /// <summary>Discards the plan, and any nodes that the AppHost asked for early, because a setting has changed.</summary>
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
                name, CommandLineOf(plan)[0], plan.Directory.OfNode(name), topology, isSentinel));
    }

    private string[] CommandLineOf(TopologyPlan plan) => Machine.CommandLineOf(plan.Decision.ExecutableOf(topology.Settings));

    private RedisNodeProcessResource AddProcess(TopologyPlan plan, RedisNodeProcessResource node)
    {
        var resource = builder.AddResource(node);
        Describe(resource, plan, plan.AnnounceAddress.ToString());
        resource.WithArgs([.. CommandLineOf(plan)[1..], plan.Directory.ConfigurationOf(node.Name)]);
        // The dashboard's address changes between runs, and a changed variable would restart a persistent node.
        if (!plan.IsPersistent && (topology.Settings.RaftNode == true || plan.Decision.Substitute is not null))
        {
            resource.WithOtlpExporter();
        }

        resource.WithArgs([.. topology.ArgumentsOf(node)]);
        resource.OnBeforeResourceStarted((started, e, cancellationToken) =>
            Controller(e.Services).PrepareProcessAsync(started, cancellationToken));
        return node;
    }

    private RedisNodeContainerResource AddContainer(TopologyPlan plan, RedisNodeContainerResource node)
    {
        // A node without an image is never started, but the model needs a name.
        var image = topology.Settings.PublishedImage;
        var resource = builder.AddResource(node).WithImage($"{image}");
        Describe(resource, plan, AnnounceAddresses.PublishedOn(plan.AnnounceAddress));
        resource.WithArgs($"{NodeConfiguration.ContainerConfigurationDirectory}/{TopologyDirectory.ConfigurationFile}");
        resource.WithArgs([.. topology.ArgumentsOf(node)]);
        resource.WithContainerFiles(NodeConfiguration.ContainerConfigurationDirectory, async (context, cancellationToken) =>
        {
            var text = await Controller(context.Services).ContainerConfigurationAsync(node, cancellationToken).ConfigureAwait(false);
            return topology.TlsFiles.Prepend(new(TopologyDirectory.ConfigurationFile, text))
                .Select(file => new ContainerFile { Name = file.Key, Contents = file.Value, Mode = PrivateFiles.FileMode });
        }, defaultOwner: topology.Settings.ContainerUser, defaultGroup: topology.Settings.ContainerUser);
        // An image's own check starts a program every few seconds, which asks at the port that the image has by default.
        resource.WithContainerRuntimeArgs("--no-healthcheck");
        if (topology.Settings is { KeepsData: true, UseDataVolumes: false })
        {
            resource.WithBindMount(plan.Directory.OfNode(node.Name), NodeConfiguration.ContainerDataDirectory);
        }
        else
        {
            // A container that is started again is a new one: without a volume of its own it would come back empty.
            resource.WithVolume(plan.VolumeOf(resource, topology.Settings.VolumeName), NodeConfiguration.ContainerDataDirectory);
        }

        return node;
    }

    /// <summary>Adds the annotations that process nodes and container nodes share.</summary>
    private void Describe<T>(IResourceBuilder<T> node, TopologyPlan plan, string host)
        where T : class, IRedisNodeResource, IResourceWithEnvironment
    {
        var ports = plan.PortsOf(node.Resource.Name);
        node.WithParentRelationship(topology)
            .WithIconName(node.Resource.IsSentinel ? "Eye" : "Database")
            .WithHealthCheck(TopologyHealthChecks.NodeKey(node.Resource.Name))
            .OnBeforeResourceStarted((_, e, cancellationToken) => Controller(e.Services).StartGate.PassAsync(cancellationToken));
        if (plan.IsPersistent)
        {
            node.WithEnvironment(async context => context.EnvironmentVariables[FingerprintVariable] =
                await Controller(context.ExecutionContext.Services).FingerprintAsync(node.Resource, context.CancellationToken)
                    .ConfigureAwait(false));
        }

        WithPort(node, RedisTopologyResource.EndpointName, topology.Scheme, ports.Port, host);
        if (plan.Tls is { KeepsClearPorts: true })
        {
            WithPort(node, RedisTopologyResource.TlsEndpointName, "rediss", ports.TlsPort, host);
        }

        if (topology.Shape.HasBus && !node.Resource.IsSentinel)
        {
            WithPort(node, topology.BusEndpointName, "tcp", ports.BusPort, host);
            node.WithUrlForEndpoint(topology.BusEndpointName, url => url.DisplayLocation = UrlDisplayLocation.DetailsOnly);
        }

        if (plan.Decision.Problem is not null || !plan.Membership.Includes(node.Resource.Name))
        {
            node.WithExplicitStart();
        }

        NodeCommands.Add(node);
    }

    /// <summary>An endpoint without a proxy and with the same port inside and outside, since nodes tell each other their ports.</summary>
    private static void WithPort<T>(IResourceBuilder<T> node, string name, string scheme, int? port, string host)
        where T : IResourceWithEndpoints
    {
        node.WithEndpoint(port: port, targetPort: port, scheme: scheme, name: name, isProxied: false);
        node.WithEndpoint(name, endpoint => (endpoint.TargetHost, endpoint.TlsEnabled) = (host, scheme == "rediss"));
    }

    private TopologyController Controller(IServiceProvider services) =>
        services.GetRequiredKeyedService<TopologyController>(topology.Name);
}

/// <summary>The nodes of a topology as they are in the model.</summary>
/// <param name="Plan">The decisions about them.</param>
/// <param name="All">The servers that hold data, then the sentinels, each in the order of their names.</param>
internal sealed record PlacedNodes(TopologyPlan Plan, IReadOnlyList<IRedisNodeResource> All)
{
    public IReadOnlyList<IRedisNodeResource> DataNodes { get; } = [.. All.Where(node => !node.IsSentinel)];

    public IReadOnlyList<IRedisNodeResource> Sentinels { get; } = [.. All.Where(node => node.IsSentinel)];
}
