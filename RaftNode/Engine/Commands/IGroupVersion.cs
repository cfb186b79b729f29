namespace RaftNode.Commands;

/// <summary>Keeps writes that older nodes can't apply out of the log of a Raft group.</summary>
internal interface IGroupVersion
{
    /// <summary>
    /// Upgrades the Raft group to the current protocol version if every node supports it. After the upgrade, the group rejects older nodes.
    /// </summary>
    /// <returns>True if the running command may write the current version's commands to the log.</returns>
    bool TryRaise();
}
