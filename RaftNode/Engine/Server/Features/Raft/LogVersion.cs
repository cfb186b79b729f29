using System.Globalization;
using RaftNode.Commands;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Raft;

/// <summary>Stores the version that a node must support to apply the log, as a <c>RAFT.VERSION</c> record and in snapshots.</summary>
/// <remarks>A log that has no such record is valid too. It has never needed one, or was written by release 0.3 or earlier.</remarks>
internal sealed class LogVersion(Propagation propagation) : IRaftField
{
    private const int Current = 4;

    private long _version;

    public string Name => "raft-version";

    public string Text
    {
        get => _version == 0 ? "" : _version.ToString(CultureInfo.InvariantCulture);
        set => _version = value.Length == 0 ? 0
            : long.TryParse(value, CultureInfo.InvariantCulture, out var version) && version <= Current ? version
            : throw new FormatException($"The snapshot requires protocol version {value}. Upgrade this node");
    }

    public bool IsDataPartial => false;

    public Command Definition => RaftCommand.Define("raft.version", 2, CommandFlags.Admin | CommandFlags.NoScript, Replay) with
    {
        Summary = "An internal command that records the protocol version that every node must support", Arguments = "version:integer",
    };

    /// <summary>Adds the record to the log, unless the log already has it. Call this method before recording a retry session.</summary>
    /// <remarks>
    /// Without the record, a leader of release 0.4 to 0.7 that hasn't heard from every node ignores the sessions of individual users. It
    /// would apply a retried write twice during a rolling upgrade or after a rollback.
    /// </remarks>
    public void Record()
    {
        if (_version < Current)
        {
            var effect = propagation.Insert(2);
            effect.WriteBulkString("RAFT.VERSION"u8);
            effect.WriteBulkInteger(Current);
            _version = Current;
        }
    }

    private void Replay(CommandContext context)
    {
        if (!((Session)context.Client).IsReplay)
        {
            context.Fail("ERR RAFT.VERSION is an internal command"u8);
        }
        else if (context.TryReadAtLeast(1, 1, "ERR invalid version"u8, out var version) && version > Current)
        {
            context.Fail($"ERR the group uses protocol version {version}. Upgrade this node");
        }
        else
        {
            _version = Math.Max(_version, version);
        }
    }
}
