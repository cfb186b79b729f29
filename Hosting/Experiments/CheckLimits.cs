using System.Globalization;

namespace RedisTopologies.Hosting.Experiments;

/// <summary>Holds the time limit that the writes and the reads of a check share, and formats limits for messages.</summary>
internal static class CheckLimits
{
    /// <summary>The time allowed for the first write and for each read. An app can take several seconds to connect.</summary>
    public static readonly TimeSpan ClientTimeout = TimeSpan.FromSeconds(30);

    public static string Format(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.##} s");
}
