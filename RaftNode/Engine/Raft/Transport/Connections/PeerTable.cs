using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Transport.Handshakes;

namespace RaftNode.Raft.Transport.Connections;

/// <summary>
/// Tracks the other nodes in the group. It also tracks authenticated nodes that aren't in the local membership, because the local
/// membership may be outdated.
/// </summary>
internal sealed class PeerTable(TransportSettings settings)
{
    /// <summary>
    /// The maximum number of authenticated peers that aren't in the local membership. It equals the maximum size of a group.
    /// </summary>
    private const int MaxUnknownPeers = MemberSet.MaxMembers;

    private readonly Dictionary<ulong, Peer> _peers = [];
    private MemberSet _members = MemberSet.Empty;
    private bool _areLatest;

    /// <summary>Gets all peers. Peers can be removed, but not added, during enumeration.</summary>
    public Dictionary<ulong, Peer>.ValueCollection All => _peers.Values;

    public Peer? Find(ulong id) => _peers.GetValueOrDefault(id);

    /// <summary>Returns the peer with the specified ID, adding it if it doesn't exist.</summary>
    public Peer GetOrAdd(ulong id) => Find(id) ?? (_peers[id] = new Peer(id, settings));

    public void Remove(Peer peer) => _peers.Remove(peer.Id);

    /// <summary>Applies a new membership and returns the peers whose address has changed.</summary>
    public List<Peer> Update(MemberSet members, bool areLatest, TimeSpan now)
    {
        _members = members;
        _areLatest = areLatest;
        foreach (var peer in All.Where(peer => !members.Contains(peer.Id) && (areLatest || members.IsTaken(peer.Id))))
        {
            peer.Leave(now + settings.LingerTime);
        }

        return [.. members.Members.Where(member => member.Id != settings.Id)
            .Select(member => (Peer: GetOrAdd(member.Id), member))
            .Where(pair => pair.Peer.Join(pair.member.Peer))
            .Select(pair => pair.Peer)];
    }

    /// <summary>
    /// Returns a rejection if an authenticated peer is removed, unknown or a duplicate. Returns null if the peer is allowed to connect.
    /// </summary>
    public PeerRejection? CheckPeer(PeerIdentity newcomer)
    {
        var isMember = _members.Contains(newcomer.Id);
        if (!isMember && _members.IsTaken(newcomer.Id))
        {
            return new PeerRejection(
                RejectionReason.Removed,
                $"node {newcomer.Id} was removed from the group, and its ID can't be reused. "
                    + "Empty its raft.folder and join the group again");
        }

        if (!isMember && (_areLatest || All.Count(peer => peer.Address is null && peer.Id != newcomer.Id) >= MaxUnknownPeers))
        {
            return new PeerRejection(
                RejectionReason.Stranger,
                $"node {settings.Id} doesn't know node {newcomer.Id}, which must join the group first");
        }

        return Find(newcomer.Id)?.IsDuplicate(newcomer) == true
            ? new PeerRejection(
                RejectionReason.Duplicate, $"another process is already connected to node {settings.Id} as node {newcomer.Id}")
            : null;
    }
}
