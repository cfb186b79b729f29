using RaftNode.Commands;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>The arguments of FAILOVER.</summary>
/// <param name="Target">The replica that is to take over; null for the first one that has all changes.</param>
/// <param name="Milliseconds">The longest wait for it to catch up; null for no limit.</param>
/// <param name="IsForced">Whether it takes over after that time without having caught up.</param>
internal sealed record FailoverRequest((string Host, int Port)? Target, long? Milliseconds, bool IsForced)
{
    /// <summary>Reads the arguments, or answers their error and returns null.</summary>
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
