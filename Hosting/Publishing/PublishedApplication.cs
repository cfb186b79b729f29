using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RedisTopologies.Hosting.Publishing.Application;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>The containers of a published application: the topologies whose servers are its own, and its programs.</summary>
/// <param name="Name">The name of the application.</param>
/// <param name="Topologies">The topologies.</param>
/// <param name="Services">The programs.</param>
internal sealed record PublishedApplication(
    string Name, IReadOnlyList<TopologyDeployment> Topologies, IReadOnlyList<PublishedService> Services)
{
    /// <summary>All parameters whose values are filled in where the application runs, in the order in which they are met.</summary>
    public IReadOnlyList<ParameterResource> Parameters { get; } =
    [
        .. Topologies.SelectMany(topology => topology.Secrets.Values)
            .Concat(Services.SelectMany(service => service.Parameters))
            .DistinctBy(parameter => parameter.Name),
    ];

    /// <summary>Reads the application for the target of the log.</summary>
    /// <exception cref="DistributedApplicationException">A part of the application can not be published.</exception>
    public static async Task<PublishedApplication> ReadAsync(
        DistributedApplicationModel model, IServiceProvider services, PublicationLog log, CancellationToken cancellationToken)
    {
        var topologies = model.Resources.OfType<RedisTopologyResource>().Where(one => one.Publication!.HasOwnServers)
            .Select(topology => TopologyDeployment.Of(topology));
        var mounts = model.Resources.Where(ProgramReader.IsProgram)
            .SelectMany(program => program.Annotations.OfType<ContainerMountAnnotation>());
        var application = new PublishedApplication(
            PublishedName.Of(services.GetRequiredService<IHostEnvironment>().ApplicationName),
            [.. topologies],
            await new ProgramReader(services, log).ReadAsync(model, cancellationToken).ConfigureAwait(false));
        foreach (var volume in mounts.Select(mount => mount.Source).OfType<string>().Distinct(StringComparer.Ordinal)
            .GroupBy(PublishedName.Of, StringComparer.Ordinal).Where(names => names.Skip(1).Any()))
        {
            log.Warn(volume.Key, $"The volumes {string.Join(" and ", volume)} become this one volume. Rename one to keep them apart.");
        }

        return application;
    }

    /// <summary>The name of a variable that holds a parameter or an image, such as <c>CACHE_PASSWORD</c>.</summary>
    public static string VariableOf(string name) => name.Replace('-', '_').ToUpperInvariant();
}
