namespace RedisLib.Modes.Raft;

/// <summary>A command that advances the formation of a Raft group.</summary>
/// <param name="Node">The node that is to run it.</param>
/// <param name="Command">The command.</param>
internal sealed record RaftStep(RedisEndpoint Node, RedisCommand Command);
