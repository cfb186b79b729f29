namespace RaftNode.Raft.Core.Log;

/// <summary>
/// Specifies the type of a log entry. The numeric values are stored on disk and sent over the network, so they must not change.
/// </summary>
internal enum EntryKind : byte
{
    /// <summary>The entry contains state machine data that is opaque to Raft.</summary>
    Data = 1,

    /// <summary>The empty no-op entry that a new leader appends in order to commit the entries from earlier terms (Raft paper 8).</summary>
    TermStart = 2,

    /// <summary>
    /// The entry contains a new <see cref="Membership.MemberSet"/>, which takes effect as soon as the entry is appended (Raft thesis 4.1).
    /// </summary>
    Members = 3,
}
