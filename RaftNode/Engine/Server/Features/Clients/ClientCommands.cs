using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Clients;

/// <summary>
/// Implements the CLIENT subcommands that inspect and manage connections. See https://redis.io/docs/latest/commands/?group=connection
/// </summary>
/// <param name="server">The server that owns the client sessions and their pending replies.</param>
/// <param name="pause">The guard that implements CLIENT PAUSE.</param>
internal sealed class ClientCommands(ServerContext server, ClientPause pause)
{
    private const CommandFlags Flags = CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale;
    private const CommandFlags AdminFlags = Flags | CommandFlags.Admin;
    private const string ListTypes = "NORMAL | MASTER | REPLICA | PUBSUB";
    private const string KillTypes = "NORMAL | MASTER | PRIMARY | SLAVE | REPLICA | PUBSUB";

    private static readonly string[] Help =
    [
        "CLIENT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
        "CACHING (YES|NO)",
        "    Enable/disable tracking of the keys for next command in OPTIN/OPTOUT modes.",
        "CAPA <capability> [<capability> ...]",
        "    Announce the capabilities of the client.",
        "GETREDIR",
        "    Return the client ID we are redirecting to when tracking is enabled.",
        "GETNAME",
        "    Return the name of the current connection.",
        "ID",
        "    Return the ID of the current connection.",
        "INFO",
        "    Return information about the current client connection.",
        "KILL <ip:port>",
        "    Kill connection made from <ip:port>.",
        "KILL <option> <value> [<option> <value> [...]]",
        "    Kill connections. Options are:",
        "    * ADDR (<ip:port>|<unixsocket>:0)",
        "      Kill connections made from the specified address",
        "    * LADDR (<ip:port>|<unixsocket>:0)",
        "      Kill connections made to specified local address",
        "    * TYPE (NORMAL|MASTER|REPLICA|PUBSUB)",
        "      Kill connections by type.",
        "    * USER <username>",
        "      Kill connections authenticated by <username>.",
        "    * SKIPME (YES|NO)",
        "      Skip killing current connection (default: yes).",
        "    * MAXAGE <seconds>, IDLE <seconds>",
        "      Kill connections that have been open, or idle, for at least that long.",
        "    * ID <id> [<id> ...], NAME <name>, IP <ip>, DB <db>, LIB-NAME <name>, LIB-VER <version>, FLAGS <flags>, CAPA <flags>",
        "      Kill connections by these fields of CLIENT LIST.",
        "    Prefix an option other than SKIPME, MAXAGE and IDLE with NOT- to negate it.",
        "LIST [options ...]",
        "    Return information about client connections. Takes the options of KILL, but SKIPME defaults to no.",
        "UNPAUSE",
        "    Stop the current client pause, resuming traffic.",
        "PAUSE <timeout> [WRITE|ALL]",
        "    Suspend all, or just write, clients for <timeout> milliseconds.",
        "REPLY (ON|OFF|SKIP)",
        "    Control the replies sent to the current connection.",
        "SETNAME <name>",
        "    Assign the name <name> to the current connection.",
        "SETINFO (LIB-NAME|LIB-VER) <value>",
        "    Set the name or version of the client library.",
        "UNBLOCK <clientid> [TIMEOUT|ERROR]",
        "    Unblock the specified blocked client.",
        "TRACKING (ON|OFF) [REDIRECT <id>] [BCAST] [PREFIX <prefix> [...]]",
        "         [OPTIN] [OPTOUT] [NOLOOP]",
        "    Control server assisted client side caching.",
        "TRACKINGINFO",
        "    Report tracking status for the current connection.",
        "NO-EVICT (ON|OFF)",
        "    Protect current client connection from eviction.",
        "NO-TOUCH (ON|OFF)",
        "    Keep the commands of this connection from updating the LRU and LFU data of keys.",
        "HELP",
        "    Prints this help.",
    ];

    private readonly SessionTable _sessions = server.Sessions;
    private readonly ClientInfoFormatter _description = new(server);

    public IEnumerable<Command> Definitions =>
    [
        new("client", -2, CommandFlags.None, KeySpecification.None, static _ => { })
        {
            Summary = "A container for client connection commands", Since = "2.4.0", Complexity = "Depends on subcommand.",
            Subcommands =
                [.. Subcommands.Concat(ClientOptionCommands.Definitions).OrderBy(definition => definition.Name, StringComparer.Ordinal)],
            Categories = AclCategories.None,
        },
    ];

    private IReadOnlyList<Command> Subcommands =>
    [
        new("client|getname", 2, Flags, KeySpecification.None, ReplyName)
        {
            Summary = "Get the current connection name", Since = "2.6.9", Complexity = "O(1)",
        },
        new("client|help", 2, CommandFlags.Loading | CommandFlags.Stale, KeySpecification.None,
            static context => context.Reply.WriteHelp(Help))
        {
            Summary = "Show helpful text about the different subcommands", Since = "5.0.0", Complexity = "O(1)",
        },
        new("client|id", 2, Flags, KeySpecification.None, static context => context.Reply.WriteInteger(context.Client.Id))
        {
            Summary = "Returns the client ID for the current connection", Since = "5.0.0", Complexity = "O(1)",
        },
        new("client|info", 2, Flags, KeySpecification.None, context => ReplyList(context, [(Session)context.Client]))
        {
            Summary = "Returns information about the current client connection.", Since = "6.2.0", Complexity = "O(1)",
            Tips = ["nondeterministic_output"],
        },
        new("client|kill", -3, AdminFlags, KeySpecification.None, Kill)
        {
            Summary = "Kill the connection of a client", Since = "2.4.0", Complexity = "O(N) where N is the number of clients",
            Arguments = $"(ip-port | ([ID client-id:integer...] | [TYPE ({KillTypes})] | {ClientFilter.GetSyntax(KillTypes, " | ")})...)",
        },
        new("client|list", -2, AdminFlags, KeySpecification.None, List)
        {
            Summary = "Get the list of client connections", Since = "2.4.0", Complexity = "O(N) where N is the number of clients",
            Arguments = $"[TYPE ({ListTypes})] [ID client-id:integer...] {ClientFilter.GetSyntax(ListTypes, " ")}",
            Difference = "Lists each client only once, even if its ID is specified more than once.",
            Tips = ["nondeterministic_output"],
        },
        new("client|pause", -3, AdminFlags, KeySpecification.None, Pause)
        {
            Summary = "Stop processing commands from clients for some time", Since = "2.9.50", Complexity = "O(1)",
            Arguments = "timeout:integer [WRITE | ALL]",
        },
        new("client|reply", 3, Flags, KeySpecification.None, SetReplies)
        {
            Summary = "Instruct the server whether to reply to commands", Since = "3.2.0", Complexity = "O(1)",
            Arguments = "(ON | OFF | SKIP)",
        },
        new("client|setname", 3, Flags, KeySpecification.None, SetName)
        {
            Summary = "Set the current connection name", Since = "2.6.9", Complexity = "O(1)",
            Arguments = "connection-name",
            Difference = ClientNames.Difference,
        },
        new("client|unblock", -3, AdminFlags, KeySpecification.None, Unblock)
        {
            Summary = "Unblock a client blocked in a blocking command from a different connection", Since = "5.0.0",
            Complexity = "O(log N) where N is the number of clients",
            Arguments = "client-id:integer [TIMEOUT | ERROR]",
        },
        new("client|unpause", 2, AdminFlags, KeySpecification.None, Unpause)
        {
            Summary = "Resume processing of clients that were paused", Since = "6.2.0",
            Complexity = "O(N) where N is the number of paused clients",
        },
    ];

    private static void ReplyName(CommandContext context)
    {
        var name = ((Session)context.Client).Name;
        if (name.Length == 0)
        {
            context.Reply.WriteNull();
        }
        else
        {
            context.Reply.WriteBulkString(name);
        }
    }

    private static void SetName(CommandContext context)
    {
        if (ClientNames.Validate(context[2]) is { IsEmpty: false } error)
        {
            context.Fail(error);
            return;
        }

        ((Session)context.Client).Name = Encoding.UTF8.GetString(context[2]);
        context.Reply.WriteOk();
    }

    private void List(CommandContext context)
    {
        if (new ClientFilter(server.Sessions, server.Users, server.Tracking, context, isKill: false).Select() is { } listed)
        {
            ReplyList(context, listed);
        }
    }

    private void ReplyList(CommandContext context, IEnumerable<Session> listed)
    {
        var text = new StringBuilder("txt:");
        foreach (var session in listed)
        {
            text.Append(_description.Format(session, context)).Append('\n');
        }

        context.Reply.WriteVerbatimString(Encoding.UTF8.GetBytes(text.ToString()));
    }

    private void Kill(CommandContext context)
    {
        var caller = (Session)context.Client;
        if (context.Count == 3)
        {
            var address = Encoding.UTF8.GetString(context[2]);
            if (Kill([.. _sessions.All.Where(session => session.Socket.RemoteAddress == address)], caller) > 0)
            {
                context.Reply.WriteOk();
            }
            else
            {
                context.Fail("ERR No such client"u8);
            }
        }
        else if (new ClientFilter(server.Sessions, server.Users, server.Tracking, context, isKill: true).Select() is { } selected)
        {
            context.Reply.WriteInteger(Kill(selected, caller));
        }
    }

    private int Kill(Session[] killed, Session caller)
    {
        foreach (var session in killed)
        {
            if (session == caller)
            {
                server.Outputs.CloseAfterReply(session);
            }
            else
            {
                // Close the connection immediately. Otherwise, elements pushed later in this event loop iteration could be delivered to the
                // killed client and lost.
                server.Services.Sockets.Close(session);
            }
        }

        return killed.Length;
    }

    private void Pause(CommandContext context)
    {
        if (context.Count > 4)
        {
            context.FailSubcommand();
            return;
        }

        if (context.Count == 4 && !context.Is(3, "ALL"u8) && !context.Is(3, "WRITE"u8))
        {
            context.Fail("ERR CLIENT PAUSE mode must be WRITE or ALL"u8);
            return;
        }

        if (!context.TryReadInteger(2, "ERR timeout is not an integer or out of range"u8, out var milliseconds))
        {
            return;
        }

        if (milliseconds < 0)
        {
            context.Fail("ERR timeout is negative"u8);
            return;
        }

        if (milliseconds > long.MaxValue - context.Now)
        {
            context.Fail("ERR timeout is out of range"u8);
            return;
        }

        pause.Begin(context.Now + milliseconds, pausesAll: context.Count == 3 || context.Is(3, "ALL"u8));
        context.Reply.WriteOk();
    }

    private void Unpause(CommandContext context)
    {
        pause.End();
        context.Reply.WriteOk();
    }

    private void SetReplies(CommandContext context)
    {
        var session = (Session)context.Client;
        if (context.Is(2, "ON"u8))
        {
            session.Replies = ReplyMode.On;
            server.Outputs.GetWriter(session).WriteOk();
        }
        else if (context.Is(2, "OFF"u8))
        {
            session.Replies = ReplyMode.Off;
        }
        else if (context.Is(2, "SKIP"u8))
        {
            session.Replies = session.Replies == ReplyMode.Off ? ReplyMode.Off : ReplyMode.SkipNext;
        }
        else
        {
            context.Fail(Errors.Syntax);
        }
    }

    private void Unblock(CommandContext context)
    {
        if (context.Count > 4)
        {
            context.FailSubcommand();
            return;
        }

        if (context.Count == 4 && !context.Is(3, "TIMEOUT"u8) && !context.Is(3, "ERROR"u8))
        {
            context.Fail("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR"u8);
            return;
        }

        if (context.TryReadInteger(2, out var id))
        {
            var withError = context.Count == 4 && context.Is(3, "ERROR"u8);
            context.Reply.WriteInteger(_sessions.Find(id) is { } session && server.Blocked.TryUnblock(session, withError) ? 1 : 0);
        }
    }
}
