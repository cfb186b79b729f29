using System.Buffers.Text;
using System.Text;
using RaftNode.Commands;
using RedisLib.Resp;

namespace RaftNode.Server.Sessions;

/// <summary>Holds the commands that a client has queued since MULTI.</summary>
internal sealed class Transaction
{
    /// <summary>The memory overhead of a queued request, in bytes: two arrays and a list entry.</summary>
    private const int RequestBytes = 80;

    /// <summary>The memory overhead of each argument, in bytes: its offset and its length.</summary>
    private const int ArgumentBytes = 8;

    /// <summary>The name of the command that executes a transaction.</summary>
    public const string ExecName = "exec";

    /// <summary>The name of the command that discards a transaction.</summary>
    public const string DiscardName = "discard";

    /// <summary>
    /// The flags that allow a command to run while the server is stale or loading. A transaction has such a flag only if all its commands
    /// have it.
    /// </summary>
    private const CommandFlags AllowFlags = CommandFlags.Stale | CommandFlags.Loading;

    private readonly List<RespRequest> _requests = [];
    private CommandFlags _missingFlags;

    /// <summary>Gets the error that EXEC returns if <see cref="HasFailed"/> is true.</summary>
    public static ReadOnlySpan<byte> Failed => "EXECABORT Transaction discarded because of previous errors."u8;

    /// <summary>
    /// Gets or sets a value indicating whether a command was rejected while being queued, in which case EXEC aborts the transaction.
    /// </summary>
    public bool HasFailed { get; set; }

    public IReadOnlyList<RespRequest> Requests => _requests;

    /// <summary>Gets the memory used by the queued commands, in bytes. It counts toward <c>client-query-buffer-limit</c>.</summary>
    public long Bytes { get; private set; }

    /// <summary>Gets the combined flags of all queued commands.</summary>
    public CommandFlags Flags { get; private set; }

    /// <summary>Gets the database of the last queued SELECT, or null if there is none.</summary>
    public int? SelectedDatabase { get; private set; }

    public void Queue(in RespRequest request, CommandFlags flags)
    {
        if (request.Count == 2 && Ascii.EqualsIgnoreCase(request[0], "SELECT"u8) && Utf8Parser.TryParse(request[1], out int number, out _))
        {
            SelectedDatabase = number;
        }

        Flags |= flags;
        _missingFlags |= AllowFlags & ~flags;
        _requests.Add(request.Copy());
        Bytes += request.Bytes + RequestBytes + ((long)ArgumentBytes * request.Count);
    }

    /// <summary>Returns whether a command should be queued in the client's transaction instead of being executed immediately.</summary>
    public static bool ShouldQueue(Session session, Command command) =>
        session.Transaction is not null && !command.Flags.Has(CommandFlags.NoQueue);

    /// <summary>Returns the effective flags of a command. For EXEC, they include the flags of the queued commands.</summary>
    public static CommandFlags GetFlags(Session session, Command command) =>
        session.Transaction is { } transaction && command.Name == ExecName
            ? (command.Flags | transaction.Flags) & ~transaction._missingFlags
            : command.Flags;

    /// <summary>Returns whether a command ends the current transaction by executing or discarding it.</summary>
    public static bool IsEndedBy(Command command) => command.Name is ExecName or DiscardName or "quit" or "reset";
}
