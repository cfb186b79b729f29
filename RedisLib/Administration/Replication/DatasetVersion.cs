namespace RedisLib.Administration.Replication;

/// <summary>The version of its dataset that a node has: a replication ID, and an offset in the history that the ID stands for.</summary>
/// <param name="HasKeys">Whether any of its databases has a key.</param>
/// <param name="ReplicationId">The ID of its history. A master that was a replica before has one of its own.</param>
/// <param name="Offset">The offset that it has reached in it, in bytes.</param>
/// <param name="FormerId">The ID of the history that it went on from, or null.</param>
/// <param name="FormerEnd">The offset of the first byte of the former history that it does not have.</param>
internal sealed record DatasetVersion(bool HasKeys, string ReplicationId, long Offset, string? FormerId = null, long FormerEnd = 0)
{
    private static readonly RedisCommand Command = RedisCommand.Create("INFO");

    /// <summary>Asks a node.</summary>
    /// <exception cref="RedisAdministrationException">The node does not answer.</exception>
    public static async Task<DatasetVersion> ReadAsync(AdministeredNodes nodes, RedisEndpoint node, CancellationToken cancellationToken) =>
        Parse((await nodes.RunAsync(node, Command, cancellationToken).ConfigureAwait(false)).AsString());

    /// <summary>
    /// Reads the lines <c>master_replid:...</c>, <c>master_repl_offset:14</c>, <c>master_replid2:...</c> (zeros when there is none),
    /// <c>second_repl_offset:15</c> and, for each database that has keys, <c>db0:keys=1,expires=0,avg_ttl=0</c>.
    /// </summary>
    public static DatasetVersion Parse(string info)
    {
        var fields = InfoReply.Parse(info);
        var former = fields.GetValueOrDefault("master_replid2", "");
        return new DatasetVersion(
            KeyCounts.Parse(info) > 0,
            fields.GetValueOrDefault("master_replid", ""),
            fields.Number("master_repl_offset"),
            former.Any(digit => digit != '0') ? former : null,
            fields.Number("second_repl_offset"));
    }

    /// <summary>
    /// Whether data would be lost for good if the node copied a master. A part of the master's own history is no loss, and
    /// neither is the copy that a replica has of another master, unless the new one is empty.
    /// </summary>
    /// <param name="master">The version that the master has.</param>
    /// <param name="isMaster">Whether the node is a master itself at present.</param>
    public bool WouldBeLostUnder(DatasetVersion master, bool isMaster) =>
        HasKeys && !master.Includes(this) && (isMaster || !master.HasKeys);

    /// <summary>
    /// Whether the other is an earlier version of this one: it belongs to the same history, or to the former one before its end.
    /// </summary>
    private bool Includes(DatasetVersion other) =>
        (other.ReplicationId == ReplicationId && other.Offset <= Offset) || (other.ReplicationId == FormerId && other.Offset < FormerEnd);
}
