using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Replay;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>Executes the units of a master's stream. The changes of a unit reach this server's logs together.</summary>
internal sealed class StreamExecutor(ServerContext server)
{
    private readonly RespWriter _reply = new();

    public Session Session { get; } = Session.OfLog();

    /// <summary>The database that the stream has selected.</summary>
    public int Database { get => Session.Database; set => Session.Database = value; }

    /// <summary>Selects the database that a snapshot names. The stream of a master that is a replica begins without SELECT.</summary>
    public void SelectFrom(IReadOnlyDictionary<string, string> auxiliary) =>
        Database = int.TryParse(auxiliary.GetValueOrDefault("repl-stream-db"), out var named) ? Math.Max(0, named) : 0;

    /// <summary>Executes a unit. Keys do not expire meanwhile: the master has sent the removals that it made.</summary>
    /// <exception cref="NotAppliedException">A command has failed. Those before it in its transaction may have taken effect.</exception>
    public void Execute(StreamUnit unit)
    {
        while (unit.TryRead(out var request))
        {
            CheckKnown(request);
        }

        unit.Rewind();
        var wasGathering = server.Propagation.IsGathering;
        server.Propagation.IsGathering = true;
        server.State.ShowEnded();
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
            server.Propagation.IsGathering = wasGathering;
            server.Propagation.Complete();
        }
    }

    private static string NameOf(in RespRequest request) => Errors.Repeated(request[0]).ToUpperInvariant();

    /// <summary>A master changes data. It does not administer this server.</summary>
    private static bool IsOfStream(Command command) =>
        (command.IsWrite && !ReferenceEquals(command.Group, CommandGroup.Cluster))
        || command.Name is "select" or "publish" or "spublish" or "pfcount"
        || ReferenceEquals(command.Group, CommandGroup.Scripting);

    /// <summary>Finds the failures that can be known before any command of a transaction runs.</summary>
    private void CheckKnown(in RespRequest request)
    {
        var isKnown = server.Services.Commands.Whole.Find(request) is { } command
            ? IsOfStream(command)
            : NewerCommands.Find(request[0]) is not null;
        if (!isKnown)
        {
            throw new NotAppliedException($"{NameOf(request)} is no write command of this server");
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
            throw new NotAppliedException($"the master uses database {number}. Raise the setting databases");
        }
    }

    private void Execute(in RespRequest request)
    {
        if (Database >= server.Databases.Count)
        {
            // A snapshot may name a database that the master has just emptied. It counts only if the stream goes on there.
            Database = StreamUnit.Is(request, "SELECT"u8) ? 0 : Database;
            CheckDatabase(Database);
        }

        _reply.Clear();
        var error = server.Services.Dispatcher.Replay(Session, request, _reply)
            ?? (_reply.Written.Span is [(byte)'-', .. var text] ? Encoding.UTF8.GetString(text).TrimEnd() : null);
        if (error is not null
            && !NewerCommands.TryExecute(request, new ReplayedData(server.Propagation, server.Services.Dispatcher, Session)))
        {
            // The error of an unknown command would quote the application's data.
            var cause = server.Services.Commands.Whole.Find(request) is null ? "its options or its keys' types are unexpected" : error;
            throw new NotAppliedException($"{NameOf(request)} has failed in database {Database}: {cause}");
        }
    }
}
