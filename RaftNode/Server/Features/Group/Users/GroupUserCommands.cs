using RaftNode.Acl;
using RaftNode.Commands;
using RaftNode.Server.Sessions;
using RaftNode.Transport.Handshakes;

namespace RaftNode.Server.Features.Group.Users;

/// <summary>Puts changes of users into the log as RAFT.USER, and lets a follower act for a client by RAFT.AS.</summary>
internal sealed class GroupUserCommands(ServerContext server, GroupView group, GroupUsers users)
{
    public IEnumerable<Command> Rows =>
    [
        RaftRow.Own("raft.as", 2, RaftRow.Admin, ActAs) with
        {
            Summary = "Go on with the rights of another user, as a follower does when it forwards commands", Arguments = "username",
        },
        RaftRow.Own("raft.user", 3, RaftRow.Admin | CommandFlags.MayReplicate | CommandFlags.SkipSlowlog, Change) with
        {
            Summary = "Forget the group's changes of a user, so that the settings of each member count again",
            Arguments = "FORGET username",
        },
    ];

    /// <inheritdoc cref="Server.Users.UserCommit"/>
    public string? Commit(CommandContext context, IReadOnlyList<UserChange> changes)
    {
        // A change of the default user's rights leaves its password to requirepass.
        var keepsPasswords = users.Executed.Find(User.DefaultName) is null or { KeepsPasswords: true };
        UserChange[] stored =
        [
            .. changes.Select(change =>
                keepsPasswords && change.Name == User.DefaultName && change.User!.Passwords.AreSameAs(server.Users.Default.Passwords)
                    ? new UserChange(change.Name, change.User, KeepsPasswords: true)
                    : change),
        ];
        return Propose(context, users.Executed.With(stored), "KEEP"u8, string.Join('\n', stored.Select(change => change.Line)));
    }

    /// <summary>Either command could give a user more rights than it has.</summary>
    private static bool RequireAllRights(CommandContext context)
    {
        if (!((Session)context.Client).User.IsUnrestricted)
        {
            context.Fail($"NOPERM '{context.Command.Name}' is for users with ~* &* +@all");
        }

        return !context.HasFailed;
    }

    private void ActAs(CommandContext context)
    {
        if (!RequireAllRights(context))
        {
            return;
        }

        if (server.Users.Find(AclText.Decode(context[1])) is not { } user)
        {
            context.Fail($"ERR this member has no user '{Errors.Repeated(context[1])}': give all members the same users");
            return;
        }

        var session = (Session)context.Client;
        session.SetUser(user, isAuthenticated: true);
        session.IsDelegated = true;
        context.Reply.WriteOk();
    }

    private void Change(CommandContext context)
    {
        var (forgets, text) = (context.Is(1, "FORGET"u8), AclText.Decode(context[2]));
        if (((Session)context.Client).IsOfLog)
        {
            users.Advance(forgets ? users.Executed.Without(text) : users.Executed.With(text.Split('\n').Select(UserChange.Parse)));
        }
        else if (!forgets)
        {
            context.Fail("ERR RAFT.USER supports FORGET username only"u8);
        }
        else if (RequireAllRights(context))
        {
            Forget(context, text);
        }
    }

    private void Forget(CommandContext context, string name)
    {
        var isChanged = users.Executed.Find(name) is not null;
        if (isChanged && Propose(context, users.Executed.Without(name), "FORGET"u8, name) is { } error)
        {
            context.Fail(error);
            return;
        }

        context.Reply.WriteInteger(isChanged ? 1 : 0);
    }

    private string? Propose(CommandContext context, UserChanges next, ReadOnlySpan<byte> verb, string argument)
    {
        if (ProblemOf(next) is { } problem)
        {
            return $"ERR {problem}";
        }

        var effect = context.Propagation.Add(3);
        effect.WriteBulkString("RAFT.USER"u8);
        effect.WriteBulkString(verb);
        effect.WriteBulkString(AclText.Encode(argument));
        context.Propagation.Hasten();
        group.Node!.Peers.RequireVersion(ProtocolVersions.Users);
        users.Advance(next);
        return null;
    }

    private string? ProblemOf(UserChanges next)
    {
        if (!users.AreInLog && group.Node!.Peers.OldestVersion < ProtocolVersions.Users)
        {
            return "a member of the group runs a version without users: update all members first";
        }

        if (next.Text.Length > GroupUsers.MaxBytes)
        {
            return $"a group keeps {GroupUsers.MaxBytes >> 20} MB of users at most: RAFT.USER FORGET drops a user, also a deleted one";
        }

        return MemberAccess.ProblemWith(server, users.Executed) is null ? MemberAccess.ProblemWith(server, next) : null;
    }
}
