namespace RaftNode.Commands;

/// <summary>Receives all changes. Executing them in order on the data from its start reproduces the current data.</summary>
internal interface IEffectFollower
{
    /// <summary>
    /// Takes what a command has changed, or all commands of a transaction, or a key that expired. It is gone with the call.
    /// </summary>
    void Take(Effects effects);
}
