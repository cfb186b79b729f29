using System.Globalization;
using System.Text.RegularExpressions;

namespace RaftNode.Backups.Layout;

/// <summary>Converts between Unix milliseconds and ISO 8601 timestamps.</summary>
internal static partial class IsoTimestamp
{
    public static string Format(long time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time).ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>
    /// Parses a timestamp, or returns null if it is invalid or has no time zone. Guessing the time zone could restore data from the wrong
    /// hour.
    /// </summary>
    public static long? Parse(string text)
    {
        text = text.Trim().ToUpperInvariant().Replace(',', '.').Replace(" UTC", "Z");
        return WithZone().IsMatch(text) && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var time)
            ? time.ToUnixTimeMilliseconds()
            : null;
    }

    [GeneratedRegex(@"^\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d(\.\d+)?)? ?(Z|[+-]\d\d(:?\d\d)?)$", RegexOptions.ExplicitCapture, 5000)]
    private static partial Regex WithZone();
}
