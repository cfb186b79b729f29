namespace AppHost.Terminal;

/// <summary>
/// Adds the loopback addresses to <c>no_proxy</c>. Otherwise, .NET sends requests for localhost to the machine's HTTP proxy, including
/// Aspire's calls to its orchestrator, the API's health check, and dashboard telemetry.
/// </summary>
internal static class ProxyExemption
{
    private const string Loopback = "localhost,127.0.0.1,::1,[::1]";

    /// <summary>
    /// Updates the <c>no_proxy</c> variables for this process and its child processes. Call this before the first HTTP request, because
    /// .NET reads them only once.
    /// </summary>
    public static void Apply()
    {
        // .NET and curl prefer the lowercase name, and Go prefers the uppercase one.
        var (lower, upper) = (Environment.GetEnvironmentVariable("no_proxy"), Environment.GetEnvironmentVariable("NO_PROXY"));
        Environment.SetEnvironmentVariable("no_proxy", WithLoopback(lower ?? upper));
        Environment.SetEnvironmentVariable("NO_PROXY", WithLoopback(upper ?? lower));
    }

    /// <summary>
    /// Appends the loopback addresses to a host list. A <c>*</c> is left unchanged, because it already matches every host and most tools
    /// recognize it only when it is the entire value.
    /// </summary>
    private static string WithLoopback(string? hosts) => hosts switch
    {
        null or "" => Loopback,
        "*" => hosts,
        _ => $"{hosts},{Loopback}",
    };
}
