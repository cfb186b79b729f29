using RaftNode.Acl;
using RaftNode.Commands;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Acl;

/// <summary>The log of a Raft group, as the ACL commands use it.</summary>
internal interface IUserLog
{
    /// <summary>The changes that the next change builds on, including the uncommitted ones.</summary>
    UserChanges Latest { get; }

    /// <summary>Whether a client has made a change that isn't committed yet.</summary>
    bool HasPendingChange(Session session);

    /// <summary>Adds all changes of a command to the log, or none of them and replies with an error.</summary>
    void Propose(CommandContext context, IReadOnlyList<UserChange> changes);
}
