using System.Globalization;

namespace Simulation.Models;

/// <summary>The sequential model of the stream commands. All entries have the timestamp 1 and a single field named <c>f</c>.</summary>
/// <remarks>
/// A stream is encoded as <c>(4|2 text,4 text</c>: the last sequence number, followed by the sequence number and value of each entry.
/// </remarks>
internal static class StreamModel
{
    /// <summary>Executes a stream command against a value encoded in the <see cref="CommandModel"/> format.</summary>
    public static (string? After, string Reply) Execute(string[] command, string? before)
    {
        var (last, entries) = Parse(before);
        return command switch
        {
            ["XADD", _, "1-*", "f", var text] => (Format(last + 1, [.. entries, $"{last + 1} {text}"]), $"$1-{last + 1}"),
            ["XRANGE", ..] => (
                before,
                $"[{string.Join(' ', entries.Select(entry => entry.Split(' ')).Select(entry => $"[$1-{entry[0]} [$f ${entry[1]}]]"))}]"),
            ["XTRIM", _, "MAXLEN", var maxLength] => Trim(before, last, entries, int.Parse(maxLength, CultureInfo.InvariantCulture)),
            _ => throw new ArgumentException($"{command[0]} has no model.", nameof(command)),
        };
    }

    private static (string? After, string Reply) Trim(string? before, int last, string[] entries, int maxLength) =>
        entries.Length > maxLength ? (Format(last, entries[^maxLength..]), $":{entries.Length - maxLength}") : (before, ":0");

    private static (int Last, string[] Entries) Parse(string? value)
    {
        if (value is null)
        {
            return (-1, []);
        }

        var parts = value[1..].Split('|');
        return (int.Parse(parts[0], CultureInfo.InvariantCulture), parts[1].Split(',', StringSplitOptions.RemoveEmptyEntries));
    }

    private static string Format(int last, string[] entries) => $"({last}|{string.Join(',', entries)}";
}
