using System.Net;
using System.Net.Sockets;

namespace RedisTopologies.Hosting.Network.Relay;

/// <summary>Accepts the connections to one port of a relay. It can stop listening and start again without closing connections.</summary>
/// <param name="port">The port to listen on.</param>
/// <param name="addresses">
/// The addresses to listen on. Only the first one is required. Another one is skipped if this machine doesn't have it, because IPv6 can be
/// disabled, and an announced address can belong to a router that forwards to this machine.
/// </param>
/// <param name="serve">Serves a connection until it ends.</param>
/// <param name="time">The clock for delays.</param>
/// <param name="stopping">A token that closes all connections.</param>
internal sealed class RelayListener(
    int port, IReadOnlyList<IPAddress> addresses, Func<RelayConnection, Task> serve, TimeProvider time, CancellationToken stopping)
    : IDisposable
{
    /// <summary>
    /// The maximum number of connections, which matches the Redis <c>maxclients</c> default. Additional connections are closed immediately.
    /// </summary>
    private const int MaxConnections = 10_000;

    /// <summary>The delay before retrying a failed accept. A failure usually means that the process is out of file descriptors.</summary>
    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly List<Socket> _listeners = [];
    private bool _isDisposed;
    private int _connections;

    public bool HasConnections => Volatile.Read(ref _connections) > 0;

    public bool IsOpen
    {
        get
        {
            lock (_gate)
            {
                return _listeners.Count > 0;
            }
        }
    }

    /// <summary>Starts listening, unless the listener is already listening.</summary>
    /// <exception cref="SocketException">The port is in use.</exception>
    public void Open()
    {
        lock (_gate)
        {
            if (_isDisposed || _listeners.Count > 0)
            {
                return;
            }

            foreach (var address in addresses.Distinct())
            {
                try
                {
                    Listen(address);
                }
                catch (SocketException failure) when (address.Equals(addresses[0])
                    || failure.SocketErrorCode == SocketError.AddressAlreadyInUse)
                {
                    Close();
                    throw;
                }
                catch (SocketException)
                {
                    // This machine doesn't have the optional address.
                }
            }
        }
    }

    /// <summary>Stops listening, so that new connections are refused.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _listeners.ForEach(listener => listener.Dispose());
            _listeners.Clear();
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            Close();
        }
    }

    private void Listen(IPAddress address)
    {
        var listener = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        _listeners.Add(listener);
        listener.Bind(new IPEndPoint(address, port));
        listener.Listen();
        _ = Task.Run(() => AcceptAsync(listener), CancellationToken.None);
    }

    private async Task AcceptAsync(Socket listener)
    {
        while (!stopping.IsCancellationRequested && !listener.SafeHandle.IsClosed)
        {
            try
            {
                var caller = await listener.AcceptAsync(stopping).ConfigureAwait(false);
                _ = Task.Run(() => ServeAsync(caller), CancellationToken.None);
            }
            catch (Exception failure) when (RelayConnection.IsDisconnect(failure))
            {
                await Task.Delay(AcceptRetryDelay, time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private async Task ServeAsync(Socket caller)
    {
        try
        {
            if (Interlocked.Increment(ref _connections) <= MaxConnections)
            {
                using var connection = new RelayConnection(caller, time, stopping);
                await serve(connection).ConfigureAwait(false);
            }
        }
        catch (Exception failure) when (RelayConnection.IsDisconnect(failure))
        {
            // Ignore the error. The caller sees a closed connection, as it would without the relay.
        }
        finally
        {
            caller.Dispose();
            Interlocked.Decrement(ref _connections);
        }
    }
}
