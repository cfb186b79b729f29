using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Transport.Handshakes;

namespace RaftNode.Raft.Transport.Connections;

/// <summary>The other members, and strangers that know the secret: they may be members that this one has not heard of yet.</summary>
internal sealed class PeerTable(TransportSettings settings)
{
    /// <summary>More strangers than this cannot all be members.</summary>
    private const int MaxStrangers = MemberSet.MaxMembers;

    private readonly Dictionary<ulong, Peer> _peers = [];
    private MemberSet _members = MemberSet.Empty;
    private bool _areLatest;

    /// <summary>The peers. A loop over them may forget peers, and must not meet any.</summary>
    public Dictionary<ulong, Peer>.ValueCollection All => _peers.Values;

    /// <summary>The oldest protocol version that can read the data of the group.</summary>
    public int RequiredVersion { get; set; } = ProtocolVersions.Oldest;

    public Peer? Find(ulong id) => _peers.GetValueOrDefault(id);

    /// <summary>Returns the peer of an id, which is added if it is not known yet.</summary>
    public Peer Meet(ulong id) => Find(id) ?? (_peers[id] = new Peer(id, settings));

    public void Forget(Peer peer) => _peers.Remove(peer.Id);

    /// <summary>Takes the present members, and returns the peers whose address has changed.</summary>
    public List<Peer> Update(MemberSet members, bool areLatest, TimeSpan now)
    {
        _members = members;
        _areLatest = areLatest;
        foreach (var peer in All.Where(peer => !members.Contains(peer.Id) && (areLatest || members.IsTaken(peer.Id))))
        {
            peer.Leave(now + settings.LingerTime);
        }

        return [.. members.Members.Where(member => member.Id != settings.Id)
            .Select(member => (Peer: Meet(member.Id), member))
            .Where(pair => pair.Peer.Join(pair.member.Peer))
            .Select(pair => pair.Peer)];
    }

    /// <summary>Returns the refusal for a peer whose protocol version is too old, or null.</summary>
    public Refusal? JudgeVersion(ulong id, int version) => version >= RequiredVersion
        ? null
        : new(RefusalReason.Version, $"the group needs protocol version {RequiredVersion}, but member {id} has {version}: update it");

    /// <summary>Returns the refusal for a peer that knows the secret, or null if it may stay.</summary>
    public Refusal? Judge(PeerIdentity newcomer)
    {
        var isMember = _members.Contains(newcomer.Id);
        if (!isMember && _members.IsTaken(newcomer.Id))
        {
            return new Refusal(
                RefusalReason.Removed,
                $"member {newcomer.Id} was removed from the cluster, and its id is never used again: "
                    + "it joins anew with an empty raft.folder");
        }

        if (!isMember && (_areLatest || All.Count(peer => peer.Address is null && peer.Id != newcomer.Id) >= MaxStrangers))
        {
            return new Refusal(
                RefusalReason.Stranger,
                $"member {settings.Id} knows of no member {newcomer.Id} in the cluster, which has to join it first");
        }

        return Find(newcomer.Id)?.IsOther(newcomer) == true
            ? new Refusal(RefusalReason.Duplicate, $"another process is connected with member {settings.Id} as member {newcomer.Id}")
            : null;
    }
}
