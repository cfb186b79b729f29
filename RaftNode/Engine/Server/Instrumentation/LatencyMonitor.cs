using System.Diagnostics;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Instrumentation;

/// <summary>
/// Keeps what held all clients up for long, by its kind.
/// https://redis.io/docs/latest/operate/oss_and_stack/management/optimization/latency-monitor/
/// </summary>
internal sealed class LatencyMonitor(LatencySettings settings)
{
    public const string Command = "command";
    public const string FastCommand = "fast-command";
    public const string ExpireCycle = "expire-cycle";

    /// <summary>Keys are removed to make room for others.</summary>
    public const string EvictionCycle = "eviction-cycle";

    /// <summary>A single key is removed to make room for others.</summary>
    public const string EvictionDelete = "eviction-del";

    /// <summary>A slice of a snapshot that goes on between commands; redis-server has <c>fork</c> instead.</summary>
    public const string Snapshot = "snapshot";

    /// <summary>The changes are written to the append-only log.</summary>
    public const string LogWrite = "aof-write";

    /// <summary>The same with <c>appendfsync always</c>, which waits for the disk.</summary>
    public const string LogSync = "aof-fsync-always";

    private readonly Dictionary<string, LatencyEvents> _events = new(StringComparer.Ordinal);

    public long ThresholdMilliseconds => settings.ThresholdMilliseconds;

    /// <summary>The recorded events of each kind.</summary>
    public IReadOnlyDictionary<string, LatencyEvents> Events => _events;

    /// <summary>Returns the time at which something begins, in ticks of the stopwatch; 0 while nothing is kept.</summary>
    public long Start() => ThresholdMilliseconds == 0 ? 0 : Stopwatch.GetTimestamp();

    /// <summary>Records an event that began at <paramref name="start"/> if it took long.</summary>
    /// <param name="name">The kind of the event.</param>
    /// <param name="start">The answer of <see cref="Start"/>.</param>
    /// <param name="now">The time, in milliseconds of Unix time.</param>
    public void End(string name, long start, long now)
    {
        if (start != 0 && Stopwatch.GetTimestamp() - start is var ticks && ticks >= settings.ThresholdTicks)
        {
            Add(name, ticks, now);
        }
    }

    /// <summary>Records an event with its duration in ticks of the stopwatch.</summary>
    public void Add(string name, long ticks, long now)
    {
        if (!_events.TryGetValue(name, out var events))
        {
            _events[name] = events = new LatencyEvents();
        }

        events.Add(now / 1000, ticks * 1000 / Stopwatch.Frequency);
    }

    /// <summary>Forgets a kind, or all of them.</summary>
    /// <returns>The number of kinds that were forgotten.</returns>
    public int Reset(string? name = null)
    {
        var names = _events.Keys.Where(known => name is null || known.Equals(name, StringComparison.OrdinalIgnoreCase)).ToList();
        names.ForEach(known => _events.Remove(known));
        return names.Count;
    }
}
