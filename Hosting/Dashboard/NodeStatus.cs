using System.Collections.Immutable;
using System.Text.RegularExpressions;
using RedisLib;
using RedisLib.Administration;

namespace RedisTopologies.Hosting.Dashboard;

/// <summary>Texts of the dashboard for a node and its topology, as functions of the topology's description.</summary>
internal static partial class NodeStatus
{
    /// <summary>The beginning of the names of all properties that this package shows.</summary>
    public const string PropertyPrefix = "redis.";

    public const string RoleProperty = PropertyPrefix + "role";
    public const string SlotsProperty = PropertyPrefix + "slots";
    public const string ProblemProperty = PropertyPrefix + "problem";
    public const string PausedProperty = PropertyPrefix + "paused";
    public const string PartitionedProperty = PropertyPrefix + "partitioned";
    public const string TopologyProperty = PropertyPrefix + "topology";
    public const string LastFailoverProperty = PropertyPrefix + "last-failover";

    /// <summary>The properties that an operator looks for first, in that order; the others follow by name.</summary>
    private static readonly ImmutableArray<string> First =
        [TopologyProperty, RoleProperty, ProblemProperty, PausedProperty, PartitionedProperty, LastFailoverProperty];

    /// <summary>The word in place of the role of a node that does not answer.</summary>
    public const string SilentRole = "not answering";

    /// <summary>
    /// The word in place of the role of a node that was cut off from its peers: without them it has none that means anything.
    /// </summary>
    public const string PartitionedRole = "partitioned";

    /// <summary>The word in place of the role of a node that the topology does not consist of.</summary>
    public const string NoMemberRole = "no member";

    public const string PausedRole = "paused";

    /// <summary>
    /// A property of a row as the dashboard shows it without being asked for more, such as <c>Last failover</c> for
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

    /// <summary>The properties of a node by name; each is absent while it has nothing to say.</summary>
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

    /// <summary>The text of the node's address, such as <c>master 127.0.0.1:6379</c>.</summary>
    public static string LinkText(RedisTopologyResource topology, NodeDescription node, NodeHindrance hindrance) =>
        $"{RoleText(topology, node, hindrance)} {node.Endpoint}";

    /// <summary>Returns a line such as <c>3 of 3 up, master sentinel-2</c>.</summary>
    public static string Summary(
        RedisTopologyResource topology, TopologyDescription description, IReadOnlyDictionary<RedisEndpoint, string> names)
    {
        var up = description.Nodes.Count(node => node.Role != NodeRole.Unknown);
        return $"{up} of {description.Nodes.Count} up, {Masters(topology, description, names)}{topology.SummaryOf(description)}";
    }

    /// <summary>The nodes that take the writes, such as <c>master sentinel-2</c>.</summary>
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

    /// <summary>The role, or the reason why it is unknown.</summary>
    public static string RoleText(RedisTopologyResource topology, NodeDescription node, NodeHindrance hindrance = default) =>
        node.Role == NodeRole.Unknown ? (hindrance.IsPaused ? PausedRole : SilentRole)
        : hindrance.IsPartitioned ? PartitionedRole
        : topology.RoleOf(node);

    /// <summary>The description with nodes called by their names where it calls them by their addresses.</summary>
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
