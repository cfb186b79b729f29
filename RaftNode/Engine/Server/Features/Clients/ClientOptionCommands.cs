using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Clients;

/// <summary>Implements the CLIENT subcommands that set an option on the calling connection.</summary>
internal static class ClientOptionCommands
{
    private const CommandFlags Flags = CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale;

    public static IEnumerable<Command> Definitions { get; } =
    [
        new("client|capa", -3, Flags | CommandFlags.AllowBusy, KeySpecification.None, SetCapabilities)
        {
            Summary = "Announce the capabilities of the client", Since = "8.0.0", Complexity = "O(1)",
            Arguments = "capability...",
            Difference = "This is a Valkey command. CLIENT LIST shows the `redirect` capability, but the server never sends `REDIRECT`.",
        },
        new("client|no-evict", 3, Flags | CommandFlags.Admin, KeySpecification.None,
            static context => SetFlag(context, isOn => GetOptions(context).IsNoEvict = isOn))
        {
            Summary = "Set client eviction mode for the current connection", Since = "7.0.0", Complexity = "O(1)",
            Arguments = "(ON | OFF)",
        },
        new("client|no-touch", 3, Flags, KeySpecification.None,
            static context => SetFlag(context, context.SetNoTouch))
        {
            Summary = "Choose whether the connection's commands update the LRU and LFU data of keys", Since = "7.2.0", Complexity = "O(1)",
            Arguments = "(ON | OFF)",
            Difference = "Doesn't apply to commands that a Raft follower forwards to the leader.",
        },
        new("client|setinfo", 4, Flags, KeySpecification.None, SetInfo)
        {
            Summary = "Set the name or version of the client library", Since = "7.2.0", Complexity = "O(1)",
            Arguments = "(LIB-NAME libname | LIB-VER libver)",
            Tips = ["request_policy:all_nodes", "response_policy:all_succeeded"],
            Difference = $"Values are limited to {ClientNames.MaxBytes} bytes.",
        },
    ];

    private static ClientOptions GetOptions(CommandContext context) => ((Session)context.Client).GetState<ClientOptions>();

    private static void SetFlag(CommandContext context, Action<bool> set)
    {
        if (!context.Is(2, "ON"u8) && !context.Is(2, "OFF"u8))
        {
            context.Fail(Errors.Syntax);
            return;
        }

        set(context.Is(2, "ON"u8));
        context.Reply.WriteOk();
    }

    /// <summary>Implements CLIENT CAPA. Unknown capabilities are ignored, as in Valkey.</summary>
    private static void SetCapabilities(CommandContext context)
    {
        if (Enumerable.Range(2, context.Count - 2).Any(i => context.Is(i, "redirect"u8)))
        {
            GetOptions(context).Capabilities = ClientOptions.RedirectCapability;
        }

        context.Reply.WriteOk();
    }

    private static void SetInfo(CommandContext context)
    {
        var (attribute, isName) = (Errors.Quote(context[2]), context.Is(2, "LIB-NAME"u8));
        if (!isName && !context.Is(2, "LIB-VER"u8))
        {
            context.Fail($"ERR Unrecognized option '{attribute}'");
        }
        else if (context[3].Length > ClientNames.MaxBytes)
        {
            context.Fail($"ERR {attribute} cannot be longer than {ClientNames.MaxBytes} bytes.");
        }
        else if (!ClientNames.Validate(context[3]).IsEmpty)
        {
            context.Fail($"ERR {attribute} cannot contain spaces, newlines or special characters.");
        }
        else
        {
            var (options, value) = (GetOptions(context), Encoding.ASCII.GetString(context[3]));
            (options.LibraryName, options.LibraryVersion) = isName ? (value, options.LibraryVersion) : (options.LibraryName, value);
            context.Reply.WriteOk();
        }
    }
}
