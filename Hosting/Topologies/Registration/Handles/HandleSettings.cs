using Microsoft.Extensions.Configuration;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.LocalMachine;
using RedisTopologies.Hosting.Publishing;

// Aspire's HTTPS certificate annotation is experimental.
#pragma warning disable ASPIRECERTIFICATES001

namespace RedisTopologies.Hosting.Topologies.Registration.Handles;

/// <summary>Holds the settings of a <see cref="RedisResource"/> that determine how the nodes are created.</summary>
/// <param name="Image">The container image.</param>
/// <param name="Password">The password parameter.</param>
/// <param name="Port">The host port.</param>
/// <param name="Data">The volume or directory that stores the data.</param>
/// <param name="Tls">Whether TLS was explicitly enabled or disabled, or null if it wasn't configured.</param>
/// <param name="Lifetime">The annotation that specifies the lifetime.</param>
/// <param name="ContainerMethod">The name of a method that was called on the resource and requires containers, or null.</param>
internal sealed record HandleSettings(
    ContainerImage? Image,
    ParameterResource? Password,
    int? Port,
    DataMount? Data,
    bool? Tls,
    IResourceAnnotation? Lifetime,
    string? ContainerMethod)
{
    public static readonly HandleSettings None = new(null, null, null, null, null, null, null);

    public static HandleSettings Read(IResourceBuilder<RedisResource> builder, IReadOnlyList<IResourceAnnotation> annotations)
    {
        var redis = builder.Resource;
        var certificate = annotations.OfType<HttpsCertificateAnnotation>().LastOrDefault();
        if (certificate?.Certificate is not null)
        {
            throw AnnotationRules.Unsupported(
                redis, "WithHttpsCertificate", "Use WithTls() on the topology, which uses the developer certificate or generates one.");
        }

        return new(
            GetImage(redis),
            redis.PasswordParameter,
            redis.PrimaryEndpoint.EndpointAnnotation.Port is > 0 and var port ? port : null,
            DataMount.Find(builder),
            certificate?.UseDeveloperCertificate,
            NodeLifetime.GetAnnotation(redis),
            annotations.Select(AnnotationRules.Find).FirstOrDefault(rule => rule.Target == AnnotationTarget.ContainerNodes)?.Methods);
    }

    /// <summary>Copies each setting that differs from <paramref name="previous"/> to the topology.</summary>
    public void CopyTo(RedisTopologyResource topology, HandleSettings previous, IDistributedApplicationBuilder application)
    {
        if (Image != previous.Image)
        {
            CopyImage(topology, isUpgrade: previous.Image is null);
        }

        if (Password != previous.Password)
        {
            topology.PasswordParameter = Password;
        }

        if (Port != previous.Port)
        {
            CopyPort(topology, application.Configuration);
        }

        if (Data != previous.Data)
        {
            Data?.CopyTo(topology, application.AppHostDirectory);
        }

        if (Tls != previous.Tls && Tls is { } tls)
        {
            topology.Settings.Tls = tls;
        }

        if (Lifetime != previous.Lifetime && Lifetime is not null)
        {
            topology.Annotations.Add(Lifetime);
        }

        if (ContainerMethod != previous.ContainerMethod && topology is { Publication: null, Settings.Runtime: RedisRuntime.Auto })
        {
            topology.Settings.Runtime = RedisRuntime.Container;
        }
    }

    private static ContainerImage GetImage(RedisResource redis)
    {
        var image = redis.Annotations.OfType<ContainerImageAnnotation>().Last();
        var name = image switch
        {
            // Publish the standard image under its short name. DefaultRegistry restores the registry for local containers.
            { Registry: null or "docker.io", Image: "library/redis" } => TopologySettings.RedisImage.Name,
            { Registry: null } => image.Image,
            _ => $"{image.Registry}/{image.Image}",
        };
        return image.SHA256 is { } digest ? new($"{name}@sha256", digest) : new(name, image.Tag ?? "latest");
    }

    private void CopyImage(RedisTopologyResource topology, bool isUpgrade)
    {
        if (topology.Settings.RaftNode != true || Image!.Name.Contains("raftnode", StringComparison.OrdinalIgnoreCase))
        {
            topology.Settings.Image = Image;
        }
        else if (!isUpgrade || !RaftNodeServer.IsStandardServer(Image.Name))
        {
            // Converting the resource to a topology replaces a standard Redis image with RaftNode.
            // Any other image was presumably chosen for a feature that RaftNode doesn't have, so reject it.
            throw new DistributedApplicationException(
                $"{topology.Name} runs RaftNode, so it can't use the image {Image}. Remove the call that sets the image. "
                + "To run an image of RaftNode, call WithImage on the topology.");
        }
    }

    private void CopyPort(RedisTopologyResource topology, IConfiguration configuration)
    {
        // Test hosts replace fixed ports with random ones. Honor that setting, as AddRedis does.
        var port = configuration.GetValue<bool>(DashboardPortCheck.RandomPortsSetting) ? null : Port;
        if (topology.Shape.HasMovingPrimary)
        {
            topology.Settings.RelayPort = port;
        }
        else
        {
            topology.Settings.FirstPort = port;
        }
    }
}
