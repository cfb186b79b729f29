using System.Collections.Immutable;
using RedisTopologies.Hosting.Control.Statistics;

namespace RedisTopologies.Hosting.Control.Telemetry.Metrics;

/// <summary>Holds the totals of a node's <c>INFO</c> counters. They continue after a restart or <c>CONFIG RESETSTAT</c>.</summary>
internal sealed record ServerCounters
{
    private const string CommandPrefix = "cmdstat_";

    /// <summary>A counter that every poll increases, so that a reset is noticed even on an idle server.</summary>
    private const string ProcessedField = "total_commands_processed";

    public static ServerCounters None { get; } = new();

    /// <summary>Gets the totals, keyed by field and command name. The command is null for a counter of the whole server.</summary>
    public ImmutableDictionary<(string Field, string? Command), long> Totals { get; private init; } = [];

    /// <summary>Gets the values in the last reply.</summary>
    private Dictionary<(string Field, string? Command), long> Last { get; init; } = [];

    private string? RunId { get; init; }

    /// <summary>Returns the totals after another <c>INFO</c> reply.</summary>
    /// <param name="info">The fields of the reply.</param>
    /// <param name="fields">The counters of the whole server to read. The counters of the commands are always read.</param>
    public ServerCounters Add(IReadOnlyDictionary<string, string> info, IEnumerable<string> fields)
    {
        Dictionary<(string Field, string? Command), long> now = [];
        foreach (var field in fields.Append(ProcessedField).Where(info.ContainsKey))
        {
            now[(field, null)] = info.GetNumber(field);
        }

        foreach (var (field, value) in info.Where(field => field.Key.StartsWith(CommandPrefix, StringComparison.Ordinal)))
        {
            var (command, statistics) = (field[CommandPrefix.Length..], ReplyFields.ParseList(value));
            (now[("calls", command)], now[("usec", command)]) = (statistics.GetNumber("calls"), statistics.GetNumber("usec"));
        }

        var runId = info.GetValueOrDefault("run_id");
        var wasReset = runId != RunId || Last.Any(counter => now.GetValueOrDefault(counter.Key) < counter.Value);
        var totals = now.Select(counter => KeyValuePair.Create(
            counter.Key, Totals.GetValueOrDefault(counter.Key) + counter.Value - (wasReset ? 0 : Last.GetValueOrDefault(counter.Key))));
        return new() { Totals = Totals.SetItems(totals), Last = now, RunId = runId };
    }
}
