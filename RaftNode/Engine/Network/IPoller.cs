namespace RaftNode.Network;

/// <summary>Specifies the I/O operations that a socket is ready for.</summary>
[Flags]
internal enum Readiness
{
    None = 0,

    /// <summary>The socket has data to read, has been closed by the peer, or has a connection to accept.</summary>
    Read = 1,

    /// <summary>The socket has space in its send buffer.</summary>
    Write = 2,
}

/// <summary>Waits for I/O readiness on multiple sockets. Only <see cref="Wake"/> is thread-safe.</summary>
internal interface IPoller : IDisposable
{
    /// <summary>Registers a socket and starts monitoring it for reads.</summary>
    /// <param name="socket">A non-blocking socket.</param>
    /// <param name="token">A positive number that identifies the socket in the results of <see cref="Wait"/>.</param>
    void Add(IPollable socket, int token);

    /// <summary>
    /// Sets the events to monitor for a socket: read, write, both, or neither. If neither is monitored, only the epoll implementation
    /// reports a broken connection.
    /// </summary>
    void Watch(IPollable socket, int token, Readiness readiness);

    /// <summary>Unregisters a socket. Call this method before closing the socket.</summary>
    void Remove(IPollable socket, int token);

    /// <summary>Blocks until a socket is ready, <see cref="Wake"/> is called, or the timeout elapses.</summary>
    /// <param name="ready">Receives the token and readiness of each ready socket.</param>
    /// <param name="milliseconds">The timeout, or 0 to poll without blocking.</param>
    /// <returns>The number of ready sockets.</returns>
    int Wait(Span<(int Token, Readiness Readiness)> ready, int milliseconds);

    /// <summary>Interrupts the current call to <see cref="Wait"/>, or the next call if none is in progress.</summary>
    void Wake();
}

/// <summary>Represents a socket that can be registered with a poller.</summary>
internal interface IPollable : IDisposable
{
    /// <summary>Gets the socket's file descriptor, on platforms that use file descriptors.</summary>
    int Descriptor { get; }
}
