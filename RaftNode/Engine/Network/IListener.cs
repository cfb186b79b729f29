namespace RaftNode.Network;

/// <summary>Specifies the result of an attempt to accept a connection.</summary>
internal enum AcceptResult
{
    Accepted,

    /// <summary>No connection is pending, or the client disconnected before it was accepted.</summary>
    NonePending,

    /// <summary>Accept failed, typically because the process or system is out of file descriptors or memory.</summary>
    Exhausted,
}

/// <summary>Accepts incoming TCP or Unix domain socket connections.</summary>
internal interface IListener : IPollable
{
    /// <summary>Accepts a pending connection without blocking. TCP connections have Nagle's algorithm disabled.</summary>
    AcceptResult TryAccept(out INetworkSocket? socket);
}
