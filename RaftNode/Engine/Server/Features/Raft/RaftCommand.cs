using RaftNode.Commands;

namespace RaftNode.Server.Features.Raft;

/// <summary>Creates command definitions for the RAFT.* commands.</summary>
internal static class RaftCommand
{
    /// <summary>
    /// The flags for a command that doesn't access data and can therefore run while the server is loading or its data is stale.
    /// </summary>
    public const CommandFlags AnyTime = CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale;

    public const CommandFlags Admin = AnyTime | CommandFlags.Admin | CommandFlags.NoMulti;

    private const string RequiresRaft = "It is available only when raft.enabled is yes.";

    public static Command Define(string name, int arity, CommandFlags flags, CommandHandler method) =>
        new(name, arity, flags, KeySpecification.None, method)
        {
            Summary = "", Since = "7.0.0", Complexity = "O(1)", Difference = $"This command is specific to RaftNode. {RequiresRaft}",
        };

    public static Command DefineRedisRaft(string name, int arity, CommandHandler method) =>
        Define(name, arity, Admin, method) with { Difference = $"This is a RedisRaft command. {RequiresRaft}" };
}
