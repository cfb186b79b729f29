using System.Globalization;

namespace RedisLib.Administration;

/// <summary>
/// Parses replies that consist of <c>name:value</c> lines, such as those of <c>INFO</c>, <c>CLUSTER INFO</c>, and <c>RAFT.INFO</c>.
/// </summary>
internal static class InfoReply
{
    /// <summary>Parses the fields of a reply, preserving their order.</summary>
    public static IReadOnlyDictionary<string, string> Parse(string text)
    {
        var fields = new OrderedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var colon = line.IndexOf(':', StringComparison.Ordinal);
            if (colon > 0)
            {
                fields[line[..colon]] = line[(colon + 1)..];
            }
        }

        return fields;
    }

    /// <summary>Returns a field as an integer, or <paramref name="defaultValue"/> if the field is missing or not an integer.</summary>
    public static long GetNumber(this IReadOnlyDictionary<string, string> fields, string name, long defaultValue = 0) =>
        long.TryParse(fields.GetValueOrDefault(name), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : defaultValue;
}
