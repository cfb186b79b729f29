using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Core;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Replication.Import;

/// <summary>Keeps the <see cref="ImportState"/> in the log, as RAFT.IMPORT, and in snapshots.</summary>
/// <remarks>A leader's change joins the open effects, so one entry has both the data and its offset.</remarks>
internal sealed class ImportRecord(ServerCore server) : IGroupField
{
    /// <summary>The state that belongs to the data. On a leader it may not be committed yet.</summary>
    public ImportState State { get; private set; } = ImportState.None;

    /// <summary>Whether the log has ever had RAFT.IMPORT, which older versions cannot execute.</summary>
    public bool IsInLog { get; private set; }

    /// <summary>Called after each change but that of the offset.</summary>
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

    /// <summary>The snapshot field for <see cref="ImportState.OriginText"/>. It must be loaded after this one.</summary>
    public IGroupField Origin => new OriginField(this);

    public Command Row => new("raft.import", -2, CommandFlags.Admin | CommandFlags.NoScript, KeySpecification.None, Replay)
    {
        Summary = "An internal command of the log, for the master that the group follows and the offset in its stream",
        Since = "7.0.0", Complexity = "O(1)", Arguments = "state-or-offset:string [database:integer [source:string]]",
        Difference = "is RaftNode's own; it is unknown unless raft.enabled is yes",
    };

    private static ReadOnlySpan<byte> CommandName => "RAFT.IMPORT"u8;

    public void Set(ImportState state)
    {
        Text = state.Text;
        Add(CommandName, Encoding.UTF8.GetBytes(Text));
        if (state is { Source: { } source, Position: not null })
        {
            // Nodes of protocol version 3 read this as an unchanged offset, and ignore the last argument.
            State = State with { Source = source };
            AddOffset(arguments: 4).WriteBulkString(Encoding.ASCII.GetBytes(source));
        }

        server.Propagation.Hasten();
    }

    public void Advance(long bytes, int database)
    {
        State = State.At(State.Offset + bytes, database);
        AddOffset(arguments: 3);
    }

    /// <summary>Removes the keys and functions, to make room for a snapshot.</summary>
    public void BeginLoad()
    {
        Set(State with { IsLoading = true, Position = null });
        ClearData();
    }

    /// <summary>Ends the import. A part of a snapshot is removed, since it would pass for the whole.</summary>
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
        if (!((Session)context.Client).IsOfLog)
        {
            context.Fail("ERR RAFT.IMPORT is for the log alone: use REPLICAOF"u8);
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

    private sealed class OriginField(ImportRecord record) : IGroupField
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
