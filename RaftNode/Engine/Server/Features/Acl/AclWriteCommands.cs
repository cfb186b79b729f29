using System.Text;
using RaftNode.Acl;
using RaftNode.Commands;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Acl;

/// <summary>Implements the ACL subcommands that modify users or write the ACL file: SETUSER, DELUSER, LOAD and SAVE.</summary>
internal sealed class AclWriteCommands(ServerContext server, ConfiguredUsers configured, AffectedClients clients)
{
    private const string NoFileError =
        "ERR This Redis instance is not configured to use an ACL file. Set aclfile, or use CONFIG REWRITE to save the users in redis.conf";

    private UserChanges LatestChanges => server.Services.UserLog?.Latest ?? server.Users.RaftChanges;

    public void SetUser(CommandContext context)
    {
        var (arguments, reader) = (GetArguments(context), configured.Parser);
        try
        {
            var user = reader.Apply(FindLatest(arguments[0]) ?? reader.Create(arguments[0]), arguments[1..]);
            if (TryChange(context, [new UserChange(user.Name, user)]))
            {
                context.Reply.WriteOk();
            }
        }
        catch (RuleException exception)
        {
            var rule = Errors.Quote(AclText.Encode(exception.Rule is ['<', ..] ? "<(redacted)" : exception.Rule ?? ""));
            context.Fail(exception.Rule is null ? $"ERR {exception.Message}"
                : exception.Message == RuleParser.Unmatched ? $"ERR {exception.Message} starting at '{rule}'."
                : $"ERR Error in ACL SETUSER modifier '{rule}': {exception.Message}");
        }
    }

    public void DeleteUsers(CommandContext context)
    {
        var names = GetArguments(context).Distinct(StringComparer.Ordinal).Where(name => FindLatest(name) is not null).ToArray();
        if (names.Contains(User.DefaultName))
        {
            context.Fail("ERR The 'default' user cannot be removed"u8);
        }
        else if (names.Length == 0 || TryChange(context, [.. names.Select(name => new UserChange(name, null))]))
        {
            context.Reply.WriteInteger(names.Length);
        }
    }

    public void Load(CommandContext context)
    {
        if (configured.FilePath is null)
        {
            context.Fail(NoFileError);
            return;
        }

        try
        {
            var loaded = configured.Read();
            var removed = server.Users.ResolveAll(LatestChanges).Select(user => user.Name)
                .Except(loaded.Select(change => change.Name), StringComparer.Ordinal);
            if (TryChange(context, [.. loaded, .. removed.Select(name => new UserChange(name, null))]))
            {
                context.Reply.WriteOk();
                DisconnectNamedUsers();
            }
        }
        catch (RuleException exception)
        {
            context.Fail($"ERR {exception.Message} No users were changed");
        }
    }

    public void Save(CommandContext context)
    {
        if (configured.FilePath is not { } path)
        {
            context.Fail(NoFileError);
            return;
        }

        if (server.Services.UserLog?.HasPendingChange((Session)context.Client) == true)
        {
            context.Fail("ERR The ACL changes in this transaction are not committed yet. Send ACL SAVE after EXEC"u8);
            return;
        }

        try
        {
            AclFile.Write(path, server.Users.ResolveAll(server.Users.RaftChanges));
            context.Reply.WriteOk();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            context.Fail(Encoding.UTF8.GetBytes($"ERR There was an error trying to save the ACLs: {exception.Message}"));
        }
    }

    private static string[] GetArguments(CommandContext context) =>
        [.. Enumerable.Range(2, context.Count - 2).Select(index => AclText.Decode(context[index]))];

    private User? FindLatest(string name) => server.Users.Resolve(name, LatestChanges);

    /// <summary>Disconnects all clients that aren't authenticated as the default user, as Redis does after ACL LOAD.</summary>
    /// <remarks>This step is skipped in a Raft group, where every node applies the load as a series of individual user changes.</remarks>
    private void DisconnectNamedUsers()
    {
        if (server.Services.UserLog is null)
        {
            Array.ForEach([.. server.Sessions.All.Where(session => session.User.Name != User.DefaultName)], clients.Disconnect);
        }
    }

    private bool TryChange(CommandContext context, IReadOnlyList<UserChange> changes)
    {
        if (server.Services.UserLog is { } log)
        {
            log.Propose(context, changes);
        }
        else
        {
            configured.Change(changes);
        }

        return !context.HasFailed;
    }
}
