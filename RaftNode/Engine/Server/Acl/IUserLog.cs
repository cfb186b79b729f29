using RaftNode.Acl;
using RaftNode.Commands;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Acl;

/// <summary>Replicates ACL user changes through the Raft log.</summary>
internal interface IUserLog
{
    /// <summary>Gets the latest user changes, including uncommitted ones. The next change is applied on top of them.</summary>
    UserChanges Latest { get; }

    /// <summary>Returns whether the client has made a user change that isn't committed yet.</summary>
    bool HasPendingChange(Session session);

    /// <summary>
    /// Appends all user changes of a command to the Raft log atomically. On failure, appends nothing and replies with an error.
    /// </summary>
    void Propose(CommandContext context, IReadOnlyList<UserChange> changes);
}
