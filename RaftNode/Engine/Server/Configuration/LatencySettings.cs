using System.Diagnostics;
using System.Globalization;

namespace RaftNode.Server.Configuration;

/// <summary>The settings for latency monitoring. The names and defaults match redis.conf.</summary>
internal sealed class LatencySettings
{
    /// <summary>
    /// Gets or sets the minimum duration of a recorded event, in milliseconds (<c>latency-monitor-threshold</c>). A value of 0 disables the
    /// latency monitor.
    /// </summary>
    public long ThresholdMilliseconds
    {
        get;
        set
        {
            field = value;
            ThresholdTicks = value == 0 ? long.MaxValue : (long)Math.Min(long.MaxValue, value * (Stopwatch.Frequency / 1e3));
        }
    }

    /// <summary>Gets the threshold in stopwatch ticks, or <see cref="long.MaxValue"/> if the latency monitor is disabled.</summary>
    public long ThresholdTicks { get; private set; } = long.MaxValue;

    /// <summary>Gets or sets a value indicating whether a latency histogram is recorded for each command.</summary>
    public bool IsTrackingEnabled { get; set; } = true;

    /// <summary>Gets or sets the percentiles that INFO latencystats reports.</summary>
    public IReadOnlyList<double> Percentiles { get; set; } = [50, 99, 99.9];

    /// <summary>Gets the percentiles, formatted for CONFIG GET.</summary>
    public string PercentilesText =>
        string.Join(' ', Percentiles.Select(percentile => percentile.ToString("0.######", CultureInfo.InvariantCulture)));

    /// <summary>Parses a list of percentiles.</summary>
    /// <exception cref="SettingException">A value isn't a number from 0 to 100.</exception>
    public static IReadOnlyList<double> Parse(IReadOnlyList<string> words)
    {
        var percentiles = new List<double>();
        foreach (var word in words.Where(word => word.Length > 0))
        {
            percentiles.Add(!double.TryParse(word, NumberStyles.Float, CultureInfo.InvariantCulture, out var percentile)
                ? throw new SettingException("Invalid latency-tracking-info-percentiles parameters")
                : percentile is >= 0 and <= 100
                    ? percentile
                    : throw new SettingException("latency-tracking-info-percentiles parameters should sit between [0.0,100.0]"));
        }

        return percentiles;
    }
}
