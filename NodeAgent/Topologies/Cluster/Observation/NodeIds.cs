using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using RedisLib.Administration;

namespace NodeAgent.Topologies.Cluster.Observation;

/// <summary>Maps the node IDs of a local cluster to the names of its nodes.</summary>
/// <remarks>
/// Deployed servers announce their names as host names. Local servers can't, because some clients would try to connect to those names.
/// Their agents exchange the names instead, and save them so that they also know the former ID of a node that has lost its files.
/// </remarks>
internal sealed class NodeIds(Node node)
{
    /// <summary>The file that has a line for each node: ID NAME.</summary>
    private const string FileName = "node-ids-v1";

    private Dictionary<string, string> _names = Parse(node.Host.Files.Read(FileName));
    private bool _isSaved = true;

    /// <summary>Returns the names of the nodes in a view that have one, keyed by ID.</summary>
    public static Dictionary<string, string> GetNames(IReadOnlyList<ClusterNode> view) =>
        view.Where(entry => entry.HostName is not null).ToDictionary(entry => entry.Id, entry => entry.HostName!);

    /// <summary>Returns this node's own view with the name of each node, as far as it's known.</summary>
    public IReadOnlyList<ClusterNode> Apply(IReadOnlyList<ClusterNode> view) => node.Settings.Local is null
        ? view
        : [.. view.Select(entry => entry.IsMyself ? entry with { HostName = node.Name } : Apply(entry))];

    /// <summary>Returns a server's report with the name of each node, as far as it's known.</summary>
    public ClusterServer? Apply(ClusterServer? server) => server is null || node.Settings.Local is null
        ? server
        : server with { Report = server.Report with { Nodes = [.. server.Report.Nodes.Select(Apply)] }, Myself = Apply(server.Myself) };

    /// <summary>Returns whether the saved mapping includes all node IDs in the view and all node names in the topology.</summary>
    public bool IsComplete(IReadOnlyList<ClusterNode> view) =>
        _isSaved && view.All(entry => entry.IsHandshake || _names.ContainsKey(entry.Id)) && node.Servers.All(_names.ContainsValue);

    /// <summary>Asks the other agents which node name belongs to each cluster ID, and saves any new names.</summary>
    /// <remarks>An ID that no node lists anymore is dropped when the names are saved.</remarks>
    public async Task LearnAsync(IReadOnlyList<ClusterNode> view)
    {
        var replies = await node.Peers.AskAsync(node.Servers, node.CreateRequest(RequestKind.NodeIds));
        var names = replies.SelectMany(reply => reply.NodeIds ?? new Dictionary<string, string>()).Concat(GetNames(Apply(view)))
            .DistinctBy(pair => pair.Key).ToDictionary();
        if (names.Keys.Except(_names.Keys).Any())
        {
            (_names, _isSaved) = (names, false);
        }

        if (!_isSaved)
        {
            _isSaved = await node.Host.Files.SaveAsync(FileName, string.Concat(_names.Select(pair => $"{pair.Key} {pair.Value}\n")));
        }
    }

    private static Dictionary<string, string> Parse(string? text) => (text ?? "").Split('\n').Select(line => line.Split(' '))
        .Where(fields => fields.Length == 2).DistinctBy(fields => fields[0]).ToDictionary(fields => fields[0], fields => fields[1]);

    private ClusterNode Apply(ClusterNode entry) => entry with { HostName = _names.GetValueOrDefault(entry.Id) };
}
