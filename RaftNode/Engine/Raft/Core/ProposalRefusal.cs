namespace RaftNode.Raft.Core;

/// <summary>Why a proposal did not get into the log. Nothing has happened then.</summary>
internal enum ProposalRefusal
{
    None,

    /// <summary>Only the leader takes proposals.</summary>
    NotLeader,

    /// <summary>The leader is handing over, and new entries would delay that.</summary>
    Transferring,

    /// <summary>More is waiting to be committed than <see cref="RaftSettings.UncommittedBytes"/>.</summary>
    TooMuchInFlight,
}
