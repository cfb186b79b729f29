using Microsoft.Extensions.Logging;
using RaftNode.Observability;
using RaftNode.Transport.Handshakes;

namespace RaftNode.Transport.Connections;

/// <summary>Counts and logs the events of connections. A repeated line is logged only now and then.</summary>
internal sealed class TransportJournal(ILogger log)
{
    private readonly LogThrottle _throttle = new();

    public void Connected(PeerConnection connection, Peer peer, TimeSpan now)
    {
        peer.Connects++;
        var direction = connection.IsDialed ? "by this end" : "by the other end";
        if (_throttle.Admits($"connected {peer.Id} {direction}", now))
        {
            log.MemberConnected(peer.Id, connection.RemoteAddress, direction);
        }
    }

    public void Disconnected(PeerConnection connection, string problem, TimeSpan now)
    {
        connection.Peer?.Errors += 1;
        if (_throttle.Admits($"disconnected {SourceOf(connection)} {problem}", now))
        {
            log.MemberDisconnected(connection.Name, problem);
        }
    }

    public void NotReached(Peer peer, string problem, TimeSpan now)
    {
        peer.Errors++;
        if (_throttle.Admits($"not reached {peer.Id} {problem}", now))
        {
            log.MemberNotReached(peer.Id, $"{peer.Address}", problem);
        }
    }

    public void Refused(PeerConnection connection, Refusal refusal, bool isByPeer, TimeSpan now)
    {
        if (!_throttle.Admits($"refused {isByPeer} {connection.Name} {refusal.Text}", now))
        {
            return;
        }

        if (isByPeer)
        {
            log.RefusedByPeer(connection.Name, connection.RemoteAddress, $"{refusal.Reason}", refusal.Text);
        }
        else
        {
            log.PeerRefused(connection.Name, connection.RemoteAddress, $"{refusal.Reason}", refusal.Text);
        }
    }

    public void Broken(PeerConnection connection, string problem, TimeSpan now)
    {
        connection.Peer?.Errors += 1;
        if (_throttle.Admits($"broken {SourceOf(connection)} {problem}", now))
        {
            log.PeerProtocolBroken(connection.Name, connection.RemoteAddress, problem);
        }
    }

    /// <summary>No connection can be accepted for want of descriptors or memory.</summary>
    public void AcceptFailed(TimeSpan now)
    {
        if (_throttle.Admits("accept failed", now))
        {
            log.PeerAcceptFailed();
        }
    }

    /// <summary>Returns a stable name for the other end. An unidentified one comes from another port each time.</summary>
    private static string SourceOf(PeerConnection connection) => connection.Protocol.Peer.Id == 0 ? "unknown" : connection.Name;
}
