using System.Globalization;
using RaftNode.Commands;
using RaftNode.Raft.Host;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Features.Raft;

/// <summary>Tracks the minimum protocol version that a node needs to apply this group's log.</summary>
/// <remarks>
/// The first write that needs a newer version raises the version with a <c>RAFT.VERSION</c> record, so that future leaders know it without
/// having to contact every node.
/// </remarks>
internal sealed class RaftVersion(StoreState state, Propagation propagation, RaftLifecycle lifecycle) : IRaftField, IGroupVersion
{
    private long _version;

    public string Name => "raft-version";

    public string Text
    {
        get => _version == 0 ? "" : _version.ToString(CultureInfo.InvariantCulture);
        set => _version = value.Length == 0 ? 0
            : long.TryParse(value, CultureInfo.InvariantCulture, out var version) && version <= ProtocolVersions.Newest ? version
            : throw new FormatException($"The snapshot requires protocol version {value}. Upgrade this node");
    }

    public bool IsDataPartial => false;

    /// <summary>
    /// Gets whether every node is known to support the current protocol version. A node that hasn't connected yet may be running an older
    /// version.
    /// </summary>
    public bool IsSupportedByAll =>
        _version == ProtocolVersions.Newest
        || lifecycle.Node?.Peers is { OldestVersion: ProtocolVersions.Newest, AreAllVersionsKnown: true };

    public Command Definition => RaftCommand.Define("raft.version", 2, CommandFlags.Admin | CommandFlags.NoScript, Replay) with
    {
        Summary = "An internal command that records the protocol version that every node must support", Arguments = "version:integer",
    };

    public bool TryRaise()
    {
        var isReplay = state.IsReplaying;
        if (_version == ProtocolVersions.Newest || (isReplay && lifecycle.Node?.Leadership is not { IsCurrent: true }))
        {
            return true;
        }

        if (!IsSupportedByAll)
        {
            // On a leader, replayed commands come from an import's replication stream. Older nodes can already apply those commands.
            return isReplay;
        }

        var effect = propagation.Insert(2);
        effect.WriteBulkString("RAFT.VERSION"u8);
        effect.WriteBulkInteger(ProtocolVersions.Newest);
        _version = ProtocolVersions.Newest;
        RejectOlderNodes();
        return true;
    }

    /// <summary>Configures the transport to reject nodes whose protocol version is too old to apply the log.</summary>
    public void RejectOlderNodes() => lifecycle.Node?.Peers.RequireVersion((int)_version);

    private void Replay(CommandContext context)
    {
        if (!((Session)context.Client).IsReplay)
        {
            context.Fail("ERR RAFT.VERSION is an internal command"u8);
        }
        else if (context.TryReadAtLeast(1, 1, "ERR invalid version"u8, out var version) && version > ProtocolVersions.Newest)
        {
            context.Fail($"ERR the group uses protocol version {version}. Upgrade this node");
        }
        else
        {
            _version = Math.Max(_version, version);
        }
    }
}
