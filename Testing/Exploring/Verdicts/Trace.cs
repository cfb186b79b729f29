using System.Globalization;
using RedisLib.Resp;
using RedisTopologies.Testing.Exploring.Running;
using RedisTopologies.Testing.Exploring.Search;

namespace RedisTopologies.Testing.Exploring.Verdicts;

/// <summary>Describes a run as a table of its steps.</summary>
internal static class Trace
{
    /// <summary>The number of steps that are shown of a long run, from its end.</summary>
    private const int MaxRows = 60;

    private const int MaxCommandLength = 56;
    private const int MaxReplyLength = 24;

    private static readonly string[] Header = ["Step", "Actor", "Command", "Reply", "Fault", "Location"];

    /// <summary>Returns the table, followed by the result of each actor.</summary>
    public static string Write(Race race, IReadOnlyList<ActorResult> results)
    {
        string[][] rows = [Header, .. race.Steps.Select(GetRow).TakeLast(MaxRows)];
        var widths = Header.Select((_, column) => rows.Max(row => row[column].Length)).ToArray();
        var split = race.Steps.Index().Where(one => one.Item.IsPipelined
            && (one.Item.Choice.IsFault || race.Steps.ElementAtOrDefault(one.Index + 1)?.Choice != one.Item.Choice));
        return string.Join('\n', [
            .. rows.Select(row => $"  {string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column])))}".TrimEnd()),
            string.Empty,
            string.Join(' ', race.Actors.Select(actor => $"{actor.Name} {Describe(results[actor.Index], race.Hung.Contains(actor))}.")),
            .. race.Steps.Where(step => step.Choice.Actor >= Choice.MaxActors).Take(1)
                .Select(_ => "M1, M2, and so on are the message handlers of the first, second, and further connection strings."),
            .. split.Take(1).Select(one =>
                $"Step {one.Index + 1} was pipelined with that actor's next command, so little time passes between them in practice."),
        ]);
    }

    private static string Describe(ActorResult result, bool isHung) => result.Succeeded ? "succeeded"
        : result.Exception is { } exception ? $"threw {exception.GetType().Name}"
        : isHung ? "didn't finish"
        : "crashed";

    private static string[] GetRow(Step step, int index) =>
    [
        (index + 1).ToString(CultureInfo.InvariantCulture),
        Choice.GetActorName(step.Choice.Actor),
        Text.Shorten(step.Request?.ToString() ?? $"{step.Footprint.Name} {step.Length}".TrimEnd(), MaxCommandLength),
        step.Request is null || step.Choice.Fault == ExplorerFaults.DropRequest
            ? string.Empty
            : Text.Shorten(GetReply(step.Reply), MaxReplyLength),
        $"{step.Choice.FaultName} {step.Detail}".TrimEnd(),
        step.Site ?? string.Empty,
    ];

    /// <summary>Returns the reply in a step's output, which can also contain messages.</summary>
    private static string GetReply(ReadOnlySpan<byte> output)
    {
        string? message = null;
        for (var reader = new RespReader(); reader.TryRead(ref output, out var value); message ??= Format(value))
        {
            if (value.Type != RespType.Push)
            {
                return Format(value);
            }
        }

        return message ?? "(blocked)";
    }

    private static string Format(RespValue value) => value.IsNull ? "(nil)"
        : value.IsAggregate ? $"[{string.Join(", ", value.AsArray().Take(MaxReplyLength).Select(Format))}]"
        : $"{value}";
}
