using System.Text;
using RaftNode.Persistence.Aof;
using RaftNode.Server.Replay;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Logging;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Persistence.AppendOnly;

/// <summary>Executes the commands in one AOF file. An unsupported command aborts startup because skipping it would lose data.</summary>
internal sealed class AofCommandExecutor(ServerContext server, string fileName)
{
    private const string RecoveryHint = "If another server wrote the file, run BGREWRITEAOF on that server with aof-use-rdb-preamble yes "
        + "while no clients are writing, and then copy the files again";

    /// <summary>
    /// The prefixes of errors that are caused by the state of the data rather than by an invalid command. Redis also ignores these errors
    /// during replay.
    /// </summary>
    private static readonly string[] DataErrors =
    [
        "WRONGTYPE", "NOGROUP", "BUSY", "INVALIDOBJ", "ERR no such key", "ERR resulting score", "ERR The ID specified",
        "ERR The entries_added specified", "ERR The stream has exhausted", "ERR The XGROUP subcommand requires the key",
    ];

    private readonly Session _session = Session.CreateForReplay();
    private readonly RespWriter _reply = new();

    /// <summary>Gets the number of commands that failed with an error that can be ignored.</summary>
    public long Errors { get; private set; }

    /// <summary>Validates the name and argument count of a command before it is queued in a transaction.</summary>
    /// <exception cref="AofException">The command is unknown or has the wrong number of arguments.</exception>
    public void CheckKnown(in RespRequest request, long offset)
    {
        var command = server.Services.Commands.Full.Find(request);
        if (command?.Accepts(request.Count) != true && CompatibilityCommands.Find(request[0]) is null)
        {
            throw CreateException(offset, server.Services.Dispatcher.Replay(_session, request, _reply)!);
        }
    }

    /// <summary>Executes a command from the AOF, which may have been written by this server or by a newer Redis version.</summary>
    /// <exception cref="AofException">The command isn't supported.</exception>
    public void Execute(in RespRequest request, long offset)
    {
        _reply.Clear();
        var rejection = server.Services.Dispatcher.Replay(_session, request, _reply);
        if (rejection is null && _reply.Written.Span is not [(byte)'-', ..])
        {
            return;
        }

        var error = rejection ?? Encoding.UTF8.GetString(_reply.Written.Span[1..]).TrimEnd();
        if (rejection is null && IsDataError(request, error))
        {
            if (Errors++ == 0)
            {
                server.Log.AofError(fileName, offset, error);
            }
        }
        else if (!TryExecuteNewer(request))
        {
            throw CreateException(offset, rejection ?? $"{error} ({Encoding.UTF8.GetString(request[0]).ToUpperInvariant()})");
        }
    }

    /// <summary>
    /// Returns whether an error was caused by the data and can be ignored. AOF files from old Redis versions contain scripts and commands
    /// that had failed. For commands that take options, only known errors are ignored, because an unsupported option can cause any error.
    /// </summary>
    private bool IsDataError(in RespRequest request, string error) => server.Services.Commands.Full.Find(request)! switch
    {
        { Name: "eval" or "evalsha" } => true,
        { Name: "select" or "move" or "swapdb" } => false,
        { Arity: > 0 } => !error.StartsWith("ERR syntax", StringComparison.Ordinal),
        _ => DataErrors.Any(start => error.StartsWith(start, StringComparison.Ordinal)),
    };

    private bool TryExecuteNewer(in RespRequest request) =>
        CompatibilityCommands.TryExecute(request, new ReplayContext(server.Propagation, server.Services.Dispatcher, _session));

    private AofException CreateException(long offset, string error) =>
        new($"The request at offset {offset} of the append only file {fileName} cannot be executed: {error.TrimEnd()}. "
            + (error.StartsWith("ERR DB index", StringComparison.Ordinal) ? "Increase the 'databases' setting" : RecoveryHint));
}
