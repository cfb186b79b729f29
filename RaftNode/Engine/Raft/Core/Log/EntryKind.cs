namespace RaftNode.Raft.Core.Log;

/// <summary>The purpose of an entry. The numbers stand in files and on the wire and never change.</summary>
internal enum EntryKind : byte
{
    /// <summary>The payload is the state machine's; Raft does not look into it.</summary>
    Data = 1,

    /// <summary>The no-op by which a new leader commits the entries of earlier terms (Raft paper 8). The payload is empty.</summary>
    TermStart = 2,

    /// <summary>The payload is a <see cref="Membership.MemberSet"/>, in force as soon as it stands in the log (Raft thesis 4.1).</summary>
    Members = 3,
}
