using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using RedisLib.Administration;
using RedisLib.Slots;

namespace NodeAgent.Topologies.Cluster.Observation;

/// <summary>Holds the reports of all nodes that respond, including removed nodes that are still part of the cluster.</summary>
/// <param name="members">The names of the nodes in the shape.</param>
/// <param name="servers">The nodes that responded, starting with the members in their order.</param>
internal sealed class ClusterSurvey(IReadOnlyList<string> members, IReadOnlyList<ClusterServer> servers)
{
    public IReadOnlyList<string> MemberNames => members;

    public IReadOnlyList<ClusterServer> Servers => servers;

    public IReadOnlyList<ClusterServer> Members { get; } = [.. servers.Where(server => members.Contains(server.Name))];

    /// <summary>Gets the names of the members that didn't respond.</summary>
    public IReadOnlyList<string> Missing => field ??= [.. members.Where(name => Find(name) is null)];

    /// <summary>Gets the entries in the views of all members. A single view may lack a node, its name or its slots.</summary>
    public IReadOnlyList<ClusterNode> Entries =>
        field ??= [.. Members.SelectMany(server => server.Report.Nodes).Where(entry => !entry.IsHandshake)];

    /// <summary>Gets the entries for each node ID that didn't respond.</summary>
    public IEnumerable<IGrouping<string, ClusterNode>> Absent =>
        Entries.GroupBy(entry => entry.Id).Where(entries => FindById(entries.Key) is null);

    /// <summary>Gets a value indicating whether the nodes that responded claim as many slots as there are.</summary>
    public bool IsCovered => servers.Sum(server => server.Report.SlotCount) == HashSlot.Count;

    public long CurrentEpoch => servers.Max(server => server.Report.CurrentEpoch);

    /// <summary>Queries all nodes.</summary>
    /// <param name="node">This node.</param>
    /// <param name="own">The status of this node's agent.</param>
    /// <param name="ids">The names of the nodes, if they don't announce them.</param>
    public static async Task<ClusterSurvey> ReadAsync(Node node, NodeStatus own, NodeIds ids)
    {
        var names = node.Servers;
        var agents = (await node.Peers.AskAsync(names, node.CreateRequest())).Append(own).ToDictionary(agent => agent.Name);
        var members = await Task.WhenAll(names.Where(agents.ContainsKey).Select(name => ClusterServer.ReadAsync(node.Host, agents[name])));
        var survey = new ClusterSurvey(names, [.. members.Select(ids.Apply).OfType<ClusterServer>()]);
        var others = await Task.WhenAll(survey.Absent.Select(entries => ReadRemovedAsync(node, names, entries)));
        return new(names, [.. survey.Servers, .. others.Select(ids.Apply).OfType<ClusterServer>()]);
    }

    public static string? GetName(IEnumerable<ClusterNode> entries) =>
        entries.FirstOrDefault(entry => entry.HostName is not null)?.HostName;

    public ClusterServer? Find(string? name) => servers.FirstOrDefault(server => name is not null && server.Name == name);

    public ClusterServer? FindById(string? id) => servers.FirstOrDefault(server => server.Myself.Id == id);

    /// <summary>Queries a node outside the shape at the address that the cluster knows, because its name may no longer resolve.</summary>
    private static async Task<ClusterServer?> ReadRemovedAsync(Node node, IReadOnlyList<string> members, IEnumerable<ClusterNode> entries)
    {
        if (GetName(entries) is not { } name || members.Contains(name)
            || entries.FirstOrDefault(entry => entry.IsHealthy) is not { Endpoint: { } endpoint } known
            || await ClusterServer.ReadAsync(node.Host, endpoint, agent: null, Node.ReplyTimeout) is not { } server
            || server.Myself.Id != known.Id)
        {
            return null;
        }

        return server with { Agent = await node.Peers.AskAsync([name], node.CreateRequest()) is [var agent] ? agent : null };
    }
}
