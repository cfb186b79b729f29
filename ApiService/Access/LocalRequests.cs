using System.Net;

namespace ApiService.Access;

/// <summary>
/// Distinguishes the local user's requests from those that another machine sends, or that another website makes the browser send.
/// </summary>
/// <remarks>Browsers describe the source of each request in headers that a page can't change. Tools such as curl send none.</remarks>
internal static class LocalRequests
{
    /// <summary>
    /// The hosts for which every browser sends the <c>Sec-Fetch-*</c> headers over HTTP. A request for another loopback address, such as
    /// <c>[::ffff:7f00:1]</c>, can arrive without them, and would look like one from curl.
    /// </summary>
    private static readonly string[] Hosts = ["localhost", "127.0.0.1", "[::1]"];

    /// <summary>Returns an error message for a remote or cross-site request, or null if the request is allowed.</summary>
    /// <param name="context">The request.</param>
    /// <param name="allowsLinks">Whether other sites, such as the Aspire dashboard, can link to the route.</param>
    public static string? FindError(HttpContext context, bool allowsLinks)
    {
        var request = context.Request;

        // Check the host name too, because a website can point its own name at this machine (DNS rebinding).
        if (context.Connection.RemoteIpAddress is not { } caller || !IPAddress.IsLoopback(caller)
            || !Hosts.Contains(request.Host.Host, StringComparer.OrdinalIgnoreCase))
        {
            return "Without a key, the API serves only requests from this machine to localhost, 127.0.0.1 or [::1]. "
                + "For other callers, set Access:Key.";
        }

        return !IsFromOtherSite(request) || (allowsLinks && request.Headers["Sec-Fetch-Dest"] == "document")
            ? null
            : "Other websites can't call the API. Enter the URL in the address bar, or use /docs or curl.";
    }

    private static bool IsFromOtherSite(HttpRequest request) => request.Headers["Sec-Fetch-Site"].ToString() switch
    {
        "same-origin" => false,

        // The user entered the URL, unless this is a prefetch, which a page can request.
        "none" => request.Headers.ContainsKey("Sec-Purpose"),

        // Older browsers identify only the page that sent the request.
        "" => IsOtherOrigin(request, request.Headers.Origin.ToString()) || IsOtherOrigin(request, request.Headers.Referer.ToString()),

        // This includes "same-site", which describes a page on another port of localhost.
        _ => true,
    };

    private static bool IsOtherOrigin(HttpRequest request, string url) =>
        url.Length > 0 && !$"{url}/".StartsWith($"{request.Scheme}://{request.Host}/", StringComparison.OrdinalIgnoreCase);
}
