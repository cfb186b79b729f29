using System.Text;
using RaftNode.Acl;
using RaftNode.Commands;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Acl;

/// <summary>Implements the ACL subcommands that modify users or write the ACL file: SETUSER, DELUSER, LOAD and SAVE.</summary>
internal sealed class AclChanges(ServerContext server, ConfiguredUsers configured, AffectedClients clients)
{
    private const string NoFile =
        "ERR This Redis instance is not configured to use an ACL file. Set aclfile, or use CONFIG REWRITE to save the users in redis.conf";

    private UserChanges LatestChanges => server.Services.UserLog?.Latest ?? server.Users.OfGroup;

    public void SetUser(CommandContext context)
    {
        var (words, reader) = (ArgumentsOf(context), configured.Reader);
        try
        {
            var user = reader.Apply(FindLatest(words[0]) ?? reader.Create(words[0]), words[1..]);
            if (TryChange(context, [new UserChange(user.Name, user)]))
            {
                context.Reply.WriteOk();
            }
        }
        catch (RuleException problem)
        {
            var rule = Errors.Repeated(AclText.Encode(problem.Rule is ['<', ..] ? "<(redacted)" : problem.Rule ?? ""));
            context.Fail(problem.Rule is null ? $"ERR {problem.Message}"
                : problem.Message == RuleReader.Unmatched ? $"ERR {problem.Message} starting at '{rule}'."
                : $"ERR Error in ACL SETUSER modifier '{rule}': {problem.Message}");
        }
    }

    public void DeleteUsers(CommandContext context)
    {
        var names = ArgumentsOf(context).Distinct(StringComparer.Ordinal).Where(name => FindLatest(name) is not null).ToArray();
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
            context.Fail(NoFile);
            return;
        }

        try
        {
            var loaded = configured.Read();
            var gone = server.Users.ResolveAll(LatestChanges).Select(user => user.Name)
                .Except(loaded.Select(change => change.Name), StringComparer.Ordinal);
            if (TryChange(context, [.. loaded, .. gone.Select(name => new UserChange(name, null))]))
            {
                context.Reply.WriteOk();
                DisconnectNamedUsers();
            }
        }
        catch (RuleException problem)
        {
            context.Fail($"ERR {problem.Message} No users were changed");
        }
    }

    public void Save(CommandContext context)
    {
        if (configured.FilePath is not { } path)
        {
            context.Fail(NoFile);
            return;
        }

        if (server.Services.UserLog?.HasPendingChange((Session)context.Client) == true)
        {
            context.Fail("ERR The ACL changes in this transaction are not committed yet. Send ACL SAVE after EXEC"u8);
            return;
        }

        try
        {
            UserFile.Write(path, server.Users.ResolveAll(server.Users.OfGroup));
            context.Reply.WriteOk();
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            context.Fail(Encoding.UTF8.GetBytes($"ERR There was an error trying to save the ACLs: {problem.Message}"));
        }
    }

    private static string[] ArgumentsOf(CommandContext context) =>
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
