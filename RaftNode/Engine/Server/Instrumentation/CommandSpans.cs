using System.Diagnostics;
using RaftNode.Commands;
using RaftNode.Server.Configuration;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Tracing;

namespace RaftNode.Server.Instrumentation;

/// <summary>
/// Creates trace spans for a limited number of commands per second, for slow commands, and for commands that are part of a client's trace.
/// No spans are created if there is no listener.
/// </summary>
internal sealed class CommandSpans(SpanSettings settings, TimeProvider time)
{
    /// <summary>
    /// The maximum number of spans per second for slow commands. The limit is needed because <c>slowlog-log-slower-than 0</c> makes every
    /// command slow.
    /// </summary>
    private const int MaxSlowPerSecond = 1000;

    /// <summary>
    /// The maximum number of requests per second that are added to client traces. Above this rate, a trace ends at the client's span.
    /// </summary>
    /// <remarks>Each traced write in a Raft group creates two or three spans on every node.</remarks>
    private const int MaxTracedPerSecond = 1000;

    private int _left;
    private int _slowLeft;
    private int _tracedLeft;
    private long _refilledAt;

    /// <summary>Gets a value indicating whether the next command should get a span even if it isn't slow.</summary>
    public bool ShouldSample => _left > 0;

    /// <summary>Refills the span quotas once per second. Call this method on every tick.</summary>
    public void Tick()
    {
        var now = time.GetTimestamp();
        if (time.GetElapsedTime(_refilledAt, now) >= TimeSpan.FromSeconds(1))
        {
            _refilledAt = now;
            (_left, _slowLeft, _tracedLeft) = Spans.IsEnabled ? (settings.MaxPerSecond, MaxSlowPerSecond, MaxTracedPerSecond) : (0, 0, 0);
        }
    }

    /// <summary>Starts the span of a request that is part of a client's trace.</summary>
    /// <param name="parent">The context of the client's span.</param>
    /// <returns>The span, or null if there is no listener or the quota for this second is used up.</returns>
    public Activity? Begin(ActivityContext parent)
    {
        if (_tracedLeft == 0)
        {
            return null;
        }

        _tracedLeft--;
        return Spans.Begin("request", ActivityKind.Server, parent);
    }

    /// <summary>Records a span for a command that has just finished, if the quota allows it. Spans never contain keys or values.</summary>
    /// <remarks>
    /// Monitoring, handshake and administration commands never start a trace, because even PING is slow on a busy machine. Scripts and
    /// transactions start one only if they are slow. So do commands replayed from a log, which were traced on the server that received
    /// them.
    /// </remarks>
    public void Add(Command command, CommandContext context, long nanoseconds, bool isSlow)
    {
        var session = (Session)context.Client;
        if (session.Span is { } traced)
        {
            // The request already has a span, which covers this command and lasts until the reply can be sent.
            traced.SetTag(SpanAttributes.IsSlow, isSlow);
            return;
        }

        ref var left = ref isSlow ? ref _slowLeft : ref _left;
        var qualifies = isSlow ? IsApplicationCommand(command) : IsDataCommand(command) && !session.IsReplay;
        if (left == 0 || !qualifies || IsClientHousekeeping(context))
        {
            return;
        }

        left--;
        var end = time.GetUtcNow();
        using var span =
            Spans.Begin(SpanAttributes.GetSpanName(command.Name), ActivityKind.Server, parent: default, start: end - Span(nanoseconds));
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

    private static bool IsDataCommand(Command command) =>
        (command.Flags & (CommandFlags.ReadOnly | CommandFlags.Write)) != CommandFlags.None;

    /// <summary>Returns whether a command uses data, publishes a message, or runs a script or a transaction.</summary>
    private static bool IsApplicationCommand(Command command) =>
        (command.UsesData && !command.Flags.Has(CommandFlags.Admin)) || command.Name == Transaction.ExecName;

    /// <summary>
    /// Returns whether a request is for StackExchange.Redis's tiebreaker key, which it reads in every handshake, or for its configuration
    /// channel.
    /// </summary>
    private static bool IsClientHousekeeping(CommandContext context) => context.Count > 1 && context[1].StartsWith("__Booksleeve_"u8);

    private static TimeSpan Span(long nanoseconds) => TimeSpan.FromTicks(nanoseconds / TimeSpan.NanosecondsPerTick);
}
