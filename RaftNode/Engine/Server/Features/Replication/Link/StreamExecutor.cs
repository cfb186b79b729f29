using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Replay;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>
/// Executes commands and transactions from a master's replication stream. The changes of each transaction are propagated atomically.
/// </summary>
internal sealed class StreamExecutor(ServerContext server)
{
    private readonly RespWriter _reply = new();

    public Session Session { get; } = Session.CreateForReplay();

    /// <summary>Gets or sets the database currently selected by the replication stream.</summary>
    public int Database { get => Session.Database; set => Session.Database = value; }

    /// <summary>
    /// Selects the database given by the snapshot's <c>repl-stream-db</c> field. With chained replication, the stream doesn't start with a
    /// SELECT.
    /// </summary>
    public void SelectFrom(IReadOnlyDictionary<string, string> auxiliary) =>
        Database = int.TryParse(auxiliary.GetValueOrDefault("repl-stream-db"), out var named) ? Math.Max(0, named) : 0;

    /// <summary>
    /// Executes a command or transaction. Keys don't expire during execution, because the master replicates its own expirations.
    /// </summary>
    /// <exception cref="NotAppliedException">A command failed. Earlier commands in the same transaction may have been applied.</exception>
    public void Execute(StreamUnit unit)
    {
        while (unit.TryRead(out var request))
        {
            Validate(request);
        }

        unit.Rewind();
        var wasBatching = server.Propagation.IsBatching;
        server.Propagation.IsBatching = true;
        server.State.UnhideExpired();
        server.Meter.BeginBatch();
        try
        {
            using var replay = new ReplayScope(server.State);
            while (unit.TryRead(out var request))
            {
                Execute(request);
            }
        }
        finally
        {
            server.Propagation.IsBatching = wasBatching;
            server.Propagation.Complete();
        }
    }

    private static string GetName(in RespRequest request) => Errors.Quote(request[0]).ToUpperInvariant();

    /// <summary>
    /// Returns whether a command is allowed in the replication stream. A master can modify data but can't run administrative commands on
    /// this server.
    /// </summary>
    private static bool IsAllowedInStream(Command command) =>
        (command.IsWrite && !ReferenceEquals(command.Group, CommandGroup.Cluster))
        || command.Name is "select" or "publish" or "spublish" or "pfcount"
        || ReferenceEquals(command.Group, CommandGroup.Scripting);

    /// <summary>
    /// Validates a command's name and database numbers, so that these errors are detected before any command in the transaction runs.
    /// </summary>
    private void Validate(in RespRequest request)
    {
        var isKnown = server.Services.Commands.Full.Find(request) is { } command
            ? IsAllowedInStream(command)
            : CompatibilityCommands.Find(request[0]) is not null;
        if (!isKnown)
        {
            throw new NotAppliedException($"{GetName(request)} is not a supported write command");
        }

        var (first, last) = StreamUnit.Is(request, "SELECT"u8) ? (1, 1)
            : StreamUnit.Is(request, "SWAPDB"u8) ? (1, 2)
            : StreamUnit.Is(request, "MOVE"u8) ? (2, 2)
            : StreamUnit.Is(request, "COPY"u8) ? (4, 5)
            : (1, 0);
        for (var i = first; i <= last && i < request.Count; i++)
        {
            CheckDatabase(int.TryParse(request[i], out var number) ? number : 0);
        }
    }

    private void CheckDatabase(int number)
    {
        if (number >= server.Databases.Count)
        {
            throw new NotAppliedException($"the master uses database {number}. Increase the 'databases' setting");
        }
    }

    private void Execute(in RespRequest request)
    {
        if (Database >= server.Databases.Count)
        {
            // A snapshot may select an out-of-range database that the master has just emptied. That is only an error if the stream keeps
            // using it.
            Database = StreamUnit.Is(request, "SELECT"u8) ? 0 : Database;
            CheckDatabase(Database);
        }

        _reply.Clear();
        var error = server.Services.Dispatcher.Replay(Session, request, _reply)
            ?? (_reply.Written.Span is [(byte)'-', .. var text] ? Encoding.UTF8.GetString(text).TrimEnd() : null);
        if (error is not null
            && !CompatibilityCommands.TryExecute(request, new ReplayContext(server.Propagation, server.Services.Dispatcher, Session)))
        {
            // Don't report the "unknown command" error, because it would include application data.
            var cause = server.Services.Commands.Full.Find(request) is null ? "unexpected options or key types" : error;
            throw new NotAppliedException($"{GetName(request)} failed in database {Database}: {cause}");
        }
    }
}
