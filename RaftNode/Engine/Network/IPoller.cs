namespace RaftNode.Network;

/// <summary>The operations that a socket is ready for.</summary>
[Flags]
internal enum Readiness
{
    None = 0,

    /// <summary>There are bytes, or the end, or a connection to accept.</summary>
    Read = 1,

    /// <summary>There is room for bytes.</summary>
    Write = 2,
}

/// <summary>Waits for many sockets at once. One thread uses it; <see cref="Wake"/> is for any.</summary>
internal interface IPoller : IDisposable
{
    /// <summary>Watches a socket from now on.</summary>
    /// <param name="socket">A socket that does not block.</param>
    /// <param name="token">The number that <see cref="Wait"/> answers for the socket, above 0.</param>
    void Add(IPollable socket, int token);

    /// <summary>
    /// Watches a socket for bytes, for room, for both or for neither. Only epoll reports a broken connection in the last case.
    /// </summary>
    void Watch(IPollable socket, int token, Readiness readiness);

    /// <summary>Forgets a socket, which is not closed yet.</summary>
    void Remove(IPollable socket, int token);

    /// <summary>Waits for a ready socket, a call of <see cref="Wake"/>, or the timeout.</summary>
    /// <param name="ready">Receives token and readiness of each ready socket.</param>
    /// <param name="milliseconds">The longest wait; 0 only looks.</param>
    /// <returns>The number of sockets that are ready.</returns>
    int Wait(Span<(int Token, Readiness Readiness)> ready, int milliseconds);

    /// <summary>Ends the wait of the thread that waits, or its next one.</summary>
    void Wake();
}

/// <summary>A socket that a poller can watch.</summary>
internal interface IPollable : IDisposable
{
    /// <summary>The descriptor, where the system has them.</summary>
    int Descriptor { get; }
}
