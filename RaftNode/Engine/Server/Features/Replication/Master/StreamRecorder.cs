using System.Text;
using RaftNode.Commands;
using RaftNode.Persistence.Rdb;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Writes this server's own changes to the replication stream as Redis commands.</summary>
/// <param name="history">The replication history to append to.</param>
/// <param name="sending">The alarm to set when there is new data to send.</param>
internal sealed class StreamRecorder(ReplicationHistory history, Alarm sending) : IEffectConsumer
{
    private readonly RespWriter _select = new(RespVersion.Resp2);

    /// <summary>
    /// For each RDB version, the offset just past the last command that requires that version. See <see cref="CommandVersions"/>.
    /// </summary>
    private readonly long[] _versionOffsets = new long[RdbFormat.LatestRedisVersion + 1];
    private int? _database;

    /// <summary>Gets the offset just past the last write. The stream contains only PING and REPLCONF GETACK after this offset.</summary>
    public long ChangedOffset { get; private set; }

    /// <summary>
    /// Gets whether a change was too large to record, which means that the replication stream no longer matches the data.
    /// </summary>
    public bool HasGap { get; private set; }

    /// <summary>Starts recording at the current end of the replication stream.</summary>
    public void Begin()
    {
        (ChangedOffset, HasGap) = (history.Offset, false);
        Array.Clear(_versionOffsets);
        SelectAgain();
    }

    /// <summary>Returns the RDB version whose features a replica must support to execute the stream after the given offset.</summary>
    public int VersionAfter(long offset)
    {
        var version = RdbFormat.LatestRedisVersion;
        while (version > RdbFormat.Version && _versionOffsets[version] <= offset)
        {
            version--;
        }

        return version;
    }

    /// <summary>Forces a SELECT before the next write, for a replica that starts reading at the current offset.</summary>
    public void SelectAgain() => _database = null;

    public void Consume(Effects effects)
    {
        HasGap |= effects.IsOverflowed;
        var count = 0;
        for (var i = 0; i < effects.Count && !HasGap; i++)
        {
            count += IsRaftOnly(effects.GetCommandName(i)) ? 0 : 1;
        }

        if (count == 0)
        {
            return;
        }

        if (count > 1)
        {
            Select(effects.GetDatabase(0));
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
        sending.DueAt = 0;
    }

    public void Ping() => history.Append("*1\r\n$4\r\nPING\r\n"u8);

    public void RequestAcknowledgements() => history.Append("*3\r\n$8\r\nREPLCONF\r\n$6\r\nGETACK\r\n$1\r\n*\r\n"u8);

    /// <summary>
    /// Returns whether a command is replicated only within the Raft group. This includes SCRIPT, because Redis doesn't treat cached scripts
    /// as data.
    /// </summary>
    private static bool IsRaftOnly(ReadOnlySpan<byte> name) =>
        (name is [_, _, _, _, (byte)'.', ..] && Ascii.EqualsIgnoreCase(name[..4], "RAFT"u8)) || Ascii.EqualsIgnoreCase(name, "SCRIPT"u8);

    private void Write(Effects effects, int index)
    {
        var name = effects.GetCommandName(index);
        if (IsRaftOnly(name))
        {
            return;
        }

        Select(effects.GetDatabase(index));
        var (part, at) = effects.GetReference(index);
        if (part.Length > 0)
        {
            history.Append(effects[index][..at]);
            history.Append(effects.SentAhead!.GetBytes(part));
        }

        history.Append(effects[index][at..]);
        _versionOffsets[CommandVersions.GetRequired(effects, index)] = history.Offset;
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
