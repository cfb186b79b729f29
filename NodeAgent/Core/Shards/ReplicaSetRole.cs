using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;

namespace NodeAgent.Core.Shards;

/// <summary>Runs a data node of a topology that has one shard, and tracks its resizing.</summary>
/// <remarks>New nodes find the primary by themselves. A primary that is being removed first hands over to a node that remains.</remarks>
internal class ReplicaSetRole(Node node, ShardRules rules) : ShardRole(node, rules)
{
    private readonly Node _node = node;

    public override async Task<string?> ResizeAsync()
    {
        var (problem, term) = await CheckMembersAsync();
        return problem ?? (term!.Replicas.Count == _node.Servers.Count - 1 ? null : "waiting for the removed nodes to leave");
    }

    public override async Task<string?> WithdrawAsync() => Shard.State is CopyState.Primary or CopyState.Candidate
        ? "failing over to a node that remains"
        : (await CheckMembersAsync()).Problem;

    /// <summary>Returns the term of the remaining nodes' primary, or the reason why they can't do without the others yet.</summary>
    private async Task<(string? Problem, Term? Term)> CheckMembersAsync()
    {
        if (Shard.Gate.RequiredReplicas >= _node.Servers.Count)
        {
            return ($"min-replicas-to-write is {Shard.Gate.RequiredReplicas}, so a topology of size {_node.Servers.Count} would reject all "
                + "writes. Restore the previous size.", null);
        }

        var replies = await _node.Peers.AskAsync(_node.Servers, _node.CreateRequest());
        replies.Add(new(_node.Name, _node.Host.Address) { IsReady = Problem is null, Copy = Shard.Describe() });
        var term = replies.Where(one => _node.Servers.Contains(one.Name)).Select(one => one.Copy?.Term).OfType<Term>().FirstOrDefault();
        foreach (var name in _node.Servers)
        {
            var problem = replies.Find(one => one.Name == name) switch
            {
                null => $"waiting for {name} to respond",
                { Copy: { IsLinked: false, Term: null, Source: { } source } } when term is null && !_node.Servers.Contains(source) =>
                    await DescribeRemovedPrimaryAsync(source),
                { IsReady: true, Copy: { IsLinked: true } or { Term: not null } } one =>
                    one.Copy.Source == term?.Primary ? null : $"waiting for {one.Copy.Source} to fail over",
                _ => $"waiting for {name} to synchronize",
            };
            if (problem is not null)
            {
                return (problem, null);
            }
        }

        return (null, term);
    }

    private async Task<string> DescribeRemovedPrimaryAsync(string name) =>
        name == _node.Name || await _node.Peers.AskAsync(name, _node.CreateRequest()) is not null
            ? $"waiting for {name} to fail over"
            : $"the primary, {name}, stopped before it could fail over. Restore the previous size, or accept the loss of its latest "
                + $"writes and run '{_node.Settings.GetPromoteCommand()}' on a replica.";
}
