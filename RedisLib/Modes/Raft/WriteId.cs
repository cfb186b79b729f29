namespace RedisLib.Modes.Raft;

/// <summary>Identifies a write so that a Raft group can deduplicate retries.</summary>
/// <param name="Session">The connection's session ID.</param>
/// <param name="Sequence">The write's sequence number within the session, starting at 1.</param>
/// <param name="Acknowledged">
/// The sequence number up to which all writes have completed, so the servers can discard their stored replies.
/// </param>
internal readonly record struct WriteId(long Session, long Sequence, long Acknowledged)
{
    public const string Once = "RAFT.ONCE";

    /// <summary>Wraps a command in RAFT.ONCE, which executes the command or returns the stored reply if it was already executed.</summary>
    public RedisCommand Wrap(RedisCommand command) => command.WrapIn(Once, Session, Sequence, Acknowledged);
}
