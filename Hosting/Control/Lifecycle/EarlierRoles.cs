using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;
using EarlierCopy = NodeAgent.Core.Messages.EarlierCopy;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Holds the roles that version 0.7 or earlier saved in <c>topology.json</c>. Agents derive their records from them.</summary>
/// <param name="Primary">The last primary, or null if it isn't known.</param>
/// <param name="InSync">The nodes that had copied that primary, and had no writes of their own.</param>
/// <param name="Current">The nodes that had its latest writes, or an empty list if that isn't known.</param>
internal sealed record EarlierRoles(string? Primary, IReadOnlyList<string> InSync, IReadOnlyList<string> Current)
{
    private static EarlierRoles Unknown { get; } = new(Primary: null, [], []);

    /// <summary>Reads the roles before any node starts. Returns null if the data is temporary, or the nodes have their records.</summary>
    /// <remarks>The nodes can have failed over after the state was saved, so they and the sentinels' files take precedence.</remarks>
    public static async Task<EarlierRoles?> ReadAsync(
        TopologyPlan plan, SpecificationBuilder specifications, Func<RedisEndpoint, string> getName, CancellationToken cancellationToken)
    {
        if (plan.SavedState is not { Master: { } master } saved)
        {
            return plan is { SavedState: null or { RolesUnknown: true }, Directory.IsPersistent: true } ? Unknown : null;
        }

        var running = plan.IsPersistent ? await QueryAsync(specifications, cancellationToken).ConfigureAwait(false) : null;
        var primary = (running is { } endpoint ? getName(endpoint) : ReadSentinelFiles(plan)) ?? master;

        // If the saved state considers the newer primary stale, either of them could be outdated.
        return !plan.Membership.Includes(primary) ? Unknown
            : primary == master ? new(primary, saved.InSync, saved.Current)
            : saved.Current is [] || saved.Current.Contains(primary) ? new(primary, saved.InSync, [primary])
            : Unknown;
    }

    public EarlierCopy GetCopy(string node) => node == Primary || InSync.Contains(node)
        ? new(Primary, IsCurrent: node == Primary || Current is [] || Current.Contains(node))
        : new(Primary: null, IsCurrent: false);

    /// <summary>Returns the primary that the running nodes report, or null if there is none.</summary>
    private static async Task<RedisEndpoint?> QueryAsync(SpecificationBuilder specifications, CancellationToken cancellationToken)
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
    private static string? ReadSentinelFiles(TopologyPlan plan)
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
