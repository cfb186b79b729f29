using System.Text;

namespace RaftNode.Persistence.Aof;

/// <summary>
/// The comment with the time of the requests after it (<c>aof-timestamp-enabled</c>). <c>redis-check-aof --truncate-to-timestamp</c> looks
/// for it.
/// </summary>
internal static class AofTimestamp
{
    /// <summary>The line for a time in seconds of Unix time.</summary>
    public static byte[] LineOf(long seconds) => Encoding.ASCII.GetBytes($"#TS:{seconds}\r\n");
}
