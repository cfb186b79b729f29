using RaftNode.Commands;

namespace RaftNode.Server.Features.Raft;

/// <summary>Makes the rows of the RAFT.* commands for the command table.</summary>
internal static class RaftRow
{
    /// <summary>The flags of a command that needs no data.</summary>
    public const CommandFlags AnyTime = CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale;

    public const CommandFlags Admin = AnyTime | CommandFlags.Admin | CommandFlags.NoMulti;

    private const string OnlyInGroup = "it is unknown unless raft.enabled is yes";

    public static Command Own(string name, int arity, CommandFlags flags, CommandMethod method) =>
        new(name, arity, flags, KeySpecification.None, method)
        {
            Summary = "", Since = "7.0.0", Complexity = "O(1)", Difference = $"is RaftNode's own; {OnlyInGroup}",
        };

    public static Command OfRedisRaft(string name, int arity, CommandMethod method) =>
        Own(name, arity, Admin, method) with { Difference = $"is RedisRaft's; {OnlyInGroup}" };
}
