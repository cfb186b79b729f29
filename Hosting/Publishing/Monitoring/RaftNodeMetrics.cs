using System.Globalization;
using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Publishing.Monitoring;

/// <summary>Configures the HTTP endpoint on which a published RaftNode server serves its metrics.</summary>
internal static class RaftNodeMetrics
{
    /// <summary>The port that the RaftNode image exposes.</summary>
    private const int DefaultPort = 9180;

    private const string PortSetting = "http-port";
    private const string BindSetting = "http-bind";

    /// <summary>Returns the configuration lines that enable the endpoint, except for those that the AppHost sets itself.</summary>
    public static IEnumerable<KeyValuePair<string, string>> GetDefaults(TopologySettings settings) =>
        new KeyValuePair<string, string>[] { new(BindSetting, "* -::*"), new(PortSetting, $"{DefaultPort}") }
            .Where(line => settings.RaftNode == true && Find(settings, line.Key) is null);

    /// <summary>Returns the port to scrape, or null if the server isn't RaftNode or doesn't serve its metrics over plain HTTP.</summary>
    public static int? GetPort(TopologySettings settings) =>
        settings.RaftNode != true || string.Equals(Find(settings, "http-tls"), "yes", StringComparison.OrdinalIgnoreCase) ? null
        : Find(settings, PortSetting) is not { } text ? DefaultPort
        : ushort.TryParse(text, CultureInfo.InvariantCulture, out var port) && port > 0 ? port
        : null;

    private static string? Find(TopologySettings settings, string key) =>
        settings.Configuration.FindLast(line => line.Key.Equals(key, StringComparison.OrdinalIgnoreCase)).Value;
}
