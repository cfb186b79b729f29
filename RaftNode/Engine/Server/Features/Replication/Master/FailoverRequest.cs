using RaftNode.Commands;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>Represents the arguments of FAILOVER.</summary>
/// <param name="Target">The replica to promote, or null to promote the first replica that catches up.</param>
/// <param name="Milliseconds">The maximum time to wait for the replica to catch up, or null for no limit.</param>
/// <param name="IsForced">Whether to promote the replica after the timeout even if it hasn't caught up.</param>
internal sealed record FailoverRequest((string Host, int Port)? Target, long? Milliseconds, bool IsForced)
{
    /// <summary>Parses the FAILOVER arguments. If they are invalid, replies with an error and returns null.</summary>
    public static FailoverRequest? Read(CommandContext context)
    {
        var request = new FailoverRequest(Target: null, Milliseconds: null, IsForced: false);
        for (var i = 1; i < context.Count && !context.HasFailed; i++)
        {
            if (context.Is(i, "TIMEOUT"u8) && i + 1 < context.Count && request.Milliseconds is null)
            {
                context.TryReadAtLeast(++i, 1, "ERR FAILOVER timeout must be greater than 0"u8, out var milliseconds);
                request = request with { Milliseconds = milliseconds };
            }
            else if (context.Is(i, "TO"u8) && i + 2 < context.Count && request.Target is null)
            {
                var host = System.Text.Encoding.UTF8.GetString(context[++i]);
                context.TryReadInt32(++i, out var port);
                request = request with { Target = (host, port) };
            }
            else if (context.Is(i, "FORCE"u8) && !request.IsForced)
            {
                request = request with { IsForced = true };
            }
            else
            {
                context.Fail(Errors.Syntax);
            }
        }

        return context.HasFailed ? null : request;
    }

    public bool Allows(AttachedReplica replica) => replica.Options.Port is > 0 and <= ushort.MaxValue
        && (Target is not var (host, port)
            || (replica.Options.Port == port && replica.Host.Equals(host, StringComparison.OrdinalIgnoreCase)));
}
