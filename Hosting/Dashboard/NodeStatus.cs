using System.Collections.Immutable;
using System.Text.RegularExpressions;
using RedisLib;
using RedisLib.Administration;

namespace RedisTopologies.Hosting.Dashboard;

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
    public const string TopologyProperty = PropertyPrefix + "topology";
    public const string LastFailoverProperty = PropertyPrefix + "last-failover";

    /// <summary>The most important properties, in display order. The remaining properties are listed after them by name.</summary>
    private static readonly ImmutableArray<string> First =
        [TopologyProperty, RoleProperty, ProblemProperty, PausedProperty, PartitionedProperty, LastFailoverProperty];

    /// <summary>The text shown instead of a role when a node doesn't respond.</summary>
    public const string SilentRole = "not answering";

    /// <summary>
    /// The text shown instead of a role when a node is partitioned from its peers, because its reported role is then meaningless.
    /// </summary>
    public const string PartitionedRole = "partitioned";

    /// <summary>The text shown instead of a role when a node isn't currently part of the topology.</summary>
    public const string NoMemberRole = "no member";

    public const string PausedRole = "paused";

    /// <summary>
    /// Creates a highlighted dashboard property whose display name is derived from its name, such as <c>Last failover</c> for
    /// <c>redis.last-failover</c>.
    /// </summary>
    public static ResourcePropertySnapshot Property(string name, string value)
    {
        var words = name[PropertyPrefix.Length..].Replace('-', ' ');
        return new(name, value)
        {
            DisplayName = char.ToUpperInvariant(words[0]) + words[1..],
            IsHighlighted = true,
            SortOrder = First.IndexOf(name) is >= 0 and var order ? order : First.Length,
        };
    }

    /// <summary>Returns the dashboard properties of a node, keyed by name. Properties that have no value are omitted.</summary>
    public static IReadOnlyDictionary<string, string> Properties(
        RedisTopologyResource topology, NodeDescription node, NodeHindrance hindrance, IReadOnlyDictionary<RedisEndpoint, string> names)
    {
        var properties = new SortedDictionary<string, string>(StringComparer.Ordinal)
        {
            [RoleProperty] = RoleText(topology, node, hindrance),
        };
        if (node.MasterEndpoint is { } master && node.Role != NodeRole.Master)
        {
            properties[PropertyPrefix + topology.RoleNames.Master] = Name(master, names);
        }

        if (node.Role == NodeRole.Master && node.Slots.Count > 0)
        {
            properties[SlotsProperty] = string.Join(' ', node.Slots);
        }

        if (node.Problem is { } problem)
        {
            properties[ProblemProperty] = problem;
        }

        return properties;
    }

    /// <summary>Returns the display text for a node's URL, such as <c>master 127.0.0.1:6379</c>.</summary>
    public static string LinkText(RedisTopologyResource topology, NodeDescription node, NodeHindrance hindrance) =>
        $"{RoleText(topology, node, hindrance)} {node.Endpoint}";

    /// <summary>Returns a one-line summary of the topology, such as <c>3 of 3 up, master sentinel-2</c>.</summary>
    public static string Summary(
        RedisTopologyResource topology, TopologyDescription description, IReadOnlyDictionary<RedisEndpoint, string> names)
    {
        var up = description.Nodes.Count(node => node.Role != NodeRole.Unknown);
        return $"{up} of {description.Nodes.Count} up, {Masters(topology, description, names)}{topology.SummaryOf(description)}";
    }

    /// <summary>Returns text that lists the current masters, such as <c>master sentinel-2</c>.</summary>
    public static string Masters(
        RedisTopologyResource topology, TopologyDescription description, IReadOnlyDictionary<RedisEndpoint, string> names) =>
        description.Masters.Select(master => Name(master, names)).ToArray() switch
        {
            [] when topology.IsRetired => "retired by a migration",
            [] => $"no {topology.RoleNames.Master}",
            [var only] => $"{topology.RoleNames.Master} {only}",
            var several => $"{topology.RoleNames.Master}s {string.Join(", ", several)}",
        };

    public static IReadOnlySet<RedisEndpoint> SilentNodes(TopologyDescription description) =>
        description.Nodes.Where(node => node.Role == NodeRole.Unknown).Select(node => node.Endpoint).ToHashSet();

    /// <summary>Returns the role of a node as shown in the dashboard, or a status such as <c>paused</c> if the role is unknown.</summary>
    public static string RoleText(RedisTopologyResource topology, NodeDescription node, NodeHindrance hindrance = default) =>
        node.Role == NodeRole.Unknown ? (hindrance.IsPaused ? PausedRole : SilentRole)
        : hindrance.IsPartitioned ? PartitionedRole
        : topology.RoleOf(node);

    /// <summary>Replaces node addresses with resource names in error messages.</summary>
    public static TopologyDescription WithNames(TopologyDescription description, IReadOnlyDictionary<RedisEndpoint, string> names) =>
        description with
        {
            Problems = [.. description.Problems.Select(problem => WithNames(problem, names))],
            Nodes =
            [
                .. description.Nodes.Select(node => node with { Problem = node.Problem is { } problem ? WithNames(problem, names) : null }),
            ],
        };

    /// <inheritdoc cref="WithNames(TopologyDescription, IReadOnlyDictionary{RedisEndpoint, string})"/>
    public static string WithNames(string text, IReadOnlyDictionary<RedisEndpoint, string> names) => Address().Replace(
        text, match => RedisEndpoint.TryParse(match.Value, out var endpoint) ? Name(endpoint, names) : match.Value);

    public static string Name(RedisEndpoint endpoint, IReadOnlyDictionary<RedisEndpoint, string> names) =>
        names.GetValueOrDefault(endpoint) ?? endpoint.ToString();

    [GeneratedRegex(
        @"\b\d{1,3}(\.\d{1,3}){3}:\d{1,5}\b", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Address();
}
