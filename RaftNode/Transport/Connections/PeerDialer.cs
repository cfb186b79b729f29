using System.Net;
using RaftNode.Network;
using RaftNode.Raft.Membership;

namespace RaftNode.Transport.Connections;

/// <summary>Connects with other members.</summary>
internal sealed class PeerDialer(INetwork network, NameResolver resolver, ConnectionService service, TransportJournal journal)
{
    private readonly Dictionary<Peer, (HostAndPort Place, Task<IPAddress[]> Addresses)> _resolving = [];
    private int _attempts;

    public bool IsResolving(Peer peer) => _resolving.ContainsKey(peer);

    /// <summary>Returns the time at which there is something to do for a member; null when there is nothing.</summary>
    public TimeSpan? DeadlineOf(Peer peer) =>
        peer.Address is null || peer.Dialed is not null ? null
        : _resolving.TryGetValue(peer, out var resolving) ? resolving.Addresses.IsCompleted ? TimeSpan.Zero : null
        : peer.DialsAt;

    public void Advance(Peer peer, TimeSpan now)
    {
        if (peer.Address is not { } address || peer.Dialed is not null || now < DeadlineOf(peer))
        {
            return;
        }

        if (!_resolving.Remove(peer, out var resolving))
        {
            peer.IsSoughtElsewhere = !peer.IsSoughtElsewhere;
            var place = peer.IsSoughtElsewhere ? peer.Elsewhere ?? address : address;
            resolving = (place, resolver.Resolve(place.Host));
        }

        if (resolving.Addresses is { IsCompletedSuccessfully: true, Result: { Length: > 0 } found })
        {
            // A host may have several addresses of which some lead nowhere; each attempt tries another.
            Connect(peer, new IPEndPoint(found[_attempts++ % found.Length], resolving.Place.Port), now);
        }
        else if (resolving.Addresses.IsCompleted)
        {
            Fail(peer, NameResolver.ProblemOf(resolving.Addresses), now);
        }
        else
        {
            // There is no timeout: a second lookup would only wait behind this one.
            _resolving[peer] = resolving;
        }
    }

    public void Forget(Peer peer) => _resolving.Remove(peer);

    private void Connect(Peer peer, IPEndPoint endpoint, TimeSpan now)
    {
        try
        {
            peer.Dialed = service.Open(network.Connecting(endpoint), peer, now);
        }
        catch (IOException problem)
        {
            Fail(peer, problem.Message, now);
        }
    }

    private void Fail(Peer peer, string problem, TimeSpan now)
    {
        journal.NotReached(peer, problem, now);
        peer.DialsAt = now + peer.Backoff.Next();
    }
}
