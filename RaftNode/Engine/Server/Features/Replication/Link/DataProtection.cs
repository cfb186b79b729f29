using RaftNode.Server.Core;
using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>Describes a replica's complete copy of a master's data.</summary>
/// <param name="Position">The copy's position in the master's replication stream.</param>
/// <param name="Source">The <see cref="MasterInfo.Identity"/> of the master.</param>
/// <param name="Keys">The number of keys.</param>
/// <param name="ExpiringKeys">The number of keys that have a TTL.</param>
/// <param name="IsInGroup">Whether the copy is stored in a Raft group.</param>
internal readonly record struct ReplicaCopy(ReplicationPosition Position, string Source, long Keys, long ExpiringKeys, bool IsInGroup)
{
    /// <summary>Describes the server's current data, or returns null if the data isn't a copy of a known master.</summary>
    public static ReplicaCopy? Create(ServerCore server, ReplicationPosition? position, string? source) => position is null
        || source is null
        ? null
        : new(
            position.Value,
            source,
            server.Databases.Sum(database => (long)database.Count),
            server.Databases.Sum(database => (long)database.ExpiringCount),
            server.Configuration.Raft.IsEnabled);
}

/// <summary>
/// Thrown when a full resynchronization is rejected because it could overwrite newer data. This stops the replication link.
/// </summary>
internal sealed class DataProtectedException(string message) : Exception(message);

/// <summary>
/// Decides whether a master's snapshot is allowed to replace a replica's data when <c>replica-protect-data</c> is enabled.
/// </summary>
internal static class DataProtection
{
    /// <summary>
    /// Throws an exception if it isn't safe to replace the replica's data with a snapshot taken at <paramref name="offered"/>.
    /// </summary>
    /// <exception cref="IOException">The master is behind the replica in the same replication stream and may still catch up.</exception>
    /// <exception cref="DataProtectedException">The master may have lost data that the replica has.</exception>
    public static void Check(ReplicaCopy copy, MasterInfo master, ReplicationPosition offered)
    {
        if (copy.Keys == 0)
        {
            return;
        }

        if (offered.Id == copy.Position.Id && offered.Offset < copy.Position.Offset)
        {
            throw new IOException($"the master's offset {offered.Offset} is behind this replica's offset {copy.Position.Offset}");
        }

        if (offered.Id != copy.Position.Id && !IsSuccessor(copy, master, offered.Offset))
        {
            var cause = master.Identity == MasterInfo.UnknownIdentity
                ? "the master has a new replication ID and denies INFO (grant masteruser +info), so it may have restarted with older data"
                : $"the master has restarted or was replaced, and may have older data (keys: {master.Keys} there, {copy.Keys} here)";
            throw new DataProtectedException(
                $"{cause}. The local data is unchanged. Send REPLICAOF NO ONE to keep it, or REPLICAOF host port to replace it");
        }
    }

    /// <summary>Returns whether a master with a new replication ID is a continuation of the history that the replica has copied.</summary>
    private static bool IsSuccessor(ReplicaCopy copy, MasterInfo master, long offset)
    {
        // A promoted replica may be missing the last writes, as in any failover. A master that restarted from an RDB file must have them
        // all.
        var branch = master.BranchPoint;
        if (branch.Id == copy.Position.Id && (master.HasReplicated || branch.Offset >= copy.Position.Offset))
        {
            return true;
        }

        // A running master changes its replication ID when its backlog expires. A Raft node changes it on restart, but its group keeps the
        // data.
        var isSame = master.Identity == copy.Source && copy.Source != MasterInfo.UnknownIdentity;
        if (isSame && (master.IsInGroup || (!master.IsReplica && offset >= copy.Position.Offset)))
        {
            return true;
        }

        // Offsets keep increasing across multiple failovers, but are reset by a restart.
        if (master.HasReplicated)
        {
            return offset > copy.Position.Offset;
        }

        // An AOF has no replication ID, so there is no proof that it is complete. A standalone replica should survive such a restart
        // without intervention, so it accepts the master unless the master is empty or has fewer keys without a TTL.
        return !copy.IsInGroup && master is { HasAppendOnlyFile: true, Keys: > 0 }
            && master.Keys - master.ExpiringKeys >= copy.Keys - copy.ExpiringKeys;
    }
}
