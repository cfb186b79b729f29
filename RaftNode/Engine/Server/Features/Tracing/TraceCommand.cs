using System.Diagnostics;
using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Instrumentation;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Tracing;

/// <summary>
/// Implements RAFT.TRACE, which sets the trace context for the next request on a connection. A separate command is needed because RESP
/// requests can't carry trace context.
/// </summary>
internal sealed class TraceCommand(CommandSpans spans)
{
    private const CommandFlags Flags = CommandFlags.NoScript | CommandFlags.Loading | CommandFlags.Stale | CommandFlags.Fast
        | CommandFlags.SkipMonitor | CommandFlags.SkipSlowlog | CommandFlags.NoQueue | CommandFlags.WhileSubscribed | CommandFlags.AnyUser;

    public IEnumerable<Command> Definitions =>
    [
        new("raft.trace", 2, Flags, KeySpecification.None, Trace)
        {
            Summary = "Set the trace context for the next request on this connection", Since = "7.0.0", Complexity = "O(1)",
            Arguments = "traceparent", Difference = "This command is specific to RaftNode.",
        },
    ];

    private void Trace(CommandContext context)
    {
        if (!ActivityContext.TryParse(Encoding.ASCII.GetString(context[1]), null, isRemote: true, out var parent))
        {
            context.Fail("ERR invalid traceparent"u8);
            return;
        }

        ((Session)context.Client).Span = parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded) ? spans.Begin(parent) : null;
        context.Reply.WriteOk();
    }
}
