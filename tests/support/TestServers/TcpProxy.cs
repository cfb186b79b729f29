using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Threading.Channels;
using RedisLib;

namespace TestServers;

/// <summary>A TCP proxy on a free loopback port that can intercept, delay, throttle, silence, reset, and refuse connections.</summary>
public sealed class TcpProxy : IAsyncDisposable
{
    private const int BufferBytes = 64 * 1024;

    /// <summary>The maximum number of delayed chunks that are queued in each direction.</summary>
    private const int MaxChunks = 4096;

    private readonly TcpListener _listener;
    private readonly CancellationTokenSource _cut = new();
    private readonly ConcurrentDictionary<Socket, Socket> _serversByClient = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private Task _serving = Task.CompletedTask;
    private Trigger? _trigger;
    private int _accepted;

    // Connections are numbered from 1 in the order in which they're accepted. Each field holds the number of the last connection whose
    // requests or replies are dropped.
    private volatile int _dropsRequestsThrough;
    private volatile int _dropsRepliesThrough;

    /// <summary>Starts listening.</summary>
    public TcpProxy(RedisEndpoint target)
    {
        Target = target;
        Endpoint = new RedisEndpoint("127.0.0.1", FreePorts.Next());
        _listener = new TcpListener(IPAddress.Loopback, Endpoint.Port);
        Listen();
    }

    /// <summary>Gets the endpoint that the proxy listens on.</summary>
    public RedisEndpoint Endpoint { get; }

    /// <summary>Gets <see cref="Endpoint"/> as the start of a connection string.</summary>
    public string Address => Endpoint.ToString();

    /// <summary>Gets or sets the server that new connections are forwarded to. Existing connections keep their server.</summary>
    public RedisEndpoint Target { get; set; }

    /// <summary>Gets the number of connections that the proxy has accepted.</summary>
    public int Accepted => Volatile.Read(ref _accepted);

    /// <summary>Gets or sets a value indicating whether new connections are closed as soon as they're accepted.</summary>
    public bool Rejects { get; set; }

    /// <summary>Gets or sets the time that a new connection waits before it's forwarded.</summary>
    public TimeSpan HandshakeDelay { get; set; }

    /// <summary>Gets or sets the added round-trip time. Half of it applies in each direction.</summary>
    public TimeSpan Latency { get; set; }

    /// <summary>Gets or sets the transfer rate of each connection in each direction.</summary>
    public double BytesPerSecond { get; set; } = double.PositiveInfinity;

    /// <summary>Gets a function that reads the start of each connection. It returns the bytes to forward, or null to close it.</summary>
    public Func<Stream, CancellationToken, Task<byte[]?>> Admit { get; init; } = static (_, _) => Task.FromResult<byte[]?>([]);

    /// <summary>Gets a function that rewrites the server's replies, which are passed as Latin-1 text.</summary>
    public Func<string, string>? EditReply { get; init; }

    /// <summary>
    /// Runs an action once, either just before the server receives the next request that contains the specified text, or just after the
    /// server replies to it.
    /// </summary>
    public void Arm(string request, bool afterReply, Func<Task> action) => _trigger = new Trigger(request, afterReply, action);

    /// <summary>Drops the replies on the open connections. Requests still arrive, so a repeated write would be visible.</summary>
    /// <param name="newConnections">Whether later connections lose their replies too, until the next call.</param>
    public void DropReplies(bool newConnections = false) => _dropsRepliesThrough = newConnections ? int.MaxValue : Accepted;

    /// <summary>Drops all further traffic on the open connections, without closing them. New connections work.</summary>
    public void Silence() => _dropsRequestsThrough = _dropsRepliesThrough = Accepted;

    /// <summary>Resets all open connections. The proxy still accepts new ones.</summary>
    public void ResetAll()
    {
        foreach (var (client, server) in _serversByClient)
        {
            // A timeout of zero sends RST instead of FIN.
            client.Close(timeout: 0);
            server.Close(timeout: 0);
        }
    }

    /// <summary>Resets all open connections, and refuses new ones until <see cref="Listen"/> is called.</summary>
    public void Refuse()
    {
        _listener.Stop();
        ResetAll();
    }

    /// <summary>Accepts connections again after <see cref="Refuse"/>.</summary>
    public void Listen()
    {
        _listener.Start();

        // Stay off the test's synchronization context, whose few threads a test can block.
        _serving = Task.WhenAll(_serving, Task.Run(() => ServeAsync(_cut.Token)));
    }

    /// <summary>Closes all connections and stops listening permanently.</summary>
    public async Task CutAsync()
    {
        await _cut.CancelAsync();
        _listener.Stop();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await CutAsync();
        await _serving;
        _listener.Dispose();
        _cut.Dispose();
    }

    private async Task ServeAsync(CancellationToken cut)
    {
        var connections = new List<Task>();
        try
        {
            while (true)
            {
                connections.Add(ForwardAsync(await _listener.AcceptSocketAsync(cut), cut));
            }
        }
        catch (Exception exception) when (exception is OperationCanceledException or SocketException or InvalidOperationException)
        {
            // The listener has stopped. A connection fails when either side closes it, or when the proxy resets or cuts it.
            await Task.WhenAll(connections).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ForwardAsync(Socket accepted, CancellationToken cut)
    {
        using Socket client = accepted, server = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        var number = Interlocked.Increment(ref _accepted);
        _serversByClient[client] = server;
        try
        {
            client.NoDelay = true;
            await using var incoming = new NetworkStream(client);
            if (Rejects || await Admit(incoming, cut) is not { } start)
            {
                return;
            }

            await Task.Delay(HandshakeDelay, cut);
            await server.ConnectAsync(Target.Host, Target.Port, cut);
            await server.SendAsync(start, cut);
            await RelayAsync(client, server, number, cut);
        }
        finally
        {
            _serversByClient.TryRemove(client, out _);
        }
    }

    /// <summary>Copies both directions of a connection until either one ends.</summary>
    private async Task RelayAsync(Socket client, Socket server, int number, CancellationToken cut)
    {
        Func<Task>? pending = null;
        await Task.WhenAny(
            CopyAsync(client, server, OnRequestAsync, isDropped: () => number <= _dropsRequestsThrough, cut),
            CopyAsync(server, client, OnReplyAsync, isDropped: () => number <= _dropsRepliesThrough, cut));

        async Task<byte[]?> OnRequestAsync(byte[] bytes)
        {
            if (_trigger is { } trigger && Encoding.Latin1.GetString(bytes).Contains(trigger.Request, StringComparison.Ordinal))
            {
                _trigger = null;
                pending = trigger.AfterReply ? trigger.Action : null;
                await (trigger.AfterReply ? Task.CompletedTask : trigger.Action());
            }

            return bytes;
        }

        async Task<byte[]?> OnReplyAsync(byte[] bytes)
        {
            if (Interlocked.Exchange(ref pending, null) is { } action)
            {
                await action();

                // Drop the reply if the action killed the server.
                if (server.Poll(0, SelectMode.SelectRead))
                {
                    return null;
                }
            }

            return EditReply is null ? bytes : Encoding.Latin1.GetBytes(EditReply(Encoding.Latin1.GetString(bytes)));
        }
    }

    /// <summary>Copies bytes until the source closes or <paramref name="intercept"/> returns null.</summary>
    private async Task CopyAsync(Socket from, Socket to, Func<byte[], Task<byte[]?>> intercept, Func<bool> isDropped, CancellationToken cut)
    {
        // Chunks wait in a queue, so that the latency of one chunk doesn't add to that of the next.
        var chunks = Channel.CreateBounded<(TimeSpan Due, byte[] Bytes)>(MaxChunks);
        _ = ReceiveAsync().ContinueWith(_ => chunks.Writer.Complete(), TaskScheduler.Default);
        await foreach (var (due, bytes) in chunks.Reader.ReadAllAsync(cut))
        {
            var remaining = due - _clock.Elapsed;
            await Task.Delay(remaining > TimeSpan.Zero ? remaining : TimeSpan.Zero, cut);
            if (!isDropped())
            {
                await to.SendAsync(bytes, cut);
            }
        }

        async Task ReceiveAsync()
        {
            var buffer = new byte[BufferBytes];
            var due = TimeSpan.Zero;
            while (await from.ReceiveAsync(buffer, cut) is > 0 and var count && await intercept(buffer[..count]) is { } bytes)
            {
                var arrival = _clock.Elapsed + (Latency / 2);
                due = (arrival > due ? arrival : due) + TimeSpan.FromSeconds(count / BytesPerSecond);
                await chunks.Writer.WriteAsync((due, bytes), cut);
            }
        }
    }

    private sealed record Trigger(string Request, bool AfterReply, Func<Task> Action);
}
