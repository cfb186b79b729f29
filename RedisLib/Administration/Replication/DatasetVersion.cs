using RedisLib.Connections;

namespace RedisLib.Administration.Replication;

/// <summary>Identifies the version of a node's dataset by its replication ID and offset.</summary>
/// <param name="HasKeys">Whether any database contains keys.</param>
/// <param name="ReplicationId">The current replication ID. A replica gets a new ID when it is promoted.</param>
/// <param name="Offset">The replication offset, in bytes.</param>
/// <param name="PreviousId">The previous replication ID, or null if there is none.</param>
/// <param name="PreviousEnd">The first offset of the previous replication history that the node doesn't have.</param>
internal sealed record DatasetVersion(bool HasKeys, string ReplicationId, long Offset, string? PreviousId = null, long PreviousEnd = 0)
{
    private static readonly RedisCommand Command = RedisCommand.Create("INFO");

    /// <summary>Reads the dataset version from a node.</summary>
    /// <exception cref="RedisAdministrationException">The node didn't respond.</exception>
    public static async Task<DatasetVersion> ReadAsync(AdministeredNodes nodes, RedisEndpoint node, CancellationToken cancellationToken) =>
        Parse((await nodes.RunAsync(node, Command, cancellationToken).ConfigureAwait(false)).AsString());

    /// <summary>
    /// Parses the dataset version from an <c>INFO</c> reply, using <c>master_replid</c>, <c>master_repl_offset</c>, <c>master_replid2</c>
    /// (all zeros if unset), <c>second_repl_offset</c>, and the keyspace section.
    /// </summary>
    public static DatasetVersion Parse(string info)
    {
        var fields = InfoReply.Parse(info);
        var former = fields.GetValueOrDefault("master_replid2", "");
        return new DatasetVersion(
            KeyCounts.Parse(info) > 0,
            fields.GetValueOrDefault("master_replid", ""),
            fields.GetNumber("master_repl_offset"),
            former.Any(digit => digit != '0') ? former : null,
            fields.GetNumber("second_repl_offset"));
    }

    /// <summary>Returns whether a former master is known to have lost none of its writes when it became a replica.</summary>
    /// <remarks>
    /// Call this method on a version that was read while the node was the master, once the node is synchronized. The new master accepts a
    /// partial resynchronization only if it has all of the node's writes, and only then does the node keep its previous replication ID.
    /// </remarks>
    public async Task<bool> IsContinuedAsync(AdministeredNodes nodes, RedisEndpoint node, CancellationToken cancellationToken) =>
        await TryReadAsync(nodes, node, cancellationToken).ConfigureAwait(false) is { } now && now.PreviousId == ReplicationId;

    /// <summary>Reads the dataset version from a node, or returns null if the node doesn't report it.</summary>
    public static async Task<DatasetVersion?> TryReadAsync(
        AdministeredNodes nodes, RedisEndpoint node, CancellationToken cancellationToken) => (await NodeQuery.RunAsync(
            [nodes[node]],
            [Command],
            (_, response) => response.Error is null ? Parse(response.Replies[0].AsString()) : null,
            AdministeredNodes.CommandTimeout,
            cancellationToken).ConfigureAwait(false))[0];

    /// <summary>Returns whether this node would permanently lose data by becoming a replica of the given master.</summary>
    /// <remarks>
    /// No data is lost if the master's history includes this version. Overwriting a replica's copy of another master doesn't count as a
    /// loss either, unless the new master is empty.
    /// </remarks>
    /// <param name="master">The master's dataset version.</param>
    /// <param name="isMaster">Whether this node is currently a master.</param>
    public bool WouldLoseData(DatasetVersion master, bool isMaster) =>
        HasKeys && !master.Includes(this) && (isMaster || !master.HasKeys);

    /// <summary>Returns whether the other version is part of this version's current or previous replication history.</summary>
    private bool Includes(DatasetVersion other) =>
        (other.ReplicationId == ReplicationId && other.Offset <= Offset)
            || (other.ReplicationId == PreviousId && other.Offset < PreviousEnd);
}
