using System.Net;

namespace RedisTopologies.Testing;

/// <summary>
/// Wraps the system HTTP proxy and bypasses it for local addresses. By default, .NET sends even localhost requests to <c>HTTP_PROXY</c>
/// unless <c>NO_PROXY</c> excludes them, and the proxy can't reach the application under test.
/// </summary>
internal sealed class LoopbackBypassProxy(IWebProxy inner) : IWebProxy
{
    public ICredentials? Credentials { get => inner.Credentials; set => inner.Credentials = value; }

    /// <summary>
    /// Wraps the process-wide default proxy. The change must be global because Aspire creates its own HTTP clients for the orchestrator and
    /// for health checks.
    /// </summary>
    public static void Install()
    {
        if (HttpClient.DefaultProxy is not LoopbackBypassProxy and var proxy)
        {
            HttpClient.DefaultProxy = new LoopbackBypassProxy(proxy);
        }
    }

    public Uri? GetProxy(Uri destination) => IsLocal(destination) ? null : inner.GetProxy(destination);

    public bool IsBypassed(Uri host) => IsLocal(host) || inner.IsBypassed(host);

    private static bool IsLocal(Uri address) =>
        address.IsLoopback || address.Host is "0.0.0.0" or "[::]" || address.Host.EndsWith(".localhost", StringComparison.Ordinal);
}
