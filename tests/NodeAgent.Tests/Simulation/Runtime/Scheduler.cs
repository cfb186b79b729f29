using System.Runtime.CompilerServices;
using System.Text;

namespace NodeAgent.Tests.Simulation.Runtime;

/// <summary>Runs events in the order of their virtual time, on the calling thread. Times are in milliseconds.</summary>
internal sealed class Scheduler(int seed, StringBuilder? trace) : TimeProvider
{
    /// <summary>The number of events that can run without time passing. More than this means that a loop never waits.</summary>
    private const int MaxEventsPerInstant = 100_000;

    /// <summary>The number of bits of a priority that order the events of one millisecond.</summary>
    private const int SequenceBits = 32;

    private static readonly DateTimeOffset Origin = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly PriorityQueue<(Process? Process, Action Action), long> _events = new();
    private long _sequence;

    public Random Random { get; } = new(seed);

    public long Now { get; private set; }

    public bool IsTracing => trace is not null;

    /// <summary>Gets the first violation, which ends the run.</summary>
    public string? Failure { get; private set; }

    public override long TimestampFrequency => 1000;

    public override long GetTimestamp() => Now;

    public override DateTimeOffset GetUtcNow() => Origin.AddTicks(Now * TimeSpan.TicksPerMillisecond);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        throw new InvalidOperationException("The core must wait with INodeHost.DelayAsync.");

    public bool Chance(double probability) => Random.NextDouble() < probability;

    /// <summary>Returns a random number in a range that includes both ends.</summary>
    public int Between(int min, int max) => Random.Next(min, max + 1);

    public T Pick<T>(params IReadOnlyList<T> items) => items[Random.Next(items.Count)];

    /// <summary>Returns 40 random hexadecimal digits.</summary>
    public string CreateId() => Random.GetHexString(40, lowercase: true);

    /// <summary>Schedules an event. It's deferred while its process is paused, and dropped if the process has exited.</summary>
    public void After(long delay, Action action, Process? process = null) =>
        _events.Enqueue((process, action), ((Now + delay) << SequenceBits) + _sequence++);

    /// <summary>Runs events until a condition holds, and returns false if it doesn't within the limit.</summary>
    /// <exception cref="SimulationException">A check failed.</exception>
    public bool RunUntil(Func<bool> condition, long limit, int interval = 50)
    {
        for (var end = Now + limit; !condition(); Run(Math.Min(interval, end - Now)))
        {
            if (Now >= end)
            {
                return false;
            }
        }

        return true;
    }

    /// <inheritdoc cref="RunUntil" path="/exception"/>
    public void Run(long duration)
    {
        var (end, count, context) = (Now + duration, 0, SynchronizationContext.Current);
        try
        {
            while (Failure is null && _events.TryPeek(out var next, out var priority) && priority >> SequenceBits <= end)
            {
                _events.Dequeue();
                count = priority >> SequenceBits == Now ? count + 1 : 0;
                Now = priority >> SequenceBits;
                if (count > MaxEventsPerInstant)
                {
                    Fail($"{next.Process?.Name} runs in a loop without waiting");
                }
                else if (next.Process is null)
                {
                    next.Action();
                }
                else
                {
                    next.Process.Run(next.Action);
                }
            }
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }

        Now = Failure is null ? end : throw new SimulationException(Failure);
    }

    /// <summary>Records a violation. It doesn't throw, because the core's code could catch the exception.</summary>
    public void Fail(string message)
    {
        Log("FAILURE", $"{message}");
        Failure ??= message;
    }

    public void Log(string source, [InterpolatedStringHandlerArgument("")] ref TraceText text) =>
        trace?.AppendLine($"{Now / 1000.0,8:F3} {source,-24} {text.ToStringAndClear()}");
}

/// <summary>Formats an interpolated string only if the run is being traced.</summary>
[InterpolatedStringHandler]
internal ref struct TraceText
{
    private DefaultInterpolatedStringHandler _text;

    public TraceText(int literalLength, int formattedCount, Scheduler scheduler, out bool isEnabled)
    {
        isEnabled = scheduler.IsTracing;
        _text = isEnabled ? new(literalLength, formattedCount) : default;
    }

    public void AppendLiteral(string text) => _text.AppendLiteral(text);

    public void AppendFormatted<T>(T value) => _text.AppendFormatted(value);

    public string ToStringAndClear() => _text.ToStringAndClear();
}

/// <summary>The exception that is thrown when a run violates a safety or recovery requirement.</summary>
public sealed class SimulationException(string message) : Exception(message);
