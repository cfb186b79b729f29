using System.Diagnostics;
using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Instrumentation;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Requests;

/// <summary>Executes requests that are part of a client's distributed trace and records their spans.</summary>
/// <param name="dispatcher">The dispatcher that executes requests.</param>
/// <param name="propagation">Receives the trace context for the changes that a request makes.</param>
/// <param name="held">Ends each span when its reply can be sent.</param>
internal sealed class TracedRequests(Dispatcher dispatcher, Propagation propagation, HeldReplies held)
{
    /// <summary>Executes a request within the client's current span.</summary>
    public void Execute(Session session, in RespRequest request, RespWriter reply)
    {
        var span = session.Span!;
        var start = reply.WrittenCount;
        propagation.Trace = span.Context;
        dispatcher.Execute(session, request, reply);
        var isInLog = propagation.Trace is null;
        propagation.Trace = null;
        if (session.Span != span || (session.IsWaiting && session.Blocked is null))
        {
            // The client has switched to another trace, or the request hasn't been executed yet.
            return;
        }

        SpanAttributes.Describe(span, session.LastCommand, session);
        DescribeOutcome(span, reply.Written.Span[start..]);
        if (session.Blocked is null)
        {
            session.Span = null;
            held.End(span, session, isInLog);
        }
    }

    private static void DescribeOutcome(Activity span, ReadOnlySpan<byte> reply)
    {
        if (reply is [(byte)'-', .. var error])
        {
            // The error code is the first word of the reply, such as WRONGTYPE.
            var code = Encoding.ASCII.GetString(error[..Math.Max(0, error.IndexOfAny(" \r"u8))]);
            span.SetTag("db.response.status_code", code);
            span.SetTag("error.type", code);
            span.SetStatus(ActivityStatusCode.Error);
        }
    }
}
