using System.Diagnostics;
using System.Text;
using RaftNode.Commands;
using RaftNode.Server.Instrumentation;
using RaftNode.Server.Sessions;
using RedisLib.Resp;

namespace RaftNode.Server.Requests;

/// <summary>Executes requests that belong to a client's trace, and adds their spans to it.</summary>
/// <param name="dispatcher">Executes requests.</param>
/// <param name="propagation">Receives the trace that changes belong to.</param>
/// <param name="held">Knows until when replies are held.</param>
internal sealed class TracedRequests(Dispatcher dispatcher, Propagation propagation, HeldReplies held)
{
    /// <summary>Answers the request that the span of a client is for.</summary>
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
            // The client has named another trace, or the request is not executed yet.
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
            // -WRONGTYPE Operation against a key...
            var code = Encoding.ASCII.GetString(error[..Math.Max(0, error.IndexOfAny(" \r"u8))]);
            span.SetTag("db.response.status_code", code);
            span.SetTag("error.type", code);
            span.SetStatus(ActivityStatusCode.Error);
        }
    }
}
