using System.Diagnostics;
using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Tracing;

namespace RaftNode.Server.Instrumentation;

/// <summary>
/// Creates spans for some commands of each second, for slow ones, and for those in a client's trace. It does nothing without a listener.
/// </summary>
internal sealed class CommandSpans(SpanSettings settings, TimeProvider time)
{
    /// <summary>With <c>slowlog-log-slower-than 0</c> every command is slow. The exporter keeps no more of a few seconds anyway.</summary>
    private const int MaxSlowPerSecond = 1000;

    /// <summary>
    /// A write in a group makes two or three spans on each member, and a person follows only a few traces. Traces beyond this rate end with
    /// the client's own span.
    /// </summary>
    private const int MaxTracedPerSecond = 1000;

    private int _left;
    private int _slowLeft;
    private int _tracedLeft;
    private long _refilledAt;

    /// <summary>Whether the next command is to have one, slow or not.</summary>
    public bool IsWanted => _left > 0;

    /// <summary>To be called each tick.</summary>
    public void Tick()
    {
        var now = time.GetTimestamp();
        if (time.GetElapsedTime(_refilledAt, now) >= TimeSpan.FromSeconds(1))
        {
            _refilledAt = now;
            (_left, _slowLeft, _tracedLeft) = Spans.AreWanted ? (settings.MaxPerSecond, MaxSlowPerSecond, MaxTracedPerSecond) : (0, 0, 0);
        }
    }

    /// <summary>Begins the span of a request that belongs to a trace of its client's.</summary>
    /// <param name="parent">The client's span.</param>
    /// <returns>Null without a listener, or when this second's quota is used up.</returns>
    public Activity? Begin(ActivityContext parent)
    {
        if (_tracedLeft == 0)
        {
            return null;
        }

        _tracedLeft--;
        return Spans.Begin("request", ActivityKind.Server, parent);
    }

    /// <summary>
    /// Adds the span of a command on data that has just ended. Monitoring sends PING and ROLE every second, which would bury the rest. A
    /// slow command always gets a span. A command of a log gets one only if slow, since it was traced where the client sent it. Keys and
    /// values never appear in a span.
    /// </summary>
    public void Add(Command command, CommandContext context, long nanoseconds, bool isSlow)
    {
        var session = (Session)context.Client;
        if (session.Span is { } traced)
        {
            // The span of the traced request covers the command, and lasts until the reply may be sent.
            traced.SetTag(SpanAttributes.IsSlow, isSlow);
            return;
        }

        ref var left = ref isSlow ? ref _slowLeft : ref _left;
        if (left == 0 || !(isSlow || (IsOfData(command) && !session.IsOfLog)))
        {
            return;
        }

        left--;
        var end = time.GetUtcNow();
        using var span =
            Spans.Begin(SpanAttributes.NameOf(command.Name), ActivityKind.Server, parent: default, start: end - Span(nanoseconds));
        if (span is { IsAllDataRequested: true })
        {
            SpanAttributes.Describe(span, command.Name, session);
            span.SetTag(SpanAttributes.IsSlow, isSlow);
            if (context.HasFailed)
            {
                span.SetStatus(ActivityStatusCode.Error);
            }
        }

        span?.SetEndTime(end.UtcDateTime);
    }

    private static bool IsOfData(Command command) => (command.Flags & (CommandFlags.ReadOnly | CommandFlags.Write)) != CommandFlags.None;

    private static TimeSpan Span(long nanoseconds) => TimeSpan.FromTicks(nanoseconds / TimeSpan.NanosecondsPerTick);
}
