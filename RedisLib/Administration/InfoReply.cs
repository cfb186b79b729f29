using System.Globalization;

namespace RedisLib.Administration;

/// <summary>Reads replies of <c>name:value</c> lines: INFO, CLUSTER INFO and RAFT.INFO.</summary>
internal static class InfoReply
{
    /// <summary>Reads the fields in the order in which they stand.</summary>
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

    /// <summary>A field that is a number, or <paramref name="absent"/> where there is none.</summary>
    public static long Number(this IReadOnlyDictionary<string, string> fields, string name, long absent = 0) =>
        long.TryParse(fields.GetValueOrDefault(name), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : absent;
}
