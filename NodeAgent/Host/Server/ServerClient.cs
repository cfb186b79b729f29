using System.Net;
using System.Net.Sockets;
using NodeAgent.Host.Common;
using NodeAgent.Host.Network;
using RedisLib;
using RedisLib.Resp;

namespace NodeAgent.Host.Server;

/// <summary>Manages the connections to this node's server and to the other servers of the topology. It's used on one thread.</summary>
internal sealed class ServerClient(int port, RedisCommand? authenticate, CommandNames names, ServerTls? tls)
{
    /// <summary>The maximum number of idle connections to other servers. The one that has been idle longest is closed first.</summary>
    private const int MaxIdle = 64;

    /// <summary>The timeout for connecting and receiving a reply. It allows for one TCP retransmission.</summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The maximum time to establish a TLS connection. The handshake continues even if its request times out.</summary>
    /// <remarks>On a busy machine, every handshake can take longer than a request's timeout, so retries would all fail.</remarks>
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    private readonly List<Pooled> _idle = [];
    private ServerConnection? _own;

    /// <summary>Sends a pipeline to this node's server. The connection outlasts a timeout, so that pipelines always run in order.</summary>
    public Task<IReadOnlyList<RespValue>?> SendAsync(IReadOnlyList<RedisCommand> commands, TimeSpan timeout)
    {
        _own = _own is { IsClosed: false } ? _own : Open(new("127.0.0.1", port));
        return _own.SendAsync(commands, timeout);
    }

    /// <summary>Sends a pipeline to any server, on a connection that nothing else is using.</summary>
    public async Task<IReadOnlyList<RespValue>?> SendAsync(RedisEndpoint server, IReadOnlyList<RedisCommand> commands, TimeSpan timeout)
    {
        var pooled = Take(server);
        var deadline = new Deadline(timeout);
        var canSend = await Deadline.WaitAsync(pooled.Connection.Opening, timeout) && !deadline.HasPassed;
        var replies = canSend ? await pooled.Connection.SendAsync(commands, deadline.Remaining) : null;
        if (replies is null && (canSend || tls is null))
        {
            pooled.Connection.Dispose();
            return null;
        }

        _idle.Add(pooled);
        if (_idle.Count > MaxIdle)
        {
            _idle[0].Connection.Dispose();
            _idle.RemoveAt(0);
        }

        return replies;
    }

    /// <summary>Sends <c>PING</c> to an address, and returns whether any reply arrives, including an error.</summary>
    /// <remarks>
    /// A successful connection isn't enough, because a proxy accepts connections even if the server is down. The probe doesn't
    /// authenticate, because the address might belong to an unrelated server.
    /// </remarks>
    public async Task<bool> ProbeAsync(IPAddress address, int peerPort)
    {
        using var connection = new ServerConnection(token => ConnectAsync(new($"{address}", peerPort), token), authenticate: null, names);
        return await connection.SendAsync([RedisCommand.Create("PING")], ProbeTimeout) is not null;
    }

    /// <summary>Closes the connection to this node's server after an exit. A process that the server forked can keep it open.</summary>
    public void Disconnect() => _own?.Dispose();

    /// <summary>Takes a connection to a server from the pool, or creates one. Established connections are used first.</summary>
    private Pooled Take(RedisEndpoint server)
    {
        _idle.FindAll(idle => !idle.IsOpen && idle.HandshakeDeadline.HasPassed).ForEach(stalled => stalled.Connection.Dispose());
        _ = _idle.RemoveAll(idle => idle.Connection.IsClosed);
        var pooled = _idle.FindLast(idle => idle.Server == server && idle.IsOpen)
            ?? _idle.FindLast(idle => idle.Server == server)
            ?? new(server, Open(server), new(HandshakeTimeout));
        _ = _idle.Remove(pooled);
        return pooled;
    }

    private ServerConnection Open(RedisEndpoint server) => new(token => ConnectAsync(server, token), authenticate, names);

    private async Task<Stream> ConnectAsync(RedisEndpoint server, CancellationToken cancellationToken)
    {
        var address = await Resolver.ResolveAsync(server.Host) is [var first, ..] && server.Port is > 0 and <= IPEndPoint.MaxPort
            ? first
            : throw new SocketException((int)SocketError.HostNotFound);
        var stream = await Tcp.ConnectAsync(address, server.Port, cancellationToken);
        try
        {
            return tls is null ? stream : await tls.AuthenticateAsync(stream, cancellationToken);
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    private sealed record Pooled(RedisEndpoint Server, ServerConnection Connection, Deadline HandshakeDeadline)
    {
        public bool IsOpen => Connection.Opening.IsCompleted;
    }
}
