using System.Globalization;
using System.Text.RegularExpressions;

namespace RaftNode.Backups.Layout;

/// <summary>Milliseconds of Unix time as ISO 8601 text.</summary>
internal static partial class Moment
{
    public static string Text(long time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time).ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    /// <summary>Returns null for any text but a time with its zone: a guessed zone would restore another hour's data.</summary>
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
