using System.Diagnostics;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Instrumentation;

/// <summary>
/// Records latency spikes that blocked the event loop, grouped by event type. See
/// https://redis.io/docs/latest/operate/oss_and_stack/management/optimization/latency-monitor/.
/// </summary>
internal sealed class LatencyMonitor(LatencySettings settings)
{
    public const string Command = "command";
    public const string FastCommand = "fast-command";
    public const string ExpireCycle = "expire-cycle";

    /// <summary>The name of the latency event for an eviction cycle.</summary>
    public const string EvictionCycle = "eviction-cycle";

    /// <summary>The name of the latency event for evicting a single key.</summary>
    public const string EvictionDelete = "eviction-del";

    /// <summary>The name of the latency event for one incremental snapshot step. redis-server reports <c>fork</c> instead.</summary>
    public const string Snapshot = "snapshot";

    /// <summary>The name of the latency event for writing to the append-only file.</summary>
    public const string LogWrite = "aof-write";

    /// <summary>The name of the latency event for writing and fsyncing the append-only file with <c>appendfsync always</c>.</summary>
    public const string LogSync = "aof-fsync-always";

    private readonly Dictionary<string, LatencyEvents> _events = new(StringComparer.Ordinal);

    public long ThresholdMilliseconds => settings.ThresholdMilliseconds;

    /// <summary>Gets the recorded samples, indexed by event name.</summary>
    public IReadOnlyDictionary<string, LatencyEvents> Events => _events;

    /// <summary>Returns the stopwatch timestamp for the start of an event, or 0 if the latency monitor is disabled.</summary>
    public long Start() => ThresholdMilliseconds == 0 ? 0 : Stopwatch.GetTimestamp();

    /// <summary>Records an event if its duration reached the threshold.</summary>
    /// <param name="name">The event name.</param>
    /// <param name="start">The value returned by <see cref="Start"/>.</param>
    /// <param name="now">The current Unix time, in milliseconds.</param>
    public void End(string name, long start, long now)
    {
        if (start != 0 && Stopwatch.GetTimestamp() - start is var ticks && ticks >= settings.ThresholdTicks)
        {
            Add(name, ticks, now);
        }
    }

    /// <summary>Records an event with the specified duration in stopwatch ticks.</summary>
    public void Add(string name, long ticks, long now)
    {
        if (!_events.TryGetValue(name, out var events))
        {
            _events[name] = events = new LatencyEvents();
        }

        events.Add(now / 1000, ticks * 1000 / Stopwatch.Frequency);
    }

    /// <summary>Clears the samples of the specified event, or of all events if the name is null.</summary>
    /// <returns>The number of events that were cleared.</returns>
    public int Reset(string? name = null)
    {
        var names = _events.Keys.Where(known => name is null || known.Equals(name, StringComparison.OrdinalIgnoreCase)).ToList();
        names.ForEach(known => _events.Remove(known));
        return names.Count;
    }
}
