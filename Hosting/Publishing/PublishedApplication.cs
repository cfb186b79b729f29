using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RedisTopologies.Hosting.Publishing.Agent;
using RedisTopologies.Hosting.Publishing.Application;
using RedisTopologies.Hosting.Publishing.Workloads;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>Describes the containers of a published application.</summary>
/// <param name="Name">The application name.</param>
/// <param name="Topologies">The topologies whose nodes are published as containers.</param>
/// <param name="Services">The application's projects and other containers.</param>
internal sealed record PublishedApplication(
    string Name, IReadOnlyList<TopologyDeployment> Topologies, IReadOnlyList<PublishedService> Services)
{
    /// <summary>Gets the parameters whose values must be supplied at deployment time, in order of first use.</summary>
    public IReadOnlyList<ParameterResource> Parameters { get; } =
    [
        .. Topologies.SelectMany(topology => topology.Secrets.Values)
            .Concat(Services.SelectMany(service => service.Parameters))
            .DistinctBy(parameter => parameter.Name),
    ];

    /// <summary>Gets the workload options of each topology and app, keyed by resource name.</summary>
    public required IReadOnlyDictionary<string, WorkloadOptions> Workloads { get; init; }

    /// <summary>Gets the Kubernetes namespace, or null to use the namespace of kubectl's context.</summary>
    public string? Namespace { get; init; }

    /// <summary>Reads the application model for the publishing target that <paramref name="log"/> specifies.</summary>
    /// <exception cref="DistributedApplicationException">Part of the application can't be published.</exception>
    public static async Task<PublishedApplication> ReadAsync(
        DistributedApplicationModel model, IServiceProvider services, PublicationLog log, CancellationToken cancellationToken)
    {
        var topologies = model.Resources.OfType<RedisTopologyResource>().Where(one => one.Publication!.HasOwnServers)
            .Select(topology => TopologyDeployment.Create(topology, canResize: true)).ToList();
        topologies.ForEach(SettingConflicts.Reject);
        var mounts = model.Resources.Where(ServiceReader.IsService)
            .SelectMany(program => program.Annotations.OfType<ContainerMountAnnotation>());
        var application = new PublishedApplication(
            PublishedName.Normalize(services.GetRequiredService<IHostEnvironment>().ApplicationName),
            topologies,
            await new ServiceReader(services, log).ReadAsync(model, cancellationToken).ConfigureAwait(false))
        {
            Workloads = WorkloadReader.ReadAll(model.Resources, services.GetRequiredService<IConfiguration>(), log),
        };
        foreach (var volume in mounts.Select(mount => mount.Source).OfType<string>().Distinct(StringComparer.Ordinal)
            .GroupBy(PublishedName.Normalize, StringComparer.Ordinal).Where(names => names.Skip(1).Any()))
        {
            log.Warn(
                volume.Key, $"The volumes {string.Join(" and ", volume)} are merged under this name. Rename one to keep them separate.");
        }

        return application;
    }

    /// <summary>Converts a parameter or resource name to an environment variable name, such as <c>CACHE_PASSWORD</c>.</summary>
    public static string GetVariableName(string name) => name.Replace('-', '_').ToUpperInvariant();
}
