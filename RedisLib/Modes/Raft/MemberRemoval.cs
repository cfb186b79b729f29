namespace RedisLib.Modes.Raft;

/// <summary>Decides the next step by which a member is removed from its Raft group.</summary>
internal static class MemberRemoval
{
    /// <summary>The next step, or null when it is no member, or no more.</summary>
    /// <param name="reports">The answers of the servers.</param>
    /// <param name="leader">The one that leads.</param>
    /// <param name="member">The member to remove.</param>
    /// <exception cref="RedisAdministrationException">The group cannot do without it.</exception>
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
    /// Refuses a removal where no majority of the remaining members answers: they decide alone from the moment of the change on, this
    /// change included.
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
            throw new RedisAdministrationException($"{member} is the only voting member: the data of the group would go with it.");
        }

        if (answering <= voters / 2)
        {
            throw new RedisAdministrationException(
                $"Without {member} only {answering} of {voters} voting members would answer, and the group could agree on nothing: "
                + "start the others first, or remove those.");
        }
    }
}
