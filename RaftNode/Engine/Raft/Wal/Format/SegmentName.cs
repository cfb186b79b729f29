using System.Globalization;

namespace RaftNode.Raft.Wal.Format;

/// <summary>
/// Formats and parses the file names of WAL segments. The names contain the zero-padded segment number, so they sort in log order.
/// </summary>
internal static class SegmentName
{
    /// <summary>The file name of an obsolete segment that is kept for reuse.</summary>
    public const string Spare = "log-spare";

    private const string Prefix = "log-";
    private const int Digits = 20;

    public static string Format(ulong number) => Prefix + number.ToString("D20", CultureInfo.InvariantCulture);

    /// <summary>Tries to parse the segment number from a file name.</summary>
    public static bool TryParse(string name, out ulong number)
    {
        number = 0;
        return name.Length == Prefix.Length + Digits
            && name.StartsWith(Prefix, StringComparison.Ordinal)
            && ulong.TryParse(name.AsSpan(Prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out number);
    }
}
