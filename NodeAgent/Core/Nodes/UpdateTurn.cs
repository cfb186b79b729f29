namespace NodeAgent.Core.Nodes;

/// <summary>Makes the nodes of a group stop one at a time, on a platform that starts new revisions of all of them at once.</summary>
internal sealed class UpdateTurn(Node node, ServerRunner server)
{
    private string? _awaited;

    /// <summary>Gets a value indicating whether this node has announced that it intends to stop.</summary>
    public bool IsTaken { get; private set; }

    /// <summary>Makes one attempt to take the turn, and returns whether the node can stop now.</summary>
    /// <remarks>The announcement precedes the final check, so of two nodes that try at once, at least one sees the other.</remarks>
    public async Task<bool> TakeAsync()
    {
        IsTaken = await CanPeersSpareNodeAsync();
        if (IsTaken && !await CanPeersSpareNodeAsync())
        {
            // Each node waits for a different time, so that they don't collide again.
            IsTaken = false;
            await node.DelayAsync(Node.IdleInterval * (node.Group.TakeWhile(name => name != node.Name).Count() + 1));
        }

        return IsTaken;
    }

    public void Release() => (IsTaken, _awaited) = (false, null);

    private async Task<bool> CanPeersSpareNodeAsync()
    {
        var lagging = server.Role is { } role ? await role.FindLaggingPeerAsync() : null;
        var replies = await node.Peers.AskAsync(node.Group, node.CreateRequest());
        var staying = replies.Where(peer => peer is { IsReady: true, IsStopping: false, IsGivingWay: false }).Select(peer => peer.Name);
        var awaited = node.Group.Except(staying).FirstOrDefault(name => name != node.Name) ?? lagging;
        if (awaited is not null && awaited != _awaited)
        {
            _awaited = awaited;
            node.Host.Log($"the new revision is waiting for {node.Peers.Describe([awaited])} to be ready. "
                + $"To stop waiting, run 'touch {node.GetPath("give-way")}'.");
        }

        return awaited is null;
    }
}
