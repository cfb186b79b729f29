using System.Text;

namespace RaftNode.Persistence.Aof;

/// <summary>
/// Formats AOF timestamp annotations (<c>aof-timestamp-enabled</c>). An annotation gives the time of the commands that follow it and is
/// used by <c>redis-check-aof --truncate-to-timestamp</c>.
/// </summary>
internal static class AofTimestamp
{
    /// <summary>Returns the annotation line for the specified Unix time in seconds.</summary>
    public static byte[] FormatLine(long seconds) => Encoding.ASCII.GetBytes($"#TS:{seconds}\r\n");
}
