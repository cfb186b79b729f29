namespace RedisLib.Modes.Raft;

/// <summary>Determines the next step in removing a node from a Raft group.</summary>
internal static class NodeRemoval
{
    /// <summary>
    /// Returns the next step, or null if the node is no longer in the group. A leader must transfer leadership before it is removed.
    /// </summary>
    /// <param name="reports">The reports from the nodes.</param>
    /// <param name="leader">The current leader.</param>
    /// <param name="node">The node to remove.</param>
    /// <exception cref="RedisAdministrationException">Removing the node would leave the group without a quorum.</exception>
    public static RaftStep? Next(IReadOnlyList<RaftNodeReport> reports, RaftNodeReport leader, RedisEndpoint node)
    {
        var isLeader = leader.Endpoint == node;
        if (!isLeader && leader.Info!.Peers.All(peer => peer.Client != node))
        {
            return null;
        }

        ThrowIfQuorumLost(reports, leader, node);
        return isLeader
            ? new RaftStep(node, RedisCommand.Create("RAFT.TRANSFER_LEADER"))
            : new RaftStep(
                leader.Endpoint, RedisCommand.Create("RAFT.NODE", "REMOVE", leader.Info!.Peers.First(peer => peer.Client == node).Id));
    }

    /// <summary>
    /// Throws if a majority of the remaining voters isn't reachable. A membership change takes effect immediately, so the remaining voters
    /// must be able to commit the change themselves.
    /// </summary>
    private static void ThrowIfQuorumLost(IReadOnlyList<RaftNodeReport> reports, RaftNodeReport leader, RedisEndpoint node)
    {
        var remaining = leader.Info!.Peers.Where(peer => peer.IsVoting && peer.Client != node).ToList();
        var others = leader.Endpoint == node ? 0 : 1;
        var reachable = remaining.Count(
            peer => peer.IsConnected && !reports.Any(report => report.Info is null && report.Endpoint == peer.Client))
            + others;
        var voters = remaining.Count + others;
        if (voters == 0)
        {
            throw new RedisAdministrationException($"{node} is the only voter. Removing it would lose the group's data.");
        }

        if (reachable <= voters / 2)
        {
            throw new RedisAdministrationException(
                $"Removing {node} would leave only {reachable} of {voters} voters reachable, which is not a quorum. "
                + "Start or remove the unreachable nodes first.");
        }
    }
}
