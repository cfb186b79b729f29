namespace RedisLib.Modes.Raft;

/// <summary>Determines the next step in removing a node from a Raft group.</summary>
internal static class MemberRemoval
{
    /// <summary>
    /// Returns the next step, or null if the node is no longer in the group. A leader must transfer leadership before it is removed.
    /// </summary>
    /// <param name="reports">The reports from the nodes.</param>
    /// <param name="leader">The current leader.</param>
    /// <param name="member">The node to remove.</param>
    /// <exception cref="RedisAdministrationException">Removing the node would leave the group without a quorum.</exception>
    public static RaftStep? Next(IReadOnlyList<RaftNodeReport> reports, RaftNodeReport leader, RedisEndpoint member)
    {
        var isLeader = leader.Endpoint == member;
        if (!isLeader && leader.Info!.Peers.All(peer => peer.Client != member))
        {
            return null;
        }

        RefuseToStrand(reports, leader, member);
        return isLeader
            ? new RaftStep(member, RedisCommand.Create("RAFT.TRANSFER_LEADER"))
            : new RaftStep(
                leader.Endpoint, RedisCommand.Create("RAFT.NODE", "REMOVE", leader.Info!.Peers.First(peer => peer.Client == member).Id));
    }

    /// <summary>
    /// Throws if a majority of the remaining voters isn't reachable. A membership change takes effect immediately, so the remaining voters
    /// must be able to commit the change themselves.
    /// </summary>
    private static void RefuseToStrand(IReadOnlyList<RaftNodeReport> reports, RaftNodeReport leader, RedisEndpoint member)
    {
        var staying = leader.Info!.Peers.Where(peer => peer.IsVoting && peer.Client != member).ToList();
        var others = leader.Endpoint == member ? 0 : 1;
        var answering = staying.Count(
            peer => peer.IsConnected && !reports.Any(report => report.Info is null && report.Endpoint == peer.Client))
            + others;
        var voters = staying.Count + others;
        if (voters == 0)
        {
            throw new RedisAdministrationException($"{member} is the only voter. Removing it would lose the group's data.");
        }

        if (answering <= voters / 2)
        {
            throw new RedisAdministrationException(
                $"Removing {member} would leave only {answering} of {voters} voters reachable, which is not a quorum. "
                + "Start or remove the unreachable nodes first.");
        }
    }
}
