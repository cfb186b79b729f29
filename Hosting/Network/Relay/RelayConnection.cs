using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using RedisLib;
using RedisTopologies.Shared;

namespace RedisTopologies.Hosting.Network.Relay;

/// <summary>
/// Forwards one accepted connection to a server. The traffic isn't parsed, so TLS passes through unchanged unless the owner asks to
/// terminate it.
/// </summary>
internal sealed class RelayConnection(Socket caller, TimeProvider time, CancellationToken stopping) : IDisposable
{
    private readonly TaskCompletionSource _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isReset;
    private int _outgoingPort;

    /// <summary>Gets the address that the caller connected from.</summary>
    public IPEndPoint Remote { get; } = (IPEndPoint)caller.RemoteEndPoint!;

    /// <summary>Gets the address that the caller connected to.</summary>
    public IPEndPoint Local { get; } = (IPEndPoint)caller.LocalEndPoint!;

    /// <summary>Gets the address of the container that opened the connection if it arrived through a tunnel; otherwise, null.</summary>
    public IPAddress? ContainerAddress { get; init; }

    /// <summary>Gets or sets the registry that maps the outgoing port back to this connection, or null to skip the registration.</summary>
    public RelayOrigins? Origins { get; set; }

    /// <summary>Gets the direction from the caller to the server.</summary>
    public RelayPipe Requests { get; } = new(time);

    /// <summary>Gets the direction from the server to the caller.</summary>
    public RelayPipe Replies { get; } = new(time);

    /// <summary>Gets a value indicating whether the server refused the connection.</summary>
    public bool WasRefused { get; private set; }

    public static bool IsDisconnect(Exception failure) =>
        failure is SocketException or IOException or OperationCanceledException or ObjectDisposedException or AuthenticationException;

    /// <summary>Closes the connection on both sides and discards any queued bytes. Nothing is forwarded after this call.</summary>
    public void Close()
    {
        Requests.Stop();
        Replies.Stop();
        _closed.TrySetResult();
    }

    /// <summary>Aborts the connection on both sides with a TCP reset.</summary>
    public void Reset()
    {
        _isReset = true;
        Close();
    }

    /// <summary>Connects to the server and forwards traffic until the connection ends.</summary>
    /// <param name="target">The address of the server.</param>
    /// <param name="tls">The means to decrypt the traffic, or null to forward it as is.</param>
    public Task ForwardAsync(RedisEndpoint target, TlsTerminator? tls = null) =>
        ForwardAsync(_ => Task.FromResult<RedisEndpoint?>(target), tls);

    /// <summary>Waits for a server, connects to it, and forwards traffic until the connection ends.</summary>
    /// <remarks>If a direction is held at the start, a caller that closes the connection while it waits never reaches the server.</remarks>
    /// <param name="findServer">Returns the address of the server, or null to close the connection.</param>
    /// <param name="tls">The means to decrypt the traffic, or null to forward it as is.</param>
    public async Task ForwardAsync(Func<CancellationToken, Task<RedisEndpoint?>> findServer, TlsTerminator? tls = null)
    {
        using var closing = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        using var server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        List<Task> running = [];
        var forwarding = ForwardAsync(server, findServer, tls, running, closing.Token);
        if (await Task.WhenAny(forwarding, _closed.Task).ConfigureAwait(false) == forwarding && forwarding.IsFaulted)
        {
            _isReset = true;
        }

        await closing.CancelAsync().ConfigureAwait(false);
        await forwarding.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Origins?.Remove(_outgoingPort, this);
        if (_isReset)
        {
            server.Close(timeout: 0);
        }
    }

    /// <inheritdoc cref="PacketFilter.TryDropAll"/>
    public bool TryDropPackets() => ContainerAddress is null && PacketFilter.TryDropAll(caller);

    /// <summary>Discards the next bytes from the caller after forwarding has ended. Returns false if the caller has disconnected.</summary>
    public async Task<bool> DiscardAsync(Memory<byte> buffer, CancellationToken cancellationToken) =>
        await caller.ReceiveAsync(buffer, cancellationToken).ConfigureAwait(false) > 0;

    public void Dispose()
    {
        if (_isReset)
        {
            caller.Close(timeout: 0);
        }

        caller.Dispose();
    }

    private async Task ForwardAsync(
        Socket server,
        Func<CancellationToken, Task<RedisEndpoint?>> findServer,
        TlsTerminator? tls,
        List<Task> running,
        CancellationToken cancellationToken)
    {
        T Track<T>(T task)
            where T : Task
        {
            running.Add(task);
            return task;
        }

        caller.NoDelay = true;
        Stream callerStream = new NetworkStream(caller);
        callerStream = tls is null ? callerStream : await tls.AcceptAsync(callerStream, cancellationToken).ConfigureAwait(false);
        var reading = Track(Requests.ReadAsync(callerStream, cancellationToken));

        // A TCP handshake needs both directions. If the caller gives up first, the server never sees the connection.
        var isHeld = Requests.Rule.IsHeld || Replies.Rule.IsHeld;
        var released = Track(WaitForServerAsync(findServer, cancellationToken));
        if (isHeld)
        {
            var full = Track(Requests.WaitUntilFullAsync(cancellationToken));
            if (await Task.WhenAny(reading, full, released).ConfigureAwait(false) != released)
            {
                // A full pipe can't detect that the caller has given up, so every retry would hold another queue until the release.
                _isReset |= full.IsCompleted;
                return;
            }
        }

        if (await released.ConfigureAwait(false) is not { } target)
        {
            return;
        }

        var serverStream = await ConnectAsync(server, target, cancellationToken).ConfigureAwait(false);
        serverStream = tls is null ? serverStream : await tls.ConnectAsync(serverStream, cancellationToken).ConfigureAwait(false);
        var requests = Track(Requests.WriteAsync(serverStream, cancellationToken));
        var replies = Track(Replies.WriteAsync(callerStream, cancellationToken));
        _ = Track(Replies.ReadAsync(serverStream, cancellationToken));

        // A caller that has finished sending can still be waiting for replies.
        if (await Task.WhenAny(replies, requests).ConfigureAwait(false) == requests)
        {
            await requests.ConfigureAwait(false);
            server.Shutdown(SocketShutdown.Send);
        }

        await replies.ConfigureAwait(false);
    }

    private async Task<RedisEndpoint?> WaitForServerAsync(
        Func<CancellationToken, Task<RedisEndpoint?>> findServer, CancellationToken cancellationToken)
    {
        var target = await findServer(cancellationToken).ConfigureAwait(false);
        if (target is not null)
        {
            await Task.WhenAll(Requests.WaitUntilReleasedAsync(cancellationToken), Replies.WaitUntilReleasedAsync(cancellationToken))
                .ConfigureAwait(false);
        }

        return target;
    }

    private async Task<Stream> ConnectAsync(Socket server, RedisEndpoint target, CancellationToken cancellationToken)
    {
        try
        {
            // A bound socket can't try the several addresses of a host name. Relays are always reached by IP address.
            _outgoingPort = Origins is not null && IPAddress.TryParse(target.Host, out _) ? Origins.Add(server, this) : 0;
            SynRetransmission.DisableForLoopback(server, target.Host);
            await server.ConnectAsync(target.Host, target.Port, cancellationToken).ConfigureAwait(false);
            return new NetworkStream(server);
        }
        catch (SocketException failure) when (failure.SocketErrorCode == SocketError.ConnectionRefused)
        {
            WasRefused = true;
            throw;
        }
    }
}
