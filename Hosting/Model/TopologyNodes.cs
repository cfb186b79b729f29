using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Commands;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Files;
using RedisTopologies.Hosting.Lifecycle;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Runtime;

namespace RedisTopologies.Hosting.Model;

/// <summary>
/// The nodes of a topology in the application model. They are added on first use, at the latest before the application starts, and anew
/// after a setting has changed. They depend on all settings and on the machine, and probing the machine takes time.
/// </summary>
/// <remarks>
/// Nodes hang under their topology by relationship. <see cref="IResourceWithParent"/> would make a node inherit the health
/// checks of the topology, which is not healthy before its nodes are: neither would ever start.
/// </remarks>
internal sealed class TopologyNodes(IDistributedApplicationBuilder builder, RedisTopologyResource topology)
{
    private PlacedNodes? _placed;

    /// <summary>Puts the nodes into the model unless they are there.</summary>
    public PlacedNodes Place()
    {
        if (_placed is null)
        {
            var plan = TopologyPlan.Make(topology);
            var names = topology.Shape.NodeNames(topology.Name);
            _placed = new PlacedNodes(plan, [.. names.Select((name, index) => Add(plan, name, index))]);
        }

        return _placed;
    }

    /// <summary>Takes the nodes out of the model, because a setting has changed of which they were made.</summary>
    public void Remove()
    {
        foreach (var node in _placed?.All ?? [])
        {
            builder.Resources.Remove(node);
        }

        _placed = null;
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
        if (topology.Settings.RaftNode == true || plan.Decision.Substitute is not null)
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
        var resource = builder.AddResource(node).WithImage(image.Name, image.Tag);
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
        where T : class, IRedisNodeResource
    {
        var ports = plan.PortsOf(node.Resource.Name);
        node.WithParentRelationship(topology)
            .WithIconName(node.Resource.IsSentinel ? "Eye" : "Database")
            .WithHealthCheck(TopologyHealthChecks.NodeKey(node.Resource.Name));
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
