using RaftNode.Network;

namespace RaftNode.Server.Sessions;

/// <summary>A placeholder socket for a session that has no client connection.</summary>
internal sealed class NullSocket : INetworkSocket
{
    public static NullSocket Instance { get; } = new();

    public int Descriptor => throw new InvalidOperationException("The session has no connection.");

    public string RemoteAddress => "";

    public string LocalAddress => "";

    public bool IsUnix => false;

    public bool IsLoopback => true;

    public void KeepAlive(int seconds)
    {
    }

    public void LimitUnsent(int bytes)
    {
    }

    public ConnectError? GetConnectError() => null;

    public int Receive(Span<byte> target) => 0;

    public int Send(ReadOnlySpan<byte> bytes) => -1;

    public void Dispose()
    {
    }
}
