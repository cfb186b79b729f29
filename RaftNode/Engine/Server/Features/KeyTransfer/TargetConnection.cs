using System.Net;
using System.Text;
using RaftNode.Network;
using RaftNode.Network.Tls;
using RaftNode.Network.Tls.Engines;
using RaftNode.Server.Configuration;
using RaftNode.Server.Core;

namespace RaftNode.Server.Features.KeyTransfer;

/// <summary>
/// Represents a blocking connection to the target server of a MIGRATE command. All failures and timeouts throw <see cref="IOException"/>.
/// </summary>
/// <param name="machine">The machine that provides network access.</param>
/// <param name="settings">The server settings, which include the TLS configuration.</param>
/// <param name="time">The clock used for timeouts.</param>
/// <param name="idleTimeout">The maximum time to wait for the target to make progress.</param>
/// <param name="totalTimeout">The timeout for the entire transfer, or null for no limit.</param>
internal sealed class TargetConnection(
    IMachine machine, ServerSettings settings, TimeProvider time, TimeSpan idleTimeout, TimeSpan? totalTimeout) : IDisposable
{
    private const int Token = 1;

    /// <summary>The maximum length of a reply, in bytes. The target sends only simple strings and errors.</summary>
    private const int MaxReplyBytes = 4096;

    private readonly TlsPoller _poller = new(machine.Network.CreatePoller());
    private readonly long _startedAt = time.GetTimestamp();
    private readonly byte[] _input = new byte[MaxReplyBytes];
    private INetworkSocket? _socket;
    private int _inputLength;

    /// <summary>
    /// Tries each address of the host until a connection succeeds. As in Redis, the connection uses TLS if <c>tls-cluster</c> is enabled.
    /// </summary>
    public void Connect(string host, int port)
    {
        var tls = settings.Tls.Cluster
            ? settings.TlsConfiguration ?? throw new IOException("tls-cluster requires tls-port to be set")
            : null;
        var failure = "";
        foreach (var address in Resolve(host).OrderBy(address => address.AddressFamily))
        {
            Close();
            var socket = machine.Network.BeginConnect(new IPEndPoint(address, port));
            _socket = tls is null ? socket : new TlsSocket(socket, tls, TlsRole.DialsSource, host);
            _poller.Add(_socket, Token);
            WaitFor(Readiness.Write);
            if (_socket.GetConnectError() is not { } error)
            {
                return;
            }

            failure = error.Message;
        }

        throw new IOException($"can't connect: {failure}");
    }

    public void Send(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            WaitFor(Readiness.Write);
            var sent = _socket!.Send(bytes);
            bytes = sent >= 0 ? bytes[sent..] : throw CreateClosedException();
        }
    }

    /// <summary>Reads one reply. Returns null for <c>+OK</c>, or the error message for an error reply.</summary>
    public string? ReadError()
    {
        int length;
        while ((length = _input.AsSpan(0, _inputLength).IndexOf("\r\n"u8)) < 0 && _inputLength < _input.Length)
        {
            WaitFor(Readiness.Read);
            var received = _socket!.Receive(_input.AsSpan(_inputLength));
            _inputLength += received != 0 ? Math.Max(0, received) : throw CreateClosedException();
        }

        var line = Encoding.Latin1.GetString(_input, 0, Math.Max(0, length));
        if (line is not ("+OK" or ['-', ..]))
        {
            throw new IOException("the reply is neither OK nor an error");
        }

        _input.AsSpan((length + 2).._inputLength).CopyTo(_input);
        _inputLength -= length + 2;
        return line == "+OK" ? null : line[1..];
    }

    public void Dispose()
    {
        Close();
        _poller.Dispose();
    }

    private IPAddress[] Resolve(string host)
    {
        using var resolver = new NameResolver(_poller.Wake);
        var (addresses, since) = (resolver.Resolve(host), time.GetTimestamp());
        while (!addresses.IsCompleted)
        {
            Wait(since);
        }

        return addresses is { IsCompletedSuccessfully: true, Result: [_, ..] found }
            ? found
            : throw new IOException(NameResolver.GetError(addresses));
    }

    private void WaitFor(Readiness readiness)
    {
        _poller.Watch(_socket!, Token, readiness);
        var since = time.GetTimestamp();
        while (Wait(since) == 0)
        {
        }
    }

    /// <summary>Waits for socket events once and returns the number of ready sockets. Throws if a timeout has expired.</summary>
    private int Wait(long idleSince)
    {
        var left = idleTimeout - time.GetElapsedTime(idleSince);
        var totalLeft = totalTimeout - time.GetElapsedTime(_startedAt) ?? left;
        if (left <= TimeSpan.Zero || totalLeft <= TimeSpan.Zero)
        {
            throw new IOException(left <= TimeSpan.Zero
                ? $"no progress for {idleTimeout.TotalMilliseconds:F0} ms"
                : "the transfer would block the Raft leader for too long. Move fewer keys at a time, or raise raft.election-timeout");
        }

        // The TLS poller reserves half of this buffer for its own readiness events.
        Span<(int Token, Readiness Readiness)> ready = stackalloc (int, Readiness)[4];
        return _poller.Wait(ready, (int)Math.Ceiling(Math.Min(left.TotalMilliseconds, totalLeft.TotalMilliseconds)));
    }

    private IOException CreateClosedException() => new(_socket!.TlsError ?? "the target closed the connection");

    private void Close()
    {
        if (_socket is not null)
        {
            _poller.Remove(_socket, Token);
            _socket.Dispose();
            _socket = null;
        }
    }
}
