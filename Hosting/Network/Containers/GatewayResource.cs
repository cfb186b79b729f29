using System.Formats.Tar;
using System.Net;
using System.Net.Sockets;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Network.Containers;

/// <summary>A hidden container through which other containers reach the topologies' ports on the host's loopback address.</summary>
/// <remarks>It runs only the forwarder, and it starts when a container first needs it. See <see cref="Gateway"/>.</remarks>
internal sealed class GatewayResource(IReadOnlyList<TopologyPlan> topologies)
    : ContainerResource(ResourceName, Forwarder.Executable)
{
    public const string ResourceName = "redis-topologies-gateway";

    /// <summary>The name of an empty image that is created locally, so that nothing has to be pulled.</summary>
    private const string Image = "localhost/redis-topologies-gateway";

    private const string Tag = "1";

    /// <summary>The timeout for creating the image, which normally takes a fraction of a second.</summary>
    private static readonly TimeSpan ImportTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Gets the topologies that announce a loopback address.</summary>
    public IReadOnlyList<TopologyPlan> Topologies { get; } = [.. topologies.Where(topology => topology.IsOnLoopback)];

    /// <summary>Gets the servers outside the topologies that containers must also reach, such as the source of a migration.</summary>
    public required IReadOnlyList<IResourceWithEndpoints> OtherServers { get; init; }

    public TunnelAddress Tunnel { get; } = new(FreePorts.Take(1)[0]);

    /// <summary>Adds the gateway to the application model, and connects the containers that turn out to use a topology.</summary>
    public void AddTo(IDistributedApplicationBuilder builder, IEnumerable<IResource> containers, Gateway service)
    {
        var gateway = builder.AddResource(this)
            .WithImage(Image, Tag)
            .WithImagePullPolicy(ImagePullPolicy.Never)
            .WithArgs(Forwarder.Configuration, "--foreground")
            .WithContainerRuntimeArgs(Tunnel.PublishArguments)
            .WithContainerFiles(Forwarder.Directory, async (_, cancellationToken) =>
            {
                await Task.Run(CreateImage, cancellationToken).ConfigureAwait(false);
                var destinations = await GetDestinationsAsync(cancellationToken).ConfigureAwait(false);
                return Forwarder.GetFiles(ForwarderRoutes.ForGateway(destinations.Keys, Tunnel));
            })
            .WithExplicitStart()
            .WithHidden();
        foreach (var topology in topologies)
        {
            gateway.WithContainerNetworkAlias(topology.GatewayHost);
        }

        foreach (var container in containers)
        {
            container.Annotations.Add(new ContainerFileSystemCallbackAnnotation
            {
                DestinationPath = Forwarder.Directory,
                Callback = (_, cancellationToken) => service.ConnectAsync(container, cancellationToken),
            });
        }
    }

    /// <summary>Returns the host address that each of the gateway's ports leads to, keyed by port.</summary>
    public async Task<Dictionary<int, string>> GetDestinationsAsync(CancellationToken cancellationToken)
    {
        var destinations = new Dictionary<int, string>();
        foreach (var topology in Topologies)
        {
            foreach (var port in topology.Nodes.SelectMany(topology.GetClientPorts))
            {
                destinations[port] = $"{topology.AnnounceAddress}";
            }

            if (topology.RelayPort is { } relay)
            {
                destinations[relay] = $"{IPAddress.Loopback}";
            }
        }

        var others = OtherServers.SelectMany(server => server.Annotations.OfType<EndpointAnnotation>());
        foreach (var endpoint in others.Where(endpoint => endpoint.Protocol == ProtocolType.Tcp))
        {
            var allocated = await endpoint.AllAllocatedEndpoints
                .GetAllocatedEndpointAsync(KnownNetworkIdentifiers.LocalhostNetwork, cancellationToken).ConfigureAwait(false);
            destinations[allocated.Port] = allocated.Address;
        }

        return destinations;
    }

    /// <summary>Creates the empty image unless it exists.</summary>
    /// <exception cref="DistributedApplicationException">The engine can't create the image.</exception>
    private void CreateImage()
    {
        // Read the name from the model, because the AppHost can override the registry of every container.
        this.TryGetContainerImageName(out var image);
        var engine = Machine.ContainerRuntime.Command;
        if (ProcessRunner.Run(ImportTimeout, engine, "image", "inspect", image!).Succeeded)
        {
            return;
        }

        var directory = Directory.CreateTempSubdirectory();
        try
        {
            // Pass a relative path, because older versions of Podman mistake a Windows path for a URL.
            const string archive = "image.tar";
            using (var writer = new TarWriter(File.Create(Path.Combine(directory.FullName, archive))))
            {
                writer.WriteEntry(new UstarTarEntry(TarEntryType.Directory, Forwarder.Directory[1..]));
            }

            if (ProcessRunner.RunIn(directory.FullName, ImportTimeout, engine, "import", archive, image!) is { Succeeded: false } result)
            {
                throw new DistributedApplicationException($"'{engine} import' failed to create the image {image}: {result.Error}");
            }
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }
}
