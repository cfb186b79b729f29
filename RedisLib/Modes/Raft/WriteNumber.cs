namespace RedisLib.Modes.Raft;

/// <summary>The number by which the servers of a Raft group know a write.</summary>
/// <param name="Session">The connection's number for itself.</param>
/// <param name="Sequence">The connection's number for the write, counted from 1.</param>
/// <param name="Acknowledged">All writes up to this one are over for it: their replies are not needed again.</param>
internal readonly record struct WriteNumber(long Session, long Sequence, long Acknowledged)
{
    public const string Once = "RAFT.ONCE";

    /// <summary>The command that executes a write, or repeats its reply when a server of the group executed it before.</summary>
    public RedisCommand Number(RedisCommand command) => command.Within(Once, Session, Sequence, Acknowledged);
}
