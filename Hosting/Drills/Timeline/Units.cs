using System.Globalization;

namespace RedisTopologies.Hosting.Drills.Timeline;

/// <summary>Formats the numbers in a report, regardless of the current culture.</summary>
internal static class Units
{
    public static string Number(double value) =>
        value.ToString(value < 1 ? "0.##" : value < 100 ? "0.#" : "0", CultureInfo.InvariantCulture);

    public static string Time(double seconds) => seconds < 1 ? $"{Number(Math.Round(seconds * 1000))} ms" : $"{Number(seconds)} s";

    public static string Count(long count, string noun) =>
        string.Create(CultureInfo.InvariantCulture, $"{count:N0} {noun}{(count == 1 ? null : "s")}");
}
