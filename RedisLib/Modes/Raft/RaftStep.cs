namespace RedisLib.Modes.Raft;

/// <summary>Represents a command to run on a node while forming or reconfiguring a Raft group.</summary>
/// <param name="Node">The node that runs the command.</param>
/// <param name="Command">The command to run.</param>
internal sealed record RaftStep(RedisEndpoint Node, RedisCommand Command);
