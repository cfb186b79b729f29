using System.Collections.Immutable;
using System.Text.RegularExpressions;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Model;

namespace RedisTopologies.Hosting.Control.Status;

/// <summary>Generates the dashboard text and properties for a topology and its nodes from a topology description.</summary>
internal static partial class NodeStatus
{
    /// <summary>The prefix of the names of the status properties that this package shows in the dashboard.</summary>
    public const string PropertyPrefix = "redis.";

    public const string RoleProperty = PropertyPrefix + "role";
    public const string SlotsProperty = PropertyPrefix + "slots";
    public const string ProblemProperty = PropertyPrefix + "problem";
    public const string PausedProperty = PropertyPrefix + "paused";
    public const string PartitionedProperty = PropertyPrefix + "partitioned";
    public const string FaultsProperty = PropertyPrefix + "faults";
    public const string ResizeProperty = PropertyPrefix + "resize";
    public const string TopologyProperty = PropertyPrefix + "topology";
    public const string LastFailoverProperty = PropertyPrefix + "last-failover";
    public const string WaitingForProperty = PropertyPrefix + "waiting-for";
    public const string NextStepProperty = PropertyPrefix + "next-step";

    /// <summary>The most important properties, in display order. The remaining properties are listed after them by name.</summary>
    private static readonly ImmutableArray<string> PropertyOrder =
    [
        TopologyProperty, WaitingForProperty, NextStepProperty, ResizeProperty, RoleProperty, ProblemProperty, PausedProperty,
        PartitionedProperty, FaultsProperty, LastFailoverProperty,
    ];

    /// <summary>The text shown instead of a role when a node doesn't respond.</summary>
    public const string UnresponsiveRole = "not answering";

    /// <summary>
    /// The text shown instead of a role when a node is partitioned from its peers, because its reported role is then meaningless.
    /// </summary>
    public const string PartitionedRole = "partitioned";

    /// <summary>The text shown instead of a role when a node isn't currently part of the topology.</summary>
    public const string NonMemberRole = "no member";

    public const string PausedRole = "paused";

    public static bool IsPaused(CustomResourceSnapshot snapshot) =>
        snapshot.Properties.Any(property => property is { Name: PausedProperty, Value: not null });

    /// <summary>
    /// Creates a highlighted dashboard property whose display name is derived from its name, such as <c>Last failover</c> for
    /// <c>redis.last-failover</c>.
    /// </summary>
    public static ResourcePropertySnapshot CreateProperty(string name, string value)
    {
        var words = name[PropertyPrefix.Length..].Replace('-', ' ');
        words = words == RoleNames.Default.Master ? RoleNames.Default.Primary : words;
        return new(name, value)
        {
            DisplayName = char.ToUpperInvariant(words[0]) + words[1..],
            IsHighlighted = true,
            SortOrder = PropertyOrder.IndexOf(name) is >= 0 and var order ? order : PropertyOrder.Length,
        };
    }

    /// <summary>Returns the dashboard properties of a node, keyed by name. Properties that have no value are omitted.</summary>
    public static IReadOnlyDictionary<string, string> GetProperties(
        RedisTopologyResource topology, NodeDescription node, InjectedFaults faults, IReadOnlyDictionary<RedisEndpoint, string> names)
    {
        var role = GetRoleText(topology, node, faults);
        var properties = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            [RoleProperty] = role == topology.RoleNames.Primary ? topology.RoleNames.Master : role,
        };
        if (node.MasterEndpoint is { } master && node.Role != NodeRole.Master)
        {
            properties[PropertyPrefix + topology.RoleNames.Master] = GetName(master, names);
        }

        if (node.Role == NodeRole.Master && node.Slots.Count > 0)
        {
            properties[SlotsProperty] = string.Join(' ', node.Slots);
        }

        if (node.Problem is { } problem)
        {
            properties[ProblemProperty] = problem;
        }

        if (faults.Network is { } network)
        {
            properties[FaultsProperty] = network;
        }

        return properties;
    }

    /// <summary>Returns the display text for a node's URL, such as <c>primary 127.0.0.1:6379</c>.</summary>
    public static string GetLinkText(RedisTopologyResource topology, NodeDescription node, InjectedFaults faults) =>
        $"{GetRoleText(topology, node, faults)} {node.Endpoint}";

    /// <summary>Returns a one-line summary of the topology, such as <c>3 of 3 up, primary sentinel-2</c>.</summary>
    public static string GetSummary(
        RedisTopologyResource topology, TopologyDescription description, IReadOnlyDictionary<RedisEndpoint, string> names, bool isRetired)
    {
        var up = description.Nodes.Count(node => node.Role != NodeRole.Unknown);
        return $"{up} of {description.Nodes.Count} up, {FormatMasters(topology, description, names, isRetired)}"
            + topology.GetSummarySuffix(description);
    }

    /// <summary>Returns text that lists the current masters, such as <c>primary sentinel-2</c>.</summary>
    private static string FormatMasters(
        RedisTopologyResource topology, TopologyDescription description, IReadOnlyDictionary<RedisEndpoint, string> names, bool isRetired)
        => description.Masters.Select(master => GetName(master, names)).ToArray() switch
        {
            [] when isRetired && HasReadOnlyPrimary(description) => "retired by a migration",
            [] => $"no {topology.RoleNames.Primary}",
            [var only] => $"{topology.RoleNames.Primary} {only}",
            var several => $"primaries {string.Join(", ", several)}",
        };

    public static IReadOnlySet<RedisEndpoint> GetUnresponsiveNodes(TopologyDescription description) =>
        description.Nodes.Where(node => node.Role == NodeRole.Unknown).Select(node => node.Endpoint).ToHashSet();

    /// <summary>Returns the role of a node as shown in the dashboard, or a status such as <c>paused</c> if the role is unknown.</summary>
    public static string GetRoleText(RedisTopologyResource topology, NodeDescription node, InjectedFaults faults = default) =>
        node.Role == NodeRole.Unknown ? (faults.IsPaused ? PausedRole : UnresponsiveRole)
        : faults.IsPartitioned ? PartitionedRole
        : topology.GetRoleText(node);

    /// <summary>
    /// Reports a topology that was retired by a migration as healthy if all nodes respond. It intentionally has no master, and dependent
    /// apps must be able to start.
    /// </summary>
    public static TopologyDescription AsRetired(TopologyDescription observed) =>
        GetUnresponsiveNodes(observed).Count > 0 || !HasReadOnlyPrimary(observed)
            ? observed
            : observed with
            {
                Health = TopologyHealth.Healthy,
                Problems = [],
                Nodes = [.. observed.Nodes.Select(node => node with { Problem = null })],
            };

    /// <summary>Replaces node addresses with resource names in error messages.</summary>
    public static TopologyDescription ReplaceAddresses(TopologyDescription description, IReadOnlyDictionary<RedisEndpoint, string> names) =>
        description with
        {
            Problems = [.. description.Problems.Select(problem => ReplaceAddresses(problem, names))],
            Nodes =
            [
                .. description.Nodes.Select(node =>
                    node with { Problem = node.Problem is { } problem ? ReplaceAddresses(problem, names) : null }),
            ],
        };

    /// <inheritdoc cref="ReplaceAddresses(TopologyDescription, IReadOnlyDictionary{RedisEndpoint, string})"/>
    public static string ReplaceAddresses(string text, IReadOnlyDictionary<RedisEndpoint, string> names) => Address().Replace(
        text, match => RedisEndpoint.TryParse(match.Value, out var endpoint) ? GetName(endpoint, names) : match.Value);

    public static string GetName(RedisEndpoint endpoint, IReadOnlyDictionary<RedisEndpoint, string> names) =>
        names.GetValueOrDefault(endpoint) ?? endpoint.ToString();

    /// <summary>Returns whether any node replicates from an address outside the topology.</summary>
    /// <remarks>A migration uses such an address to make the primary read-only. After a restart, an election must finish first.</remarks>
    private static bool HasReadOnlyPrimary(TopologyDescription description) => description.Nodes.Any(node =>
        node.MasterEndpoint is { } master && description.Nodes.All(other => other.Endpoint != master));

    [GeneratedRegex(
        @"\b\d{1,3}(\.\d{1,3}){3}:\d{1,5}\b", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Address();
}
