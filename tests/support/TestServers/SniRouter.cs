using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using RedisLib;

namespace TestServers;

/// <summary>
/// Simulates an ingress that routes TLS connections by SNI. Connections for <c>localhost</c> are forwarded, and all others are closed.
/// </summary>
public sealed class SniRouter : IAsyncDisposable
{
    private const int RecordHeaderBytes = 5;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly int _targetPort;
    private readonly Task _serving;
    private int _routed;
    private int _rejected;

    /// <summary>Starts listening. Connections are forwarded to <paramref name="targetPort"/> on the loopback address.</summary>
    public SniRouter(int targetPort)
    {
        _targetPort = targetPort;
        _listener.Start();
        _serving = ServeAsync();
    }

    /// <summary>Gets the endpoint that clients connect to.</summary>
    public RedisEndpoint Endpoint => new("localhost", ((IPEndPoint)_listener.LocalEndpoint).Port);

    /// <summary>Gets the number of handshakes that had the expected server name.</summary>
    public int Routed => Volatile.Read(ref _routed);

    /// <summary>Gets the number of handshakes with a missing or unexpected server name.</summary>
    public int Rejected => Volatile.Read(ref _rejected);

    /// <summary>Gets the encoded SNI entry for <c>localhost</c>, which consists of the name type, the length and the name.</summary>
    private static ReadOnlySpan<byte> ExpectedName => "\0\0\u0009localhost"u8;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _serving;
        _listener.Dispose();
        _stopping.Dispose();
    }

    private async Task ServeAsync()
    {
        var connections = new List<Task>();
        while (!_stopping.IsCancellationRequested)
        {
            var accepting = _listener.AcceptTcpClientAsync(_stopping.Token).AsTask();
            await ((Task)accepting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (accepting.IsCompletedSuccessfully)
            {
                connections.Add(RouteAsync(await accepting));
            }
        }

        // Ignore connection errors, which occur when either side closes the connection or the router stops.
        await Task.WhenAll(connections).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task RouteAsync(TcpClient accepted)
    {
        using TcpClient client = accepted, server = new();
        var (incoming, token) = (client.GetStream(), _stopping.Token);
        var header = new byte[RecordHeaderBytes];
        await incoming.ReadExactlyAsync(header, token);
        var hello = new byte[BinaryPrimitives.ReadUInt16BigEndian(header.AsSpan(^sizeof(ushort)))];
        await incoming.ReadExactlyAsync(hello, token);
        if (hello.AsSpan().IndexOf(ExpectedName) < 0)
        {
            Interlocked.Increment(ref _rejected);
            return;
        }

        Interlocked.Increment(ref _routed);
        await server.ConnectAsync(IPAddress.Loopback, _targetPort, token);
        var outgoing = server.GetStream();
        await outgoing.WriteAsync((byte[])[.. header, .. hello], token);
        await Task.WhenAny(incoming.CopyToAsync(outgoing, token), outgoing.CopyToAsync(incoming, token));
    }
}
