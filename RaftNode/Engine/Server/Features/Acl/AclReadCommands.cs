using System.Security.Cryptography;
using RaftNode.Acl;
using RaftNode.Commands;
using RaftNode.Commands.Introspection;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Acl;

/// <summary>Implements the read-only ACL subcommands, such as LIST, GETUSER and DRYRUN.</summary>
internal sealed class AclReadCommands(ServerContext server)
{
    // These defaults and limits match Redis.
    private const long DefaultPasswordBits = 256;
    private const long MaxPasswordBits = 4096;
    private const long DefaultLogEntries = 10;
    private const int MaxQuotedBytes = 128;

    public static void WhoAmI(CommandContext context) => Write(context.Reply, ((Session)context.Client).User.Name);

    public static void GeneratePassword(CommandContext context)
    {
        var bits = DefaultPasswordBits;
        if (context.Count == 3 && !context.TryReadInteger(2, out bits))
        {
            return;
        }

        if (bits is <= 0 or > MaxPasswordBits)
        {
            context.Fail(
                $"ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to {MaxPasswordBits}");
            return;
        }

        context.Reply.WriteBulkString(RandomNumberGenerator.GetHexString((int)(bits + 3) / 4, lowercase: true));
    }

    public void List(CommandContext context) => WriteArray(context.Reply, [.. GetUsers(context).Select(user => user.Line)]);

    public void ListUsers(CommandContext context) => WriteArray(context.Reply, [.. GetUsers(context).Select(user => user.Name)]);

    public void ListCategories(CommandContext context)
    {
        if (context.Count == 2)
        {
            WriteArray(context.Reply, [.. CommandFlagNames.Of(~AclCategories.None).Select(word => word[1..])]);
        }
        else if (CommandFlagNames.FindCategory(AclText.Decode(context[2])) is { } category)
        {
            var all = server.Services.Commands.All.SelectMany(command => command.Subcommands.Prepend(command));
            WriteArray(context.Reply, [.. all.Where(command => command.AllCategories.HasFlag(category)).Select(command => command.Name)]);
        }
        else
        {
            context.Fail($"ERR Unknown category '{Errors.Quote(context[2], MaxQuotedBytes)}'");
        }
    }

    public void GetUser(CommandContext context)
    {
        var reply = context.Reply;
        if (FindUser(context) is not { } user)
        {
            reply.WriteNull();
            return;
        }

        reply.WriteMapHeader(3 + GetFieldCount(user.Selectors[0]));
        Write(reply, "flags");
        reply.WriteSetHeader(user.Flags.Length);
        Write(reply, user.Flags);
        Write(reply, "passwords");
        WriteArray(reply, [.. user.Passwords.Hashes]);
        WriteFields(reply, user.Selectors[0]);
        Write(reply, "selectors");
        reply.WriteArrayHeader(user.Selectors.Length - 1);
        foreach (var selector in user.Selectors.Skip(1))
        {
            reply.WriteMapHeader(GetFieldCount(selector));
            WriteFields(reply, selector);
        }
    }

    public void DryRun(CommandContext context)
    {
        var request = context.Request.From(3);
        if (FindUser(context) is not { } user)
        {
            context.Fail($"ERR User '{Errors.Quote(context[2])}' not found");
        }
        else if (server.Services.Commands.Find(request) is not { } command)
        {
            context.Fail($"ERR Command '{Errors.Quote(request[0])}' not found");
        }
        else if (!command.Accepts(request.Count))
        {
            context.Fail(Errors.WrongArity(command.Name));
        }
        else if (server.Services.Permissions.Check(user, command, request, context.Client.Database) is { } denial)
        {
            var (verb, name) =
                (denial.PermissionKind == PermissionKind.Command ? "run" : "access", AclText.Decode(denial.GetObject(request)));
            var denied = denial is { PermissionKind: PermissionKind.Database, Position: 0 }
                ? $"the database of '{name}'"
                : $"the '{name}' {denial.Reason}";
            Write(context.Reply, $"This user has no permissions to {verb} {denied}");
        }
        else
        {
            context.Reply.WriteOk();
        }
    }

    public void Log(CommandContext context)
    {
        var (reply, count) = (context.Reply, DefaultLogEntries);
        if (context.Count == 3 && context.Is(2, "RESET"u8))
        {
            server.Denials.Clear();
            reply.WriteOk();
        }
        else if (context.Count == 2 || context.TryReadInteger(2, out count))
        {
            var entries = server.Denials.Entries.Take(int.CreateSaturating(count)).ToArray();
            reply.WriteArrayHeader(entries.Length);
            foreach (var (kind, times, time, client) in entries)
            {
                reply.WriteMapHeader(7);
                Write(reply, "count");
                reply.WriteInteger(times);
                Write(reply, "reason", kind.Reason, "context", kind.Context, "object", kind.Object, "username", kind.User, "age-seconds");
                reply.WriteDouble((context.Now - time) / 1000.0);
                Write(reply, "client-info");
                reply.WriteBulkString(client);
            }
        }
    }

    private IEnumerable<User> GetUsers(CommandContext context) => server.Users.ResolveAll(GetVisibleChanges(context));

    private User? FindUser(CommandContext context) => server.Users.Resolve(AclText.Decode(context[2]), GetVisibleChanges(context));

    /// <summary>
    /// Returns the user changes that are visible to the calling client. A transaction sees its own uncommitted changes because its reply is
    /// held until they commit. All other requests see only committed changes.
    /// </summary>
    private UserChanges GetVisibleChanges(CommandContext context) =>
        server.Services.UserLog is { } log && log.HasPendingChange((Session)context.Client) ? log.Latest : server.Users.RaftChanges;

    private static int GetFieldCount(Selector selector) => selector.Databases is null ? 3 : 4;

    /// <summary>
    /// Writes the fields of a selector for ACL GETUSER. The <c>databases</c> field is a Valkey extension, so it is included only if the
    /// selector restricts database access.
    /// </summary>
    private static void WriteFields(RespWriter reply, Selector selector)
    {
        Write(reply, "commands", selector.Commands.ToString(), "keys", selector.KeyRules, "channels", selector.ChannelRules);
        if (selector.Databases is { } databases)
        {
            Write(reply, "databases", databases == DatabaseRule.None ? "" : $"{databases}");
        }
    }

    private static void WriteArray(RespWriter reply, string[] texts)
    {
        reply.WriteArrayHeader(texts.Length);
        Write(reply, texts);
    }

    private static void Write(RespWriter reply, params string[] texts) =>
        Array.ForEach(texts, text => reply.WriteBulkString(AclText.Encode(text)));
}
