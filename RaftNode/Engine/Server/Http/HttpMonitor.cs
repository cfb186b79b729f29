using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using RaftNode.Network;
using RaftNode.Network.Tls;
using RaftNode.Network.Tls.Engines;
using RaftNode.Server.Configuration;
using RaftNode.Telemetry.Logging;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Http;

/// <summary>
/// Serves <c>/metrics</c> and <c>/health</c> on a dedicated thread and port. It requests metrics from the event loop asynchronously, so
/// neither thread blocks the other.
/// </summary>
internal sealed class HttpMonitor : IDisposable
{
    /// <summary>The maximum number of concurrent HTTP connections. Additional connections wait in the listen backlog.</summary>
    private const int MaxExchanges = 64;

    /// <summary>The maximum length of the queue of connections waiting to be accepted.</summary>
    private const int Backlog = 64;

    private const int FirstListenerToken = MaxExchanges + 1;

    /// <summary>The time allowed for receiving a request and sending its response. Slower connections are closed.</summary>
    private static readonly TimeSpan ExchangeTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The maximum time to wait for metrics from the event loop. After this time, the server is reported as busy.</summary>
    private static readonly TimeSpan MetricsTimeout = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The poll timeout while connections are open, in milliseconds. A deadline can be detected up to this much too late.
    /// </summary>
    private const int TickMilliseconds = 250;
    private const int IdleTickMilliseconds = 60_000;

    private readonly ServerConfiguration _configuration;
    private readonly HandshakeFailureLogger _handshakeFailures;
    private readonly MetricsCache _cache;
    private readonly MetricsPage _metrics;
    private readonly TimeProvider _time;
    private readonly TlsPoller _poller;
    private readonly List<IListener> _listeners = [];
    private readonly HttpExchange?[] _exchanges = new HttpExchange?[MaxExchanges + 1];
    private readonly Thread _thread;
    private int _count;
    private bool _isListening;
    private bool _isExhausted;
    private volatile bool _isStopping;

    /// <summary>Starts listening for HTTP requests.</summary>
    /// <exception cref="ConfigurationException">The port is in use, or the address isn't available on this machine.</exception>
    public HttpMonitor(ServerConfiguration configuration, MetricsCache cache, MetricsPage metrics, TimeProvider time, ILogger log)
    {
        var settings = configuration.Http;
        _configuration = configuration;
        _handshakeFailures = new HandshakeFailureLogger(log, "http-port");
        _cache = cache;
        _metrics = metrics;
        _time = time;
        var network = INetwork.Default;
        _poller = new TlsPoller(network.CreatePoller());
        foreach (var address in settings.Bind)
        {
            Listen(network, address, settings.Port);
        }

        _isListening = true;
        cache.Subscribe(_poller.Wake);
        _thread = new Thread(Run) { IsBackground = true, Name = "http" };
        _thread.UnsafeStart();
    }

    /// <summary>Closes all connections and stops the HTTP thread.</summary>
    public void Dispose()
    {
        _cache.Unsubscribe(_poller.Wake);
        _isStopping = true;
        _poller.Wake();
        _thread.Join();
        _listeners.ForEach(listener => listener.Dispose());
        _poller.Dispose();
    }

    private void Listen(INetwork network, BindAddress address, int port)
    {
        try
        {
            var listener = network.CreateListener(ListeningSocket.CreateTcp(new IPEndPoint(address.Address, port), Backlog), path: null);
            _poller.Add(listener, FirstListenerToken + _listeners.Count);
            _listeners.Add(listener);
        }
        catch (SocketException) when (address.IsOptional)
        {
            // The address is optional, so continue without it.
        }
        catch (SocketException error)
        {
            throw new ConfigurationException($"http-port {port} on {address}: {error.Message}");
        }
    }

    private void Run()
    {
        var ready = new (int Token, Readiness Readiness)[MaxExchanges];
        while (!_isStopping)
        {
            var count = _poller.Wait(ready, _count == 0 && !_isExhausted ? IdleTickMilliseconds : TickMilliseconds);
            _isExhausted = false;
            for (var i = 0; i < count; i++)
            {
                Serve(ready[i].Token);
            }

            RespondToWaiting();
            CloseTimedOut();
            WatchListeners();
        }

        foreach (var exchange in _exchanges.OfType<HttpExchange>())
        {
            Close(exchange);
        }
    }

    private void Serve(int token)
    {
        if (token >= FirstListenerToken)
        {
            Accept(_listeners[token - FirstListenerToken]);
        }
        else if (_exchanges[token] is { } exchange)
        {
            Serve(exchange);
        }
    }

    private void Accept(IListener listener)
    {
        while (_count < MaxExchanges)
        {
            var result = listener.TryAccept(out var socket);
            if (result != AcceptResult.Accepted)
            {
                _isExhausted |= result == AcceptResult.Exhausted;
                return;
            }

            socket = _configuration.Http.UsesTls
                ? new TlsSocket(socket!, _configuration.Server.TlsConfiguration!, TlsRole.AcceptsHttp)
                : socket;
            var token = Array.FindIndex(_exchanges, 1, static exchange => exchange is null);
            var deadline = _time.GetTimestamp() + (long)(ExchangeTimeout.TotalSeconds * _time.TimestampFrequency);
            _exchanges[token] = new HttpExchange(socket!, token, deadline);
            _count++;
            _poller.Add(socket!, token);
        }
    }

    private void Serve(HttpExchange exchange)
    {
        if (exchange.HasResponse)
        {
            exchange.Send();
        }
        else if (exchange.Request is null)
        {
            exchange.Receive();
            if (exchange.Request is { } request)
            {
                Begin(exchange, request);
            }
        }
        else
        {
            // No events are requested while waiting for metrics, so this event means that the connection was closed.
            Close(exchange);
            return;
        }

        Continue(exchange);
    }

    /// <summary>
    /// Starts handling a complete request, and waits for metrics if they aren't available yet. No more data is read from the connection.
    /// </summary>
    private void Begin(HttpExchange exchange, HttpRequest request)
    {
        exchange.RequestedAt = _time.GetTimestamp();
        if (request.Method is not ("GET" or "HEAD"))
        {
            exchange.Respond(HttpResponse.MethodNotAllowed);
        }
        else if (request.Path is not ("/metrics" or "/health"))
        {
            exchange.Respond(HttpResponse.NotFound);
        }
        else if (!TryRespond(exchange, request))
        {
            _poller.Watch(exchange.Socket, exchange.Token, Readiness.None);
            _cache.Request();
        }
    }

    private void RespondToWaiting()
    {
        foreach (var exchange in _exchanges)
        {
            if (exchange is { HasResponse: false, IsComplete: false, Request: { } request } && TryRespond(exchange, request))
            {
                Continue(exchange);
            }
        }
    }

    private bool TryRespond(HttpExchange exchange, HttpRequest request)
    {
        var metrics = _cache.GetIfFresh(exchange.RequestedAt);
        var isLate = _time.GetElapsedTime(exchange.RequestedAt) > MetricsTimeout;
        if (metrics is null && _cache.Phase == ServerPhase.Serving && !isLate)
        {
            return false;
        }

        exchange.Respond(request.Path == "/health" ? Health(metrics) : Metrics(metrics));
        return true;
    }

    private HttpResponse Health(ServerMetrics? metrics)
    {
        var report = HealthReport.Create(_cache.Phase, metrics);
        return new HttpResponse(report.IsHealthy ? "200 OK" : "503 Service Unavailable", HttpResponse.Json, report.ToJson() + "\n");
    }

    private HttpResponse Metrics(ServerMetrics? metrics) =>
        new("200 OK", PrometheusText.ContentType, _metrics.Render(metrics ?? _cache.Latest));

    /// <summary>Closes a finished connection, or waits for the socket to become writable if the response was only partly sent.</summary>
    private void Continue(HttpExchange exchange)
    {
        if (exchange.IsComplete)
        {
            Close(exchange);
        }
        else if (exchange.HasResponse)
        {
            _poller.Watch(exchange.Socket, exchange.Token, Readiness.Write);
        }
    }

    private void CloseTimedOut()
    {
        var now = _time.GetTimestamp();
        foreach (var exchange in _exchanges)
        {
            if (exchange is not null && now > exchange.Deadline)
            {
                Close(exchange);
            }
        }
    }

    /// <summary>
    /// Pauses or resumes the listeners. When the connection limit is reached or file descriptors run out, new connections stay in the
    /// listen backlog.
    /// </summary>
    private void WatchListeners()
    {
        var hasRoom = _count < MaxExchanges && !_isExhausted;
        if (hasRoom == _isListening)
        {
            return;
        }

        _isListening = hasRoom;
        for (var i = 0; i < _listeners.Count; i++)
        {
            _poller.Watch(_listeners[i], FirstListenerToken + i, hasRoom ? Readiness.Read : Readiness.None);
        }
    }

    private void Close(HttpExchange exchange)
    {
        if (exchange.Socket is TlsSocket { HasReceivedData: true, TlsError: { } error })
        {
            _handshakeFailures.Add(exchange.Socket.RemoteAddress, error, _time.GetUtcNow().ToUnixTimeMilliseconds());
        }

        _poller.Remove(exchange.Socket, exchange.Token);
        exchange.Socket.Dispose();
        _exchanges[exchange.Token] = null;
        _count--;
    }
}
