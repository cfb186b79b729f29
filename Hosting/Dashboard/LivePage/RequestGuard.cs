using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Decides whether a request comes from the live page itself.</summary>
internal sealed class RequestGuard(int port, string token)
{
    private const int DefaultHttpPort = 80;

    private const string ContentSecurityPolicy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; "
        + "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'";

    private readonly byte[] _authorization = Encoding.UTF8.GetBytes($"Bearer {token}");

    public static void AddSecurityHeaders(IHeaderDictionary headers)
    {
        headers.ContentSecurityPolicy = ContentSecurityPolicy;
        headers.XContentTypeOptions = "nosniff";
        headers.CacheControl = "no-store";
        headers["Referrer-Policy"] = "same-origin";
        headers["Cross-Origin-Opener-Policy"] = "same-origin";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
    }

    /// <summary>Returns the response for a request that must be rejected, or null if the request is allowed.</summary>
    /// <param name="request">The request.</param>
    /// <param name="isAsset">
    /// Whether the request is for a static file. These files contain no data, so they need no token and the dashboard can link to them.
    /// </param>
    public ApiResponse? Check(HttpRequest request, bool isAsset) =>
        !IsOwnHost(request.Host) ? ApiResponse.Error(StatusCodes.Status403Forbidden, "The page is served only as 127.0.0.1 or localhost.")
        : !IsSameOrigin(request) && !(isAsset && request.Headers["Sec-Fetch-Dest"] == "document")
            ? ApiResponse.Error(StatusCodes.Status403Forbidden, "Requests from other sites aren't allowed.")
        : !isAsset && !HasToken(request)
            ? ApiResponse.Error(StatusCodes.Status401Unauthorized, "The token isn't valid. Open the Live view link in the dashboard.")
        : null;

    /// <summary>Requires the same origin rather than the same site, because all ports of a host count as one site.</summary>
    private static bool IsSameOrigin(HttpRequest request) =>
        request.Headers["Sec-Fetch-Site"].ToString() is "" or "none" or "same-origin"
        && (request.Headers.Origin.Count == 0 || request.Headers.Origin == $"http://{request.Host}");

    /// <summary>Prevents DNS rebinding, in which another site's name resolves to the loopback address.</summary>
    private bool IsOwnHost(HostString host) => host.Host is "127.0.0.1" or "localhost" && (host.Port ?? DefaultHttpPort) == port;

    private bool HasToken(HttpRequest request) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(request.Headers.Authorization.ToString()), _authorization);
}
