using System.Globalization;

namespace RaftNode.Raft.Wal.Format;

/// <summary>The names of the log's files. They are made of the file's number, so that names have the order of the log.</summary>
internal static class SegmentName
{
    /// <summary>The name of a file that is not needed any more, and will be a segment again.</summary>
    public const string Spare = "log-spare";

    private const string Prefix = "log-";
    private const int Digits = 20;

    public static string Of(ulong number) => Prefix + number.ToString("D20", CultureInfo.InvariantCulture);

    /// <summary>The number of a segment, when the name is that of one.</summary>
    public static bool TryParse(string name, out ulong number)
    {
        number = 0;
        return name.Length == Prefix.Length + Digits
            && name.StartsWith(Prefix, StringComparison.Ordinal)
            && ulong.TryParse(name.AsSpan(Prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out number);
    }
}
