using System.Globalization;
using System.Net;
using Microsoft.Extensions.Configuration;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Holds the AppHost's settings for the live page.</summary>
/// <param name="IsEnabled">Whether the page is served.</param>
/// <param name="Port">The port to listen on, or null to use a free one.</param>
internal sealed record LivePageSettings(bool IsEnabled, int? Port)
{
    public const string EnabledKey = "RedisLivePage:Enabled";
    public const string PortKey = "RedisLivePage:Port";

    /// <summary>Reads the settings. By default, the page is served only if the application has a dashboard that links to it.</summary>
    /// <exception cref="DistributedApplicationException">A setting has an invalid value.</exception>
    public static LivePageSettings Read(IConfiguration configuration, bool hasDashboard) =>
        new(ParseEnabled(configuration[EnabledKey]) ?? hasDashboard, ParsePort(configuration[PortKey]));

    private static bool? ParseEnabled(string? text) =>
        string.IsNullOrEmpty(text) ? null
        : bool.TryParse(text, out var isEnabled) ? isEnabled
        : throw new DistributedApplicationException($"{EnabledKey}: '{text}' is not valid. Use true or false.");

    private static int? ParsePort(string? text) =>
        string.IsNullOrEmpty(text) ? null
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port is > 0 and <= IPEndPoint.MaxPort ? port
        : throw new DistributedApplicationException(
            $"{PortKey}: '{text}' is not a valid port. Use a number from 1 to {IPEndPoint.MaxPort}.");
}
