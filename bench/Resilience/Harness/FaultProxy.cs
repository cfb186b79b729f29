using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using TestServers;

namespace Resilience.Bench.Harness;

/// <summary>A loopback TCP proxy that can refuse, silence, delay, and throttle connections.</summary>
internal sealed class FaultProxy : IDisposable
{
    private const int ChunkBytes = 64 * 1024;

    /// <summary>The number of delayed chunks in each direction, which is more than any scenario has in flight.</summary>
    private const int MaxChunks = 4096;

    private readonly ConcurrentDictionary<int, Socket> _clients = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private TcpListener? _listener;
    private volatile int _lastSilenced;

    public int Port { get; } = FreePorts.Next();

    /// <summary>Gets or sets the port that new connections are forwarded to.</summary>
    public int Target { get; set; }

    public double RoundTripSeconds { get; set; }

    public double HandshakeSeconds { get; set; }

    public double BytesPerSecond { get; set; } = double.PositiveInfinity;

    public int Accepted { get; private set; }

    public void Listen()
    {
        _listener = new TcpListener(IPAddress.Loopback, Port);
        _listener.Start();
        _ = AcceptAsync(_listener);
    }

    /// <summary>Discards all further traffic on the open connections. New connections work.</summary>
    public void Silence() => _lastSilenced = Accepted;

    public void ResetConnections() => _clients.Values.ToList().ForEach(client => client.Close(timeout: 0));

    public void Refuse()
    {
        _listener?.Dispose();
        ResetConnections();
    }

    public void Dispose() => Refuse();

    private async Task AcceptAsync(TcpListener listener)
    {
        // Disposing the listener ends the loop with an exception.
        while (true)
        {
            _ = ForwardAsync(await listener.AcceptSocketAsync(), ++Accepted);
        }
    }

    private async Task ForwardAsync(Socket accepted, int id)
    {
        using Socket client = _clients[id] = accepted, server = new(SocketType.Stream, ProtocolType.Tcp);
        client.NoDelay = server.NoDelay = true;
        await Task.Delay(TimeSpan.FromSeconds(HandshakeSeconds));
        await server.ConnectAsync(IPAddress.Loopback, Target);
        await Task.WhenAny(CopyAsync(client, server, id), CopyAsync(server, client, id));
        _clients.TryRemove(id, out _);
    }

    private async Task CopyAsync(Socket from, Socket to, int id)
    {
        var chunks = Channel.CreateBounded<(double Due, byte[] Bytes)>(MaxChunks);
        _ = ReceiveAsync().ContinueWith(_ => chunks.Writer.Complete(), TaskScheduler.Default);
        await foreach (var (due, bytes) in chunks.Reader.ReadAllAsync())
        {
            await Task.Delay(TimeSpan.FromSeconds(Math.Max(0, due - _clock.Elapsed.TotalSeconds)));
            if (id > _lastSilenced)
            {
                await to.SendAsync(bytes);
            }
        }

        async Task ReceiveAsync()
        {
            var (buffer, due) = (new byte[ChunkBytes], 0.0);
            while (await from.ReceiveAsync(buffer) is > 0 and var count)
            {
                due = Math.Max(due, _clock.Elapsed.TotalSeconds + (RoundTripSeconds / 2)) + (count / BytesPerSecond);
                await chunks.Writer.WriteAsync((due, buffer[..count]));
            }
        }
    }
}
