using System.Net;
using System.Net.Sockets;
using NodeAgent.Core.Messages;
using NodeAgent.Host.Common;

namespace NodeAgent.Host.Channel;

/// <summary>Maintains the outgoing connection to one node. It connects only while there are requests to send.</summary>
internal sealed class PeerLink(string peer, int port, Identity identity, PeerAddresses addresses, Action<string> onDisconnected)
    : IDisposable
{
    /// <summary>The silence after which a connection is replaced. By then, TCP waits more than a second between retransmissions.</summary>
    private static readonly TimeSpan MaxSilence = TimeSpan.FromSeconds(2);

    /// <summary>The silence after which a connection is replaced if the peer has just connected to this node.</summary>
    private static readonly TimeSpan MaxSilenceIfReachable = TimeSpan.FromSeconds(1);

    /// <summary>The time after which a new attempt starts, although earlier ones are still waiting for a response.</summary>
    private static readonly TimeSpan AttemptInterval = TimeSpan.FromMilliseconds(400);

    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Deadline _nextAttempt = new(TimeSpan.Zero);
    private RequestSender? _sender;
    private int _attempts;

    /// <summary>Gets advice if the last attempt failed although the peer's machine responded; otherwise, null.</summary>
    public string? Failure { get; private set; }

    public IReadOnlyList<IPAddress> Addresses => addresses.Candidates;

    private bool IsConnected => _sender is { Connection.IsOpen: true };

    /// <summary>Returns the reply, or null if it doesn't arrive in time or every address of the peer rejects the connection.</summary>
    public async Task<NodeStatus?> AskAsync(Request request, TimeSpan timeout)
    {
        var deadline = new Deadline(timeout);
        if (_sender?.Silence > MaxSilence)
        {
            _sender.Close();
        }

        for (var isFirst = true; !IsConnected; isFirst = false)
        {
            var changed = _changed.Task;
            if (_nextAttempt.HasPassed || (isFirst && _attempts == 0))
            {
                StartAttempts();
            }

            if (deadline.HasPassed || (!isFirst && _attempts == 0 && addresses.Candidates.Count > 0))
            {
                return null;
            }

            _ = await Deadline.WaitAsync(changed, (deadline.Remaining < _nextAttempt.Remaining ? deadline : _nextAttempt).Remaining);
        }

        return await _sender!.AskAsync(request, deadline);
    }

    /// <summary>Learns from a connection that the peer has opened, and drops an outgoing connection that must be dead.</summary>
    public void OnIncoming(AgentConnection incoming)
    {
        addresses.Confirm(incoming.PeerAddress);
        if (_sender is not null && (_sender.Connection.PeerInstance != incoming.PeerInstance || _sender.Silence > MaxSilenceIfReachable))
        {
            _sender.Close();
        }

        Failure = null;
        RetryNow();
    }

    public void Dispose() => _sender?.Connection.Dispose();

    private void StartAttempts()
    {
        // Earlier attempts that are still running may be waiting for an address that no longer exists.
        if (_attempts > 0 || addresses.Candidates.Count == 0)
        {
            EventLoop.Detach(RefreshAsync());
        }

        _nextAttempt = new(AttemptInterval);
        foreach (var address in addresses.Candidates)
        {
            EventLoop.Detach(ConnectAsync(address));
        }
    }

    private async Task ConnectAsync(IPAddress address)
    {
        AgentConnection? connection = null;
        _attempts++;
        try
        {
            connection = await Handshake.ConnectAsync(address, port, identity, peer);
        }
        catch (Exception exception) when (Handshake.IsFailure(exception))
        {
            if (!IsConnected)
            {
                Failure = Explain(exception);
                EventLoop.Detach(RefreshAsync());
            }
        }

        _attempts--;
        Notify();
        if (connection is null || IsConnected)
        {
            connection?.Dispose();
            return;
        }

        Failure = null;
        addresses.Confirm(address);
        connection.Introduce(identity);
        _sender = new(connection);
        if (await _sender.RunAsync())
        {
            onDisconnected(peer);
        }
    }

    private static string? Explain(Exception exception) => exception switch
    {
        // Another container can reuse a stopped peer's address. That isn't a configuration error, so there's no advice.
        InvalidDataException { Message: Handshake.OtherNodeMessage } => null,
        InvalidDataException => "it has a different node secret or protocol version",
        SocketException { SocketErrorCode: SocketError.ConnectionRefused } =>
            "its agent isn't running; if it has version 0.7 or earlier, restart all nodes together, as the upgrade guide describes",
        _ => null,
    };

    private async Task RefreshAsync()
    {
        if (await addresses.RefreshAsync())
        {
            RetryNow();
        }
    }

    private void RetryNow()
    {
        _nextAttempt = new(TimeSpan.Zero);
        Notify();
    }

    private void Notify()
    {
        _changed.SetResult();
        _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
