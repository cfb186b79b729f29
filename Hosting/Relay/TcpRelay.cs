using System.Buffers;
using System.Net;
using System.Net.Sockets;
using RedisLib;

namespace RedisTopologies.Hosting.Relay;

/// <summary>
/// Forwards TCP connections according to a <see cref="RelayRoute"/>. The traffic isn't parsed, so TLS passes through unchanged.
/// </summary>
/// <param name="findTarget">
/// Waits for a node that can serve a new client and returns its endpoint, or returns null to close the connection.
/// </param>
internal sealed class TcpRelay(Func<CancellationToken, Task<RedisEndpoint?>> findTarget) : IDisposable
{
    /// <summary>
    /// The maximum number of client connections, which matches the Redis <c>maxclients</c> default. Additional connections are closed
    /// immediately.
    /// </summary>
    private const int MaxConnections = 10_000;

    /// <summary>The size of the buffer for each direction of a connection, in bytes. Idle connections don't hold a buffer.</summary>
    private const int BufferBytes = 64 * 1024;

    /// <summary>The delay before retrying a failed accept. A failure usually means that the process is out of file descriptors.</summary>
    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly List<Socket> _listeners = [];
    private volatile State _state = new(new RelayRoute());
    private int _connections;

    public RelayRoute Route => _state.Route;

    public bool HasClients => Volatile.Read(ref _connections) > 0;

    /// <summary>Updates the route and applies the change to all open connections.</summary>
    public void Update(Func<RelayRoute, RelayRoute> change)
    {
        lock (_gate)
        {
            var previous = _state;
            if (change(previous.Route) is var route && route != previous.Route)
            {
                _state = new State(route);
                previous.Replaced.SetResult();
            }
        }
    }

    /// <summary>Starts accepting clients on an address. Canceling the token closes their connections.</summary>
    /// <exception cref="SocketException">The address can't be bound.</exception>
    public void Listen(IPEndPoint address, CancellationToken cancellationToken)
    {
        var listener = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        _listeners.Add(listener);
        listener.Bind(address);
        listener.Listen();
        _ = AcceptAsync(listener, cancellationToken);
    }

    public void Dispose() => _listeners.ForEach(listener => listener.Dispose());

    private static bool IsDisconnect(Exception failure) =>
        failure is SocketException or OperationCanceledException or ObjectDisposedException;

    private async Task AcceptAsync(Socket listener, CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested && !listener.SafeHandle.IsClosed)
        {
            try
            {
                _ = ServeAsync(await listener.AcceptAsync(cancellationToken).ConfigureAwait(false), cancellationToken);
            }
            catch (Exception failure) when (IsDisconnect(failure))
            {
                await Task.Delay(AcceptRetryDelay, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task ServeAsync(Socket client, CancellationToken cancellationToken)
    {
        try
        {
            if (Interlocked.Increment(ref _connections) <= MaxConnections
                && await findTarget(cancellationToken).ConfigureAwait(false) is { } node)
            {
                await ForwardAsync(client, node, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (IsDisconnect(failure))
        {
            // Ignore the error. The client sees a closed connection, as it would without the relay.
        }
        finally
        {
            client.Dispose();
            Interlocked.Decrement(ref _connections);
        }
    }

    private async Task ForwardAsync(Socket client, RedisEndpoint node, CancellationToken cancellationToken)
    {
        using var closing = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        client.NoDelay = true;
        await server.ConnectAsync(node.Host, node.Port, closing.Token).ConfigureAwait(false);

        var rerouted = WaitUntilAsync(node, RelayAction.Close, closing.Token);
        var replies = CopyAsync(server, client, beforeSend: null, closing.Token);
        var requests = CopyAsync(client, server, () => WaitUntilAsync(node, RelayAction.Forward, closing.Token), closing.Token);

        // A client that has finished sending can still be waiting for replies.
        if (await Task.WhenAny(rerouted, replies, requests).ConfigureAwait(false) == requests && requests.IsCompletedSuccessfully)
        {
            await Task.WhenAny(rerouted, replies).ConfigureAwait(false);
        }

        await closing.CancelAsync().ConfigureAwait(false);
        await Task.WhenAll(rerouted, replies, requests).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task WaitUntilAsync(RedisEndpoint node, RelayAction action, CancellationToken cancellationToken)
    {
        for (var state = _state; state.Route.ActionFor(node) != action; state = _state)
        {
            await state.Replaced.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task CopyAsync(Socket source, Socket destination, Func<Task>? beforeSend, CancellationToken cancellationToken)
    {
        int count;
        do
        {
            // A zero-byte read waits for data without holding a buffer.
            await source.ReceiveAsync(Memory<byte>.Empty, cancellationToken).ConfigureAwait(false);
            var buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
            try
            {
                count = await source.ReceiveAsync(buffer.AsMemory(), cancellationToken).ConfigureAwait(false);
                await (beforeSend?.Invoke() ?? Task.CompletedTask).ConfigureAwait(false);
                for (var sent = 0; sent < count;)
                {
                    sent += await destination.SendAsync(buffer.AsMemory(sent..count), cancellationToken).ConfigureAwait(false);
                }
            }
            finally
            {
                ArrayPool<byte>.Shared.Return(buffer);
            }
        }
        while (count > 0);

        destination.Shutdown(SocketShutdown.Send);
    }

    private sealed record State(RelayRoute Route)
    {
        public TaskCompletionSource Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
