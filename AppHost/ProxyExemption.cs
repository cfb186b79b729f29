namespace AppHost;

/// <summary>
/// Adds this machine's addresses to <c>no_proxy</c>. Otherwise .NET sends requests for localhost to the machine's HTTP proxy, including
/// Aspire's calls to its orchestrator, the API's health check, and telemetry for the dashboard.
/// </summary>
internal static class ProxyExemption
{
    private const string Loopback = "localhost,127.0.0.1,::1,[::1]";

    /// <summary>Call this before the first HTTP request, which reads the variable. The started programs inherit it.</summary>
    public static void Apply()
    {
        // .NET and curl prefer the lowercase name, and Go prefers the uppercase one.
        var (lower, upper) = (Environment.GetEnvironmentVariable("no_proxy"), Environment.GetEnvironmentVariable("NO_PROXY"));
        Environment.SetEnvironmentVariable("no_proxy", WithLoopback(lower ?? upper));
        Environment.SetEnvironmentVariable("NO_PROXY", WithLoopback(upper ?? lower));
    }

    /// <summary>The wildcard already covers every host, and most tools recognize it only by itself.</summary>
    private static string WithLoopback(string? hosts) => hosts switch
    {
        null or "" => Loopback,
        "*" => hosts,
        _ => $"{hosts},{Loopback}",
    };
}
