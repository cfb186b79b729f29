using System.Globalization;
using System.Text.RegularExpressions;
using TestServers;

namespace Failover;

/// <summary>Finds the time of a promotion in the Redis server logs. Any downtime after that point is caused by the client.</summary>
internal static partial class PromotionLog
{
    private const string TimeFormat = "dd MMM yyyy HH:mm:ss.fff";

    /// <summary>Returns the time from a timestamp until the next promotion, or <see langword="null"/> if there is none.</summary>
    /// <param name="servers">The data nodes.</param>
    /// <param name="since">The starting timestamp, in local time like the server logs.</param>
    public static TimeSpan? TimeUntilPromotion(IEnumerable<RedisProcess> servers, DateTime since) => servers
        .SelectMany(server => Promotion().Matches(server.Log))
        .Select(match => DateTime.ParseExact(match.Groups["time"].Value, TimeFormat, CultureInfo.InvariantCulture) - since)
        .Where(after => after >= TimeSpan.Zero)
        .Select(after => (TimeSpan?)after)
        .Min();

    /// <summary>
    /// Matches a promotion in the log, such as <c>4711:M 21 Nov 2026 13:24:00.123 * MASTER MODE enabled</c> or, in a cluster, <c># Failover
    /// election won</c>.
    /// </summary>
    [GeneratedRegex(
        @"^\d+:\w (?<time>\d\d \w{3} \d{4} [\d:.]+) \S (MASTER MODE enabled|Failover election won)",
        RegexOptions.Multiline | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex Promotion();
}
