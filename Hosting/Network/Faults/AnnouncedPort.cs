using System.Net;
using System.Net.Sockets;
using RedisLib;
using RedisTopologies.Hosting.Network.Relay;
using RedisTopologies.Shared;

namespace RedisTopologies.Hosting.Network.Faults;

/// <summary>Represents a port that a node announces, and on which the relay listens in its place.</summary>
/// <remarks>
/// The port is closed while the node doesn't listen. Peers and clients rely on refused connections to tell a dead node from a hung one.
/// </remarks>
internal sealed class AnnouncedPort : IDisposable
{
    /// <summary>The interval at which a running node that has refused a connection is checked. It is usually still starting.</summary>
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(25);

    private readonly Lock _gate = new();
    private readonly RelayListener _listener;
    private readonly TimeProvider _time;
    private readonly CancellationToken _stopping;
    private volatile bool _isNodeRunning;
    private bool _isProbing;
    private bool _isRefusing;

    public AnnouncedPort(
        int number,
        IReadOnlyList<IPAddress> addresses,
        Func<RelayConnection, AnnouncedPort, Task> serve,
        TimeProvider time,
        CancellationToken stopping)
    {
        (Number, _time, _stopping) = (number, time, stopping);
        _listener = new RelayListener(number, addresses, connection => serve(connection, this), time, stopping);
    }

    public int Number { get; }

    public bool IsOpen => _listener.IsOpen;

    public required IRedisNodeResource Node { get; init; }

    /// <summary>Gets the address on which the node itself listens.</summary>
    public required RedisEndpoint Target { get; init; }

    /// <summary>Gets a value indicating whether this is the cluster bus port or the Raft port.</summary>
    public required bool IsBus { get; init; }

    /// <summary>Gets a value indicating whether this is the port of the node's agent.</summary>
    public bool IsAgent { get; init; }

    /// <summary>Gets a value indicating whether only other nodes connect to this port.</summary>
    public bool IsForPeers => IsBus || IsAgent;

    /// <summary>Gets a value indicating whether this is a client port that uses TLS.</summary>
    public required bool IsTls { get; init; }

    /// <summary>Opens the port for a node that is starting or running. Returns false if the port is in use.</summary>
    public bool TryOpen()
    {
        lock (_gate)
        {
            _isNodeRunning = true;
            return _isProbing || TryListen();
        }
    }

    /// <summary>Closes the port of a node that has exited.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isNodeRunning = false;
            _listener.Close();
        }
    }

    /// <summary>Closes the port after the node has refused a connection, and opens it again when the node listens.</summary>
    public void CloseUntilNodeListens()
    {
        lock (_gate)
        {
            _listener.Close();
            if (!_isProbing)
            {
                _isProbing = true;
                _ = Task.Run(ProbeAsync, CancellationToken.None);
            }
        }
    }

    /// <summary>Closes the port although the node is running, or ends that state.</summary>
    public void SetRefusing(bool isRefusing)
    {
        lock (_gate)
        {
            _isRefusing = isRefusing;
            if (isRefusing)
            {
                _listener.Close();
            }
            else if (_isNodeRunning && !_isProbing && !TryListen())
            {
                CloseUntilNodeListens();
            }
        }
    }

    public void Dispose() => _listener.Dispose();

    private async Task ProbeAsync()
    {
        while (!_stopping.IsCancellationRequested && !TryStopProbing(_isNodeRunning && await IsListeningAsync().ConfigureAwait(false)))
        {
            await Task.Delay(ProbeInterval, _time, _stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private bool TryStopProbing(bool isListening)
    {
        lock (_gate)
        {
            _isProbing = _isNodeRunning && !(isListening && TryListen());
            return !_isProbing;
        }
    }

    private bool TryListen()
    {
        try
        {
            if (!_isRefusing)
            {
                _listener.Open();
            }

            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private async Task<bool> IsListeningAsync()
    {
        try
        {
            using var probe = new Socket(SocketType.Stream, ProtocolType.Tcp);
            SynRetransmission.DisableForLoopback(probe, Target.Host);
            await probe.ConnectAsync(Target.Host, Target.Port, _stopping).ConfigureAwait(false);
            return true;
        }
        catch (Exception failure) when (RelayConnection.IsDisconnect(failure))
        {
            return false;
        }
    }
}
