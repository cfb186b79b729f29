using System.Text;
using RaftNode.Commands;
using RaftNode.Store.Keys;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Writes this server's own changes into the replication stream, as commands of Redis.</summary>
/// <param name="history">Takes the bytes.</param>
/// <param name="databases">The data that changes.</param>
/// <param name="sending">Is set when there is something to send.</param>
internal sealed class StreamRecorder(ReplicationHistory history, IReadOnlyList<Keyspace> databases, Alarm sending) : IEffectFollower
{
    private readonly RespWriter _select = new(RespVersion.Resp2);
    private int? _database;

    /// <summary>The offset from which a replica has all changes. Only pings and requests for acknowledgements follow it.</summary>
    public long ChangedOffset { get; private set; }

    /// <summary>The offset behind the last command about the expiry of hash fields, which Redis knows from 7.4 on.</summary>
    public long FieldExpiryOffset { get; private set; }

    /// <summary>Whether a change was too large to be recorded, so that the stream no longer leads to the data.</summary>
    public bool HasGap { get; private set; }

    /// <summary>Begins at the present end of the stream.</summary>
    public void Begin()
    {
        (ChangedOffset, FieldExpiryOffset, HasGap) = (history.Offset, 0, false);
        SelectAgain();
    }

    /// <summary>Has the next change name its database, for a replica that begins here.</summary>
    public void SelectAgain() => _database = null;

    public void Take(Effects effects)
    {
        HasGap |= effects.IsOverflowed;
        var count = 0;
        for (var i = 0; i < effects.Count && !HasGap; i++)
        {
            count += IsOfGroup(effects.NameOf(i)) ? 0 : 1;
        }

        if (count == 0)
        {
            return;
        }

        if (count > 1)
        {
            Select(effects.DatabaseOf(0));
            history.Append("*1\r\n$5\r\nMULTI\r\n"u8);
        }

        for (var i = 0; i < effects.Count; i++)
        {
            Write(effects, i);
        }

        if (count > 1)
        {
            history.Append("*1\r\n$4\r\nEXEC\r\n"u8);
        }

        ChangedOffset = history.Offset;
        sending.At = 0;
    }

    public void Ping() => history.Append("*1\r\n$4\r\nPING\r\n"u8);

    public void RequestAcknowledgements() => history.Append("*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\n*\r\n"u8);

    /// <summary>Whether a command concerns only the members of a group. Loaded scripts are no data in Redis.</summary>
    private static bool IsOfGroup(ReadOnlySpan<byte> name) =>
        (name is [_, _, _, _, (byte)'.', ..] && Ascii.EqualsIgnoreCase(name[..4], "RAFT"u8)) || Ascii.EqualsIgnoreCase(name, "SCRIPT"u8);

    private bool NeedsFieldExpiry(ReadOnlySpan<byte> name) =>
        Ascii.EqualsIgnoreCase(name, "HPEXPIREAT"u8) || Ascii.EqualsIgnoreCase(name, "HPERSIST"u8)
        || (Ascii.EqualsIgnoreCase(name, "RESTORE"u8) && databases.Any(static database => database.WithTimesCount > 0));

    private void Write(Effects effects, int index)
    {
        var name = effects.NameOf(index);
        if (IsOfGroup(name))
        {
            return;
        }

        Select(effects.DatabaseOf(index));
        var (part, at) = effects.NamedOf(index);
        if (part.Length > 0)
        {
            history.Append(effects[index][..at]);
            history.Append(effects.SentAhead!.BytesOf(part));
        }

        history.Append(effects[index][at..]);
        FieldExpiryOffset = NeedsFieldExpiry(name) ? history.Offset : FieldExpiryOffset;
    }

    private void Select(int database)
    {
        if (database != _database)
        {
            _database = database;
            _select.Clear();
            _select.WriteArrayHeader(2);
            _select.WriteBulkString("SELECT"u8);
            _select.WriteBulkInteger(database);
            history.Append(_select.Written.Span);
        }
    }
}
