using System.Net;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace RedisTopologies.Hosting.Dashboard.LivePage;

/// <summary>Runs the live page's HTTP server on the loopback interface.</summary>
/// <remarks>
/// Kestrel runs without a host, so it doesn't read the AppHost's configuration, write to its console or handle its signals.
/// </remarks>
internal sealed class LivePageServer : IHttpApplication<HttpContext>, IAsyncDisposable
{
    /// <summary>The maximum size of a request body. The largest valid body contains the arguments of one command.</summary>
    public const int MaxRequestBytes = 16 * 1024;

    /// <summary>The maximum number of open connections. A browser opens up to six.</summary>
    private const int MaxConnections = 64;

    /// <summary>The number of hexadecimal digits in the access token, which gives it 128 random bits.</summary>
    private const int TokenLength = 32;

    /// <summary>The time that requests have to complete at shutdown. They have all been canceled by then.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(1);

    private readonly KestrelServer _kestrel;
    private readonly RequestGuard _guard;
    private readonly LivePageApi _api;

    private LivePageServer(int port, LivePageApi api)
    {
        var token = RandomNumberGenerator.GetHexString(TokenLength, lowercase: true);
        var options = new KestrelServerOptions
        {
            AddServerHeader = false,
            Limits = { MaxRequestBodySize = MaxRequestBytes, MaxConcurrentConnections = MaxConnections },
        };
        options.Listen(IPAddress.Loopback, port, listener => listener.Protocols = HttpProtocols.Http1);
        var transport = new SocketTransportFactory(Options.Create(new SocketTransportOptions()), NullLoggerFactory.Instance);
        _kestrel = new KestrelServer(Options.Create(options), transport, NullLoggerFactory.Instance);
        (_guard, _api, Url) = (new RequestGuard(port, token), api, $"http://{IPAddress.Loopback}:{port}/#token={token}");
    }

    /// <summary>
    /// Gets the address of the page. The page's script reads the token from the fragment and sends it in a header. A cookie isn't used,
    /// because browsers would also send it to every other port of this machine.
    /// </summary>
    public string Url { get; }

    /// <summary>Starts a server that takes ownership of the API.</summary>
    /// <exception cref="IOException">The port is in use.</exception>
    public static async Task<LivePageServer> StartAsync(int port, LivePageApi api)
    {
        var server = new LivePageServer(port, api);
        try
        {
            await server._kestrel.StartAsync(server, CancellationToken.None).ConfigureAwait(false);
            return server;
        }
        catch
        {
            await server.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public Task ProcessRequestAsync(HttpContext context)
    {
        RequestGuard.AddSecurityHeaders(context.Response.Headers);
        var asset = PageAssets.Find(context.Request);
        return _guard.Check(context.Request, isAsset: asset is not null) is { } rejection ? rejection.WriteAsync(context)
            : asset is not null ? PageAssets.WriteAsync(context, asset)
            : _api.HandleAsync(context);
    }

    public void DisposeContext(HttpContext context, Exception? exception)
    {
    }

    public async ValueTask DisposeAsync()
    {
        await _api.DisposeAsync().ConfigureAwait(false);
        using var timeout = new CancellationTokenSource(StopTimeout);
        await _kestrel.StopAsync(timeout.Token).ConfigureAwait(false);
        _kestrel.Dispose();
    }
}
