using RaftNode.Commands;
using RaftNode.Commands.Blocking;
using RedisLib.Resp;

namespace RaftNode.Server.Features;

/// <summary>Holds the arguments of WAITAOF. See https://redis.io/docs/latest/commands/waitaof/.</summary>
/// <param name="NeedsLocal">Whether this server must have fsynced the writes.</param>
/// <param name="Replicas">The number of replicas that must have fsynced the writes.</param>
/// <param name="Deadline">The time at which the wait times out, as parsed by <see cref="BlockingTimeout"/>.</param>
internal readonly record struct WaitAofRequest(bool NeedsLocal, long Replicas, long Deadline)
{
    public const string Name = "waitaof";

    /// <summary>Creates the definition of the WAITAOF command.</summary>
    /// <param name="wait">Executes a request after its arguments have been validated.</param>
    public static Command Define(Action<CommandContext, WaitAofRequest> wait) =>
        new(Name, 4, CommandFlags.Blocking, KeySpecification.None, context =>
        {
            if (Read(context) is { } request)
            {
                wait(context, request);
            }
        })
        {
            Summary = "Wait until the connection's writes are fsynced to disk on this server and its replicas",
            Since = "7.2.0", Complexity = "O(1)",
            Arguments = "numlocal:integer numreplicas:integer timeout:integer",
            Categories = AclCategories.Connection, Tips = ["request_policy:all_shards", "response_policy:agg_min"],
            Difference = "A standalone server also waits for the earlier writes of other connections. "
                + "In a Raft group, the Raft log takes the place of the append-only file.",
        };

    public static void Reply(RespWriter reply, (bool Local, int Replicas) synced)
    {
        reply.WriteArrayHeader(2);
        reply.WriteInteger(synced.Local ? 1 : 0);
        reply.WriteInteger(synced.Replicas);
    }

    public bool IsMetBy((bool Local, int Replicas) synced) => (synced.Local || !NeedsLocal) && synced.Replicas >= Replicas;

    private static WaitAofRequest? Read(CommandContext context)
    {
        if (!context.TryReadInteger(1, out var local))
        {
            return null;
        }

        if (local is not (0 or 1))
        {
            context.Fail("ERR value is out of range, value must between 0 and 1"u8);
            return null;
        }

        return context.TryReadAtLeast(2, 0, Errors.MustBePositive, out var replicas)
            && BlockingTimeout.TryReadMilliseconds(context, 3, out var deadline)
            ? new WaitAofRequest(local == 1, replicas, deadline)
            : null;
    }
}
