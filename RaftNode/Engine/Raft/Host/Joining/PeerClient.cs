using System.Net.Security;
using System.Net.Sockets;
using RaftNode.Network.Tls;
using RaftNode.Raft.Core.Membership;
using RedisLib.Resp;

namespace RaftNode.Raft.Host.Joining;

/// <summary>A minimal Redis client that sends one command at a time to the client port of another node.</summary>
internal sealed class PeerClient : IDisposable
{
    private const int ReceiveBufferBytes = 4096;

    private readonly Socket _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
    private readonly RespReader _reader = new();
    private readonly byte[] _buffer = new byte[ReceiveBufferBytes];
    private Stream _stream = Stream.Null;

    /// <summary>Connects to a node, and performs the TLS handshake unless <paramref name="tls"/> is null.</summary>
    public async Task ConnectAsync(HostAndPort address, TlsContext? tls, CancellationToken cancellation)
    {
        await _socket.ConnectAsync(address.Host, address.Port, cancellation);
        _stream = new NetworkStream(_socket);
        if (tls is not null)
        {
            var encrypted = new SslStream(_stream);
            _stream = encrypted;
            await encrypted.AuthenticateAsClientAsync(tls.GetClientOptions(address.Host), cancellation);
        }
    }

    /// <summary>Sends a command and returns its reply, which can be an error reply.</summary>
    /// <exception cref="EndOfStreamException">The peer closed the connection.</exception>
    /// <exception cref="RespProtocolException">The reply isn't valid RESP.</exception>
    public async Task<RespValue> SendAsync(string[] command, CancellationToken cancellation)
    {
        var request = new RespWriter();
        request.WriteArrayHeader(command.Length);
        Array.ForEach(command, request.WriteBulkString);
        await _stream.WriteAsync(request.Written, cancellation);
        while (true)
        {
            var count = await _stream.ReadAtLeastAsync(_buffer, 1, throwOnEndOfStream: true, cancellation);
            ReadOnlySpan<byte> received = _buffer.AsSpan(0, count);
            if (_reader.TryRead(ref received, out var reply))
            {
                return reply;
            }
        }
    }

    public void Dispose()
    {
        _stream.Dispose();
        _socket.Dispose();
    }
}
