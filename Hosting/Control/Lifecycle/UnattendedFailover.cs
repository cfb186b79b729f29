using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Finds the primary of a persistent topology before any of its nodes is restarted.</summary>
/// <remarks>
/// The nodes can fail over while no AppHost is running, or just before it's killed. Starting from the primary in the saved state would
/// then discard all writes since that failover.
/// </remarks>
internal static class UnattendedFailover
{
    /// <summary>Returns the primary that the running nodes report, or null if there is none.</summary>
    public static async Task<RedisEndpoint?> QueryAsync(SpecificationBuilder specifications, CancellationToken cancellationToken)
    {
        var administrator = TopologyAdministrator.Create(await specifications.BuildAsync(cancellationToken).ConfigureAwait(false));
        await using (administrator.ConfigureAwait(false))
        {
            var observed = await administrator.DescribeAsync(cancellationToken).ConfigureAwait(false);
            return observed.Masters is [var primary] ? primary : null;
        }
    }

    /// <summary>Returns the name of the primary in the sentinels' configuration files, or null if the saved state is as new.</summary>
    /// <remarks>The files of a container are removed with it, unless the container is persistent.</remarks>
    public static string? ReadSentinelFiles(TopologyPlan plan)
    {
        var primary = (plan.Decision.IsContainer && !plan.IsPersistent ? [] : plan.Sentinels)
            .Select(sentinel => Parse(ReadFile(plan, sentinel)))
            .Where(saved => saved.Primary is not null && saved.Epoch > (plan.SavedState!.SupersededEpoch ?? 0))
            .OrderByDescending(saved => saved.Epoch)
            .FirstOrDefault().Primary;
        return primary is { Port: var port } ? plan.SavedState!.Ports.FirstOrDefault(node => node.Value.All.Contains(port)).Key : null;
    }

    private static string[] ReadFile(TopologyPlan plan, IRedisNodeResource sentinel)
    {
        if (sentinel.Annotations.OfType<ContainerMountAnnotation>().FirstOrDefault()?.Source is { } mount)
        {
            return ContainerVolume.ReadFromContainer(
                mount, $"{NodeConfiguration.ContainerConfigurationDirectory}/{TopologyDirectory.ConfigurationFile}");
        }

        var path = plan.Directory.GetConfigurationPath(sentinel.Name);
        return File.Exists(path) ? File.ReadAllLines(path) : [];
    }

    private static (RedisEndpoint? Primary, long Epoch) Parse(string[] lines)
    {
        (RedisEndpoint? Primary, long Epoch) saved = default;
        foreach (var words in lines.Select(line => line.Split(' ')))
        {
            if (words is ["sentinel", "monitor", _, var host, var port, _] && RedisEndpoint.TryParse($"{host}:{port}", out var primary))
            {
                saved.Primary = primary;
            }
            else if (words is ["sentinel", "config-epoch", _, var text] && long.TryParse(text, provider: null, out var epoch))
            {
                saved.Epoch = epoch;
            }
        }

        return saved;
    }
}
