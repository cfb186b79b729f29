using System.Globalization;
using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Formats numbers, lists and names for the live page.</summary>
internal static class Wording
{
    public static string Format(long number) => number.ToString("N0", CultureInfo.InvariantCulture);

    public static string Quantify(int count, string noun) => $"{Format(count)} {noun}{(count == 1 ? "" : "s")}";

    public static string Join(string[] items) => items.Length == 1 ? items[0] : $"{string.Join(", ", items[..^1])} and {items[^1]}";

    public static string GetName(Remedy remedy) => remedy == Remedy.Wait ? "WAIT" : MinReplicas.ReplicasSetting;
}
