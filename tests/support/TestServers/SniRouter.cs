using System.Buffers.Binary;
using RedisLib;

namespace TestServers;

/// <summary>
/// Simulates an ingress that routes TLS connections by SNI. Connections for <c>localhost</c> are forwarded, and all others are closed.
/// </summary>
public sealed class SniRouter : IAsyncDisposable
{
    private const int RecordHeaderBytes = 5;

    private readonly TcpProxy _proxy;
    private int _routed;
    private int _rejected;

    /// <summary>Starts listening. Connections are forwarded to <paramref name="targetPort"/> on the loopback address.</summary>
    public SniRouter(int targetPort) => _proxy = new TcpProxy(new RedisEndpoint("127.0.0.1", targetPort)) { Admit = ReadHelloAsync };

    /// <summary>Gets the endpoint that clients connect to.</summary>
    public RedisEndpoint Endpoint => new("localhost", _proxy.Endpoint.Port);

    /// <summary>Gets the number of handshakes that had the expected server name.</summary>
    public int Routed => Volatile.Read(ref _routed);

    /// <summary>Gets the number of handshakes with a missing or unexpected server name.</summary>
    public int Rejected => Volatile.Read(ref _rejected);

    /// <summary>Gets the encoded SNI entry for <c>localhost</c>, which consists of the name type, the length and the name.</summary>
    private static ReadOnlySpan<byte> ExpectedName => "\0\0\u0009localhost"u8;

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _proxy.DisposeAsync();

    private async Task<byte[]?> ReadHelloAsync(Stream client, CancellationToken cancellationToken)
    {
        var header = new byte[RecordHeaderBytes];
        await client.ReadExactlyAsync(header, cancellationToken);
        var hello = new byte[BinaryPrimitives.ReadUInt16BigEndian(header.AsSpan(^sizeof(ushort)))];
        await client.ReadExactlyAsync(hello, cancellationToken);
        var isExpected = hello.AsSpan().IndexOf(ExpectedName) >= 0;
        Interlocked.Increment(ref isExpected ? ref _routed : ref _rejected);
        return isExpected ? [.. header, .. hello] : null;
    }
}
