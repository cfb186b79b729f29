using RaftNode.Network;

namespace Simulation.World;

/// <summary>The server side of a simulated connection.</summary>
/// <param name="name">The remote address.</param>
/// <param name="sent">
/// The callback that receives the bytes the server sends, or <see langword="null"/> when the server closes the socket.
/// </param>
internal sealed class SimulatedSocket(string name, Action<byte[]?> sent) : INetworkSocket
{
    private readonly Queue<byte> _input = new();
    private bool _isEnded;
    private bool _isClosed;
    private bool _isRefused;

    public int Descriptor => throw new NotSupportedException("A simulated socket has no file descriptor.");

    public string RemoteAddress => name;

    public string LocalAddress => "";

    public bool IsUnix => false;

    public bool IsLoopback => true;

    /// <summary>Gets or sets a value indicating whether the connection is still being established.</summary>
    public bool IsConnecting { get; set; }

    /// <summary>Gets a value indicating whether there are bytes to read or the remote side has closed the connection.</summary>
    public bool HasInput => _input.Count > 0 || _isEnded;

    public void KeepAlive(int seconds)
    {
        // Simulated sockets don't use TCP keepalive.
    }

    public void LimitUnsent(int bytes)
    {
        // Simulated sockets have an unlimited send buffer.
    }

    public ConnectError? GetConnectError() => _isRefused ? new ConnectError("Connection refused", IsRefused: true) : null;

    /// <summary>Adds received bytes to the input buffer.</summary>
    public void Feed(byte[] bytes)
    {
        foreach (var value in bytes)
        {
            _input.Enqueue(value);
        }
    }

    /// <summary>Marks the connection as closed or refused by the remote side.</summary>
    public void End(bool isRefused = false) => (_isEnded, _isRefused) = (true, isRefused);

    public int Receive(Span<byte> target)
    {
        var count = 0;
        while (count < target.Length && _input.TryDequeue(out var value))
        {
            target[count++] = value;
        }

        return count > 0 || _isEnded ? count : -1;
    }

    public int Send(ReadOnlySpan<byte> bytes)
    {
        if (_isEnded || _isClosed)
        {
            return -1;
        }

        sent(bytes.ToArray());
        return bytes.Length;
    }

    public void Dispose()
    {
        if (!_isClosed)
        {
            _isClosed = true;
            sent(null);
        }
    }
}
