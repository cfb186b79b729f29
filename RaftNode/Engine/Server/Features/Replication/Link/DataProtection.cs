using RaftNode.Server.Core;
using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>A replica's complete copy of a master's data.</summary>
/// <param name="Position">The position of the copy in the master's stream.</param>
/// <param name="Source">The <see cref="MasterInfo.Identity"/> of that master.</param>
/// <param name="Keys">The number of keys.</param>
/// <param name="ExpiringKeys">The number of those keys that have a TTL.</param>
/// <param name="IsInGroup">Whether a Raft group holds the copy.</param>
internal readonly record struct ReplicaCopy(ReplicationPosition Position, string Source, long Keys, long ExpiringKeys, bool IsInGroup)
{
    /// <summary>Describes a server's data, or returns null if it is not a copy of a known master.</summary>
    public static ReplicaCopy? Of(ServerCore server, ReplicationPosition? position, string? source) => position is null || source is null
        ? null
        : new(
            position.Value,
            source,
            server.Databases.Sum(database => (long)database.Count),
            server.Databases.Sum(database => (long)database.ExpiringCount),
            server.Configuration.Group.IsOn);
}

/// <summary>A full resynchronization was rejected because it could replace newer data. The link stops.</summary>
internal sealed class DataProtectedException(string message) : Exception(message);

/// <summary>Decides whether a master's snapshot may replace a replica's data (<c>replica-protect-data</c>). Pure.</summary>
internal static class DataProtection
{
    /// <summary>Throws unless a snapshot at <paramref name="offered"/> may replace the copy.</summary>
    /// <exception cref="IOException">The master is behind in the same stream, and may catch up.</exception>
    /// <exception cref="DataProtectedException">The master may have lost data that the copy has.</exception>
    public static void Check(ReplicaCopy copy, MasterInfo master, ReplicationPosition offered)
    {
        if (copy.Keys == 0)
        {
            return;
        }

        if (offered.Id == copy.Position.Id && offered.Offset < copy.Position.Offset)
        {
            throw new IOException($"its offset {offered.Offset} is behind this replica's offset {copy.Position.Offset}");
        }

        if (offered.Id != copy.Position.Id && !IsSuccessor(copy, master, offered.Offset))
        {
            var cause = master.Identity == MasterInfo.UnknownIdentity
                ? "it has a new replication ID and denies INFO (give masteruser +info), so it may have restarted with older data"
                : $"it has restarted or was replaced, and may have older data (keys: {master.Keys} there, {copy.Keys} here)";
            throw new DataProtectedException(
                $"{cause}. The data here is unchanged. Send REPLICAOF NO ONE to keep it, or REPLICAOF host port to replace it");
        }
    }

    /// <summary>Whether a master with a new replication ID continues the data of the old stream.</summary>
    private static bool IsSuccessor(ReplicaCopy copy, MasterInfo master, long offset)
    {
        // A promoted replica may lack the last writes, as in any failover. A master that loaded an RDB file must have all of them.
        var branch = master.BranchPoint;
        if (branch.Id == copy.Position.Id && (master.HasReplicated || branch.Offset >= copy.Position.Offset))
        {
            return true;
        }

        // A running master changes its ID when its backlog expires. A Raft node does so when it restarts, but its group keeps the data.
        var isSame = master.Identity == copy.Source && copy.Source != MasterInfo.UnknownIdentity;
        if (isSame && (master.IsInGroup || (!master.IsReplica && offset >= copy.Position.Offset)))
        {
            return true;
        }

        // Offsets keep growing through several failovers, and start again after a restart.
        if (master.HasReplicated)
        {
            return offset > copy.Position.Offset;
        }

        // An append-only file has no replication ID, so nothing proves that it is complete. A standalone replica is expected to outlast
        // such a restart unattended, and accepts the master unless it is empty or lacks keys that can't have expired.
        return !copy.IsInGroup && master is { HasAppendOnlyFile: true, Keys: > 0 }
            && master.Keys - master.ExpiringKeys >= copy.Keys - copy.ExpiringKeys;
    }
}
