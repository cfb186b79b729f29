using System.Buffers.Text;
using System.Text;
using RaftNode.Commands;
using RedisLib.Resp;

namespace RaftNode.Server.Sessions;

/// <summary>The commands that a client has queued since MULTI.</summary>
internal sealed class Transaction
{
    /// <summary>The memory that a request takes beside its strings, in bytes: two arrays and its place in the list.</summary>
    private const int RequestBytes = 80;

    /// <summary>The memory that a string takes beside its text, in bytes: where it begins and how long it is.</summary>
    private const int ArgumentBytes = 8;

    /// <summary>The command that executes what is queued.</summary>
    public const string ExecName = "exec";

    /// <summary>The command that discards a transaction.</summary>
    public const string DiscardName = "discard";

    /// <summary>The flags that allow a command in some state of the server. A transaction has them only if all its commands do.</summary>
    private const CommandFlags Allowances = CommandFlags.Stale | CommandFlags.Loading;

    private readonly List<RespRequest> _requests = [];
    private CommandFlags _lacking;

    /// <summary>The error of EXEC after <see cref="HasFailed"/>.</summary>
    public static ReadOnlySpan<byte> Failed => "EXECABORT Transaction discarded because of previous errors."u8;

    /// <summary>Whether a command was refused when it was queued, so that EXEC is to refuse all of them.</summary>
    public bool HasFailed { get; set; }

    public IReadOnlyList<RespRequest> Requests => _requests;

    /// <summary>The memory that the queue takes, in bytes; it counts for <c>client-query-buffer-limit</c>.</summary>
    public long Bytes { get; private set; }

    /// <summary>The flags of all queued commands together.</summary>
    public CommandFlags Flags { get; private set; }

    /// <summary>The database of the last queued SELECT, or null if there is none.</summary>
    public int? SelectedDatabase { get; private set; }

    public void Queue(in RespRequest request, CommandFlags flags)
    {
        if (request.Count == 2 && Ascii.EqualsIgnoreCase(request[0], "SELECT"u8) && Utf8Parser.TryParse(request[1], out int number, out _))
        {
            SelectedDatabase = number;
        }

        Flags |= flags;
        _lacking |= Allowances & ~flags;
        _requests.Add(request.Copy());
        Bytes += request.Bytes + RequestBytes + ((long)ArgumentBytes * request.Count);
    }

    /// <summary>Whether a command is queued, and executed by EXEC.</summary>
    public static bool Queues(Session session, Command command) =>
        session.Transaction is not null && !command.Flags.Has(CommandFlags.NoQueue);

    /// <summary>Returns the flags of a command; those of EXEC include the flags of the queued commands.</summary>
    public static CommandFlags FlagsOf(Session session, Command command) =>
        session.Transaction is { } transaction && command.Name == ExecName
            ? (command.Flags | transaction.Flags) & ~transaction._lacking
            : command.Flags;

    /// <summary>Whether a transaction is over after a command, one way or another.</summary>
    public static bool IsEndedBy(Command command) => command.Name is ExecName or DiscardName or "quit" or "reset";
}
