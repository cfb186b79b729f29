namespace RaftNode.Commands;

/// <summary>
/// Receives every change to the dataset as a stream of commands. Replaying the commands in order, starting from the dataset at the time of
/// registration, reproduces the current dataset.
/// </summary>
internal interface IEffectConsumer
{
    /// <summary>
    /// Consumes the effects of one command, transaction, or key expiration. The effects are valid only for the duration of the call.
    /// </summary>
    void Consume(Effects effects);
}
