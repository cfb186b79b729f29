using System.Text;
using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;
using RaftNode.Server.Features.Replication.Shared;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>Implements REPLICAOF and SLAVEOF. See https://redis.io/docs/latest/commands/replicaof/</summary>
/// <param name="follow">Changes the master and writes the reply. The address is null for REPLICAOF NO ONE.</param>
internal sealed class ReplicaOfCommand(Action<CommandContext, HostAndPort?> follow)
{
    public IEnumerable<Command> Definitions => [Define("replicaof", "5.0.0"), Define("slaveof", "1.0.0")];

    private Command Define(string name, string since) =>
        new(name, 3, CommandFlags.Admin | CommandFlags.NoScript | CommandFlags.Stale | CommandFlags.NoAsyncLoading,
            KeySpecification.None, Execute)
        {
            Summary = "Make the server a replica of another instance, or promote it as master.", Since = since, Complexity = "O(1)",
            Arguments = "(host port:integer | NO ONE)",
        };

    private void Execute(CommandContext context)
    {
        if (MasterAddress.Parse(Encoding.UTF8.GetString(context[1]), Encoding.UTF8.GetString(context[2]), out var master) is { } error)
        {
            context.Fail($"ERR {error}");
        }
        else
        {
            follow(context, master);
        }
    }
}
