using System.Net;
using RaftNode.Network;
using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Transport.Connections;

/// <summary>Opens outbound connections to peers.</summary>
internal sealed class PeerDialer(PeerContext context) : IDisposable
{
    private readonly NameResolver _resolver = new(context.Poller.Wake);

    /// <summary>Returns the time at which the dialer next needs to run for a peer, or null if nothing is scheduled.</summary>
    public static TimeSpan? GetDeadline(Peer peer) =>
        peer.Address is null || peer.Dialed is not null ? null
        : peer.Lookup is { } lookup ? lookup.Addresses.IsCompleted ? TimeSpan.Zero : null
        : peer.NextDialAt;

    public void Advance(Peer peer, TimeSpan now)
    {
        if (peer.Address is not { } address || peer.Dialed is not null || now < GetDeadline(peer))
        {
            return;
        }

        if (peer.Lookup is null)
        {
            peer.UsesAlternateAddress = !peer.UsesAlternateAddress;
            var place = peer.UsesAlternateAddress ? peer.AlternateAddress ?? address : address;
            peer.Lookup = (_resolver.Resolve(place.Host), place);
        }

        // The DNS lookup has no timeout, because a second lookup would just queue behind this one.
        if (peer.Lookup is ({ IsCompleted: true } addresses, var target))
        {
            peer.Lookup = null;
            Connect(peer, addresses, target, now);
        }
    }

    public void Dispose() => _resolver.Dispose();

    private void Connect(Peer peer, Task<IPAddress[]> addresses, HostAndPort target, TimeSpan now)
    {
        try
        {
            var socket = context.Network.BeginConnect(new IPEndPoint(_resolver.TakeAddress(addresses), target.Port));
            peer.Dialed = context.Open(socket, peer, now, target.Host);
        }
        catch (IOException exception)
        {
            context.ReportConnectFailure(peer, exception.Message, now);
            peer.DialLater(now);
        }
    }
}
