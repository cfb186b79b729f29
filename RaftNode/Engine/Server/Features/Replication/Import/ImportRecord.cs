using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Core;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Replication.Import;

/// <summary>Stores the <see cref="ImportState"/> in the Raft log, as RAFT.IMPORT records, and in snapshots.</summary>
/// <remarks>
/// The leader adds a state change to the pending effects, so the data and its replication offset are committed in the same entry.
/// </remarks>
internal sealed class ImportRecord(ServerCore server) : IRaftField
{
    /// <summary>Gets the import state that matches the current data. On the leader, this state may not be committed yet.</summary>
    public ImportState State { get; private set; } = ImportState.None;

    /// <summary>Gets whether the log has ever contained a RAFT.IMPORT record.</summary>
    public bool IsInLog { get; private set; }

    /// <summary>Gets or sets a callback that is invoked when the import state changes, except when only the offset advances.</summary>
    public Action Changed { get; set; } = static () => { };

    public string Name => "raft-import";

    public bool IsDataPartial => State.IsLoading;

    public string Text
    {
        get => IsInLog ? State.Text : "";
        set
        {
            var next = ImportState.Parse(value);
            (State, IsInLog) = (next.Master is null ? next with { EndedAt = State.Position } : next, value.Length > 0);
            Changed();
        }
    }

    /// <summary>
    /// Gets the snapshot field that stores <see cref="ImportState.OriginText"/>. That field must be loaded after the main import field.
    /// </summary>
    public IRaftField Origin => new OriginField(this);

    public Command Definition => new("raft.import", -2, CommandFlags.Admin | CommandFlags.NoScript, KeySpecification.None, Replay)
    {
        Summary = "An internal command that records the import's master address and replication offset in the log",
        Since = "7.0.0", Complexity = "O(1)", Arguments = "state-or-offset:string [database:integer [source:string]]",
        Difference = "This command is specific to RaftNode. It is available only when raft.enabled is yes.",
    };

    private static ReadOnlySpan<byte> CommandName => "RAFT.IMPORT"u8;

    public void Set(ImportState state)
    {
        Text = state.Text;
        Add(CommandName, Encoding.UTF8.GetBytes(Text));
        if (state is { Source: { } source, Position: not null })
        {
            // Log the source in a separate offset record, because the serialized state doesn't include it.
            State = State with { Source = source };
            AddOffset(arguments: 4).WriteBulkString(Encoding.ASCII.GetBytes(source));
        }

        server.Propagation.MarkUrgent();
    }

    public void Advance(long bytes, int database)
    {
        State = State.At(State.Offset + bytes, database);
        AddOffset(arguments: 3);
    }

    /// <summary>Marks the import as loading, and deletes all keys and functions before the master's snapshot is loaded.</summary>
    public void BeginLoad()
    {
        Set(State with { IsLoading = true, Position = null });
        ClearData();
    }

    /// <summary>Ends the import. A partially loaded snapshot is deleted so that it can't be mistaken for complete data.</summary>
    public void End()
    {
        if (State.IsLoading)
        {
            ClearData();
        }

        Set(ImportState.None);
    }

    private void ClearData()
    {
        foreach (var database in server.Databases)
        {
            server.Context.Clear(database, changes: 0);
        }

        server.State.Libraries.Clear();
        Add("FLUSHALL"u8, "ASYNC"u8);
        Add("FUNCTION"u8, "FLUSH"u8);
    }

    private EffectWriter AddOffset(int arguments)
    {
        var effect = server.Propagation.Add(arguments);
        effect.WriteBulkString(CommandName);
        effect.WriteBulkInteger(State.Offset);
        effect.WriteBulkInteger(State.Database);
        return effect;
    }

    private void Add(ReadOnlySpan<byte> command, ReadOnlySpan<byte> argument)
    {
        var effect = server.Propagation.Add(2);
        effect.WriteBulkString(command);
        effect.WriteBulkString(argument);
    }

    private void Replay(CommandContext context)
    {
        if (!((Session)context.Client).IsReplay)
        {
            context.Fail("ERR RAFT.IMPORT is an internal command: use REPLICAOF"u8);
        }
        else if (context.Count == 2)
        {
            Text = Encoding.UTF8.GetString(context[1]);
        }
        else if (context.TryReadInteger(1, out var offset) && context.TryReadInt32(2, out var database))
        {
            State = State.At(offset, database);
            State = context.Count > 3 ? State with { Source = Encoding.ASCII.GetString(context[3]) } : State;
        }
    }

    private sealed class OriginField(ImportRecord record) : IRaftField
    {
        public string Name => "raft-import-origin";

        public bool IsDataPartial => false;

        public string Text
        {
            get => record.State.OriginText;
            set => record.State = record.State.WithOrigin(value);
        }
    }
}
