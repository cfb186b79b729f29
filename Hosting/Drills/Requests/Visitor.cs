using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Mvc.Formatters;

namespace RedisTopologies.Hosting.Drills.Requests;

/// <summary>Sends HTTP requests as one user of the application. It never follows a redirect. This class is thread-safe.</summary>
/// <param name="keepsCookies">Whether cookies are stored and sent back. A request's own <c>Cookie</c> header replaces them.</param>
internal sealed class Visitor(bool keepsCookies = true)
{
    /// <summary>The maximum number of bytes that <see cref="ReadAsync"/> reads from a response.</summary>
    public const int MaxBodyLength = 2 * 1024 * 1024;

    private static readonly HttpClient SharedClient = CreateClient();

    // All resources are on one host, and the default of 20 cookies for a host would evict some.
    private readonly CookieContainer? _cookies = keepsCookies ? new() { PerDomainCapacity = CookieContainer.DefaultCookieLimit } : null;

    public static Visitor WithoutCookies { get; } = new(keepsCookies: false);

    /// <summary>Gets a visitor with its own connections, so that it never waits for one that a user's request has blocked.</summary>
    public static Visitor ForHealthChecks { get; } = new(keepsCookies: false) { Client = CreateClient() };

    private HttpClient Client { get; init; } = SharedClient;

    /// <summary>Sends and disposes a request, and discards the body of the response.</summary>
    public async Task<HttpReply> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using var sent = request;
        using var response = await BeginAsync(request, cancellationToken).ConfigureAwait(false);
        await response.Content.CopyToAsync(Stream.Null, cancellationToken).ConfigureAwait(false);
        return new(request.RequestUri!, response);
    }

    /// <summary>Sends and disposes a request, and reads the body of the response as text, up to <see cref="MaxBodyLength"/>.</summary>
    public async Task<HttpReply> ReadAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using var sent = request;
        using var response = await BeginAsync(request, cancellationToken).ConfigureAwait(false);
        using var buffer = System.Buffers.MemoryPool<byte>.Shared.Rent(MaxBodyLength);
        var stream = await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        var length = await stream.ReadAtLeastAsync(buffer.Memory[..MaxBodyLength], MaxBodyLength, false, cancellationToken)
            .ConfigureAwait(false);
        var encoding = MediaType.GetEncoding(response.Content.Headers.ContentType?.ToString() ?? "*/*") ?? Encoding.UTF8;
        return new(request.RequestUri!, response)
        {
            Body = encoding.GetString(buffer.Memory.Span[..length]).TrimStart('\uFEFF'),
            IsTruncated = length == MaxBodyLength,
        };
    }

    [SuppressMessage("Security", "CA5359", Justification = "The endpoints are local, and the developer certificate may be untrusted.")]
    [SuppressMessage("Security", "MA0039", Justification = "The endpoints are local, and the developer certificate may be untrusted.")]
    private static HttpClient CreateClient() => new(new SocketsHttpHandler
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        AutomaticDecompression = DecompressionMethods.All,
        SslOptions = { RemoteCertificateValidationCallback = (_, _, _, _) => true },
    });

    private async Task<HttpResponseMessage> BeginAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // Browsers treat localhost as secure, so they send it secure cookies over HTTP too.
        var site = new UriBuilder(request.RequestUri!) { Scheme = Uri.UriSchemeHttps }.Uri;
        if (!request.Headers.Contains("Cookie") && _cookies?.GetCookieHeader(site) is { Length: > 0 } header)
        {
            request.Headers.TryAddWithoutValidation("Cookie", header);
        }

        var response = await Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken).ConfigureAwait(false);
        foreach (var cookie in response.Headers.TryGetValues("Set-Cookie", out var cookies) ? cookies : [])
        {
            try
            {
                _cookies?.SetCookies(site, cookie);
            }
            catch (CookieException)
            {
                // A browser ignores an invalid cookie too.
            }
        }

        return response;
    }
}
