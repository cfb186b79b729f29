using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Counts the votes that a candidate has received.</summary>
internal sealed class VoteCount
{
    private readonly HashSet<ulong> _granted = [];

    public void Grant(ulong voter) => _granted.Add(voter);

    /// <summary>Determines whether a majority of the voters has voted for the candidate. Votes from non-voters are ignored.</summary>
    public bool IsWon(MemberSet members)
    {
        var count = 0;
        foreach (var voter in _granted)
        {
            count += members.IsVoter(voter) ? 1 : 0;
        }

        return members.VoterCount > 0 && count >= members.Quorum;
    }
}
