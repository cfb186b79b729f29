using RaftNode.Acl;
using RaftNode.Commands;
using RaftNode.Server.Acl;
using RaftNode.Server.Core;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Raft.Acl;

/// <summary>
/// Implements RAFT.USER, which replicates ACL user changes through the log, and RAFT.AS, which lets a follower forward commands as a
/// client's user.
/// </summary>
internal sealed class RaftUserCommands(ServerCore server, RaftUsers users) : IUserLog
{
    public UserChanges Latest => users.Executed;

    public IEnumerable<Command> Definitions =>
    [
        RaftCommand.Define("raft.as", 2, RaftCommand.Admin, ActAs) with
        {
            Summary = "Switch the connection to another ACL user. Followers use this command to forward requests", Arguments = "username",
        },
        RaftCommand.Define("raft.user", 3, RaftCommand.Admin | CommandFlags.MayReplicate | CommandFlags.SkipSlowlog, Change) with
        {
            Summary = "Discard the replicated changes to an ACL user, so that each node's own configuration applies again",
            Arguments = "FORGET username",
        },
    ];

    public bool HasPendingChange(Session session) => users.Guard.HasPendingChange(session);

    public void Propose(CommandContext context, IReadOnlyList<UserChange> changes)
    {
        // Changing only the default user's permissions keeps its password under the control of requirepass.
        var keepsPasswords = users.Executed.Find(User.DefaultName) is null or { KeepsPasswords: true };
        var passwords = server.Users.Resolve(User.DefaultName, users.Executed)!.Passwords;
        UserChange[] stored =
        [
            .. changes.Select(change =>
                keepsPasswords && change.Name == User.DefaultName && change.User!.Passwords.IsSameAs(passwords)
                    ? new UserChange(change.Name, change.User, KeepsPasswords: true)
                    : change),
        ];
        var next = users.Executed.With(stored);
        if (IsAllowed(context, next))
        {
            AddRecord(context, "KEEP"u8, string.Join('\n', stored.Select(change => change.Line)));
            users.Propose(next, GetNames(stored), (Session)context.Client);
        }
    }

    private static string[] GetNames(UserChange[] changes) => Array.ConvertAll(changes, change => change.Name);

    /// <summary>
    /// Rejects the command unless the user has all permissions. RAFT.AS and RAFT.USER could otherwise be used to escalate privileges.
    /// </summary>
    private static bool RequireAllPermissions(CommandContext context)
    {
        if (!((Session)context.Client).User.IsUnrestricted)
        {
            context.Fail($"NOPERM '{context.Command.Name}' requires a user with the permissions ~* &* +@all");
        }

        return !context.HasFailed;
    }

    private void ActAs(CommandContext context)
    {
        if (!RequireAllPermissions(context))
        {
            return;
        }

        if (server.Users.Find(AclText.Decode(context[1])) is not { } user)
        {
            context.Fail($"ERR user '{Errors.Quote(context[1])}' does not exist on this node: configure the same users on all nodes");
            return;
        }

        var session = (Session)context.Client;
        server.Authentication.Assign(session, user, isAuthenticated: true);
        session.IsDelegated = true;
        context.Reply.WriteOk();
    }

    private void Change(CommandContext context)
    {
        var (forgets, text) = (context.Is(1, "FORGET"u8), AclText.Decode(context[2]));
        if (((Session)context.Client).IsReplay)
        {
            Replay(forgets, text);
        }
        else if (!forgets)
        {
            context.Fail("ERR usage: RAFT.USER FORGET username"u8);
        }
        else if (RequireAllPermissions(context))
        {
            Forget(context, text);
        }
    }

    private void Replay(bool forgets, string text)
    {
        if (forgets)
        {
            users.Replay(users.Executed.Without(text), [text]);
            return;
        }

        var changes = Array.ConvertAll(text.Split('\n'), UserChange.Parse);
        users.Replay(users.Executed.With(changes), GetNames(changes));
    }

    private void Forget(CommandContext context, string name)
    {
        var next = users.Executed.Without(name);
        if (users.Executed.Find(name) is null)
        {
            context.Reply.WriteInteger(0);
        }
        else if (IsAllowed(context, next))
        {
            AddRecord(context, "FORGET"u8, name);
            users.Propose(next, [name], (Session)context.Client);
            context.Reply.WriteInteger(1);
        }
    }

    private static void AddRecord(CommandContext context, ReadOnlySpan<byte> verb, string argument)
    {
        var effect = context.Propagation.Add(3);
        effect.WriteBulkString("RAFT.USER"u8);
        effect.WriteBulkString(verb);
        effect.WriteBulkString(AclText.Encode(argument));
        context.Propagation.MarkUrgent();
    }

    /// <summary>Validates the resulting set of ACL users, and replies with an error if the group can't accept it.</summary>
    private bool IsAllowed(CommandContext context, UserChanges next)
    {
        if (Validate(next) is { } error)
        {
            context.Fail($"ERR {error}");
        }

        return !context.HasFailed;
    }

    private string? Validate(UserChanges next)
    {
        if (next.Length > RaftUsers.MaxBytes)
        {
            return $"ACL users exceed the {RaftUsers.MaxBytes >> 20} MB limit: use RAFT.USER FORGET to purge users, even deleted ones";
        }

        return NodeCredentials.Validate(server, users.Executed) is null ? NodeCredentials.Validate(server, next) : null;
    }
}
