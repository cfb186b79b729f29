using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using RaftNode.Network.Tls;
using RaftNode.Raft.Core.Membership;
using RedisLib.Resp;
using RedisTopologies.Shared;

namespace RaftNode.Raft.Host.Joining;

/// <summary>A minimal Redis client that sends one command at a time to the client port of another node.</summary>
internal sealed class PeerClient : IDisposable
{
    private const int ReceiveBufferBytes = 4096;

    private readonly RespReader _reader = new();
    private readonly byte[] _buffer = new byte[ReceiveBufferBytes];
    private Stream _stream = Stream.Null;

    /// <summary>Connects to a node, and performs the TLS handshake unless <paramref name="tls"/> is null.</summary>
    /// <exception cref="AuthenticationException">The TLS handshake failed or didn't complete.</exception>
    public async Task ConnectAsync(HostAndPort address, TlsConfiguration? tls, TimeSpan timeout, CancellationToken cancellation)
    {
        _stream = new NetworkStream(await OpenSocketAsync(address, timeout, cancellation), ownsSocket: true);
        if (tls is null)
        {
            return;
        }

        var encrypted = new SslStream(_stream);
        _stream = encrypted;
        try
        {
            await encrypted.AuthenticateAsClientAsync(tls.GetClientOptions(address.Host), cancellation);
        }
        catch (OperationCanceledException exception)
        {
            // A non-TLS port never replies, because it reads the handshake as an incomplete inline command.
            throw new AuthenticationException("the server didn't complete the handshake", exception);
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

    public void Dispose() => _stream.Dispose();

    /// <summary>Tries each IP address of a host. Each gets a share of the timeout, so an unreachable one can't use it all.</summary>
    private static async Task<Socket> OpenSocketAsync(HostAndPort address, TimeSpan timeout, CancellationToken cancellation)
    {
        // Dns rejects the unspecified addresses, such as 0.0.0.0, so parse IP addresses first.
        var candidates = IPAddress.TryParse(address.Host, out var literal)
            ? [literal]
            : await Dns.GetHostAddressesAsync(address.Host, cancellation);
        foreach (var (index, candidate) in candidates.Index())
        {
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            attempt.CancelAfter(timeout / candidates.Length);
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            try
            {
                SynRetransmission.DisableForLoopback(socket, candidate);
                await socket.ConnectAsync(candidate, address.Port, attempt.Token);
                return socket;
            }
            catch (Exception)
            {
                socket.Dispose();
                if (index == candidates.Length - 1)
                {
                    throw;
                }
            }
        }

        throw new SocketException((int)SocketError.HostNotFound);
    }
}
