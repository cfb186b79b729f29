using System.Net;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Raft.Transport.Sending;

namespace RaftNode.Raft.Transport.Connections;

/// <summary>
/// Another member, with a dialed and an accepted connection. Messages go out on the dialed one, or else on the accepted one: so a member
/// can be answered before its address is known.
/// </summary>
internal sealed class Peer(ulong id, TransportSettings settings)
{
    private TimeSpan _redialDelay = settings.MinRedial;

    public ulong Id => id;

    /// <summary>The address at which the member listens; null when it is no member, or not yet known to be one.</summary>
    public HostAndPort? Address { get; private set; }

    /// <summary>A second address at which the member may listen; null for none.</summary>
    public HostAndPort? Elsewhere { get; set; }

    /// <summary>Whether the last attempt to connect went to <see cref="Elsewhere"/>.</summary>
    public bool IsSoughtElsewhere { get; set; }

    /// <summary>The lookup of the host to dial, while it is under way.</summary>
    public (Task<IPAddress[]> Addresses, HostAndPort Place)? Lookup { get; set; }

    /// <summary>The protocol version of the last handshake; null before the first.</summary>
    public int? Version { get; private set; }

    /// <summary>The refusal of the last handshake, or null.</summary>
    public Refusal? Refusal { get; set; }

    public ClientPorts Ports { get; set; }

    public SendQueue Queue { get; } = new(settings.Limits);

    public PeerConnection? Dialed { get; set; }

    public PeerConnection? Accepted { get; private set; }

    /// <summary>The time at which to dial next, if there is no connection that this end has made.</summary>
    public TimeSpan DialsAt { get; set; }

    /// <summary>The time at which the connections with a member that has left are closed; null for all others.</summary>
    public TimeSpan? LeavesAt { get; private set; }

    /// <summary>Whether a loss of messages is still to be reported.</summary>
    public bool IsUnreachable { get; set; }

    /// <summary>Whether the end of its process is still to be reported.</summary>
    public bool IsGone { get; set; }

    public long Connects { get; private set; }

    public long Errors { get; set; }

    /// <summary>The connection on which messages to the member go out, or null.</summary>
    public PeerConnection? Active => Dialed is { IsEstablished: true } ? Dialed : Accepted is { IsEstablished: true } ? Accepted : null;

    /// <summary>Notes that the peer is a member, and listens at an address.</summary>
    /// <returns>Whether the address is new.</returns>
    public bool Join(HostAndPort address)
    {
        LeavesAt = null;
        if (Address == address)
        {
            return false;
        }

        Address = address;
        Elsewhere = null;
        Lookup = null;
        DialsAt = TimeSpan.Zero;
        _redialDelay = settings.MinRedial;
        return true;
    }

    /// <summary>Notes that the peer is no member any more.</summary>
    /// <param name="leavesAt">The time until which it may still take what waits for it.</param>
    public void Leave(TimeSpan leavesAt)
    {
        Address = null;
        LeavesAt ??= leavesAt;
    }

    /// <summary>Puts off the next attempt to dial. The delay doubles until an attempt succeeds.</summary>
    public void DialLater(TimeSpan now)
    {
        DialsAt = now + _redialDelay;
        _redialDelay = _redialDelay * 2 < settings.MaxRedial ? _redialDelay * 2 : settings.MaxRedial;
    }

    /// <summary>Takes a connection whose handshake has succeeded.</summary>
    public void Attach(PeerConnection connection, TimeSpan now)
    {
        Connects++;
        (Version, Refusal) = (connection.Protocol.Version, null);
        if (connection.IsDialed)
        {
            _redialDelay = settings.MinRedial;
            return;
        }

        // An earlier connection is of the same process, which has found it broken and has dialed again.
        var earlier = Accepted;
        if (earlier is not null && earlier == Active)
        {
            Lose();
        }

        Accepted = connection;
        earlier?.Close(now);
    }

    /// <summary>Gives up a connection that ends.</summary>
    public void Detach(PeerConnection connection, TimeSpan now)
    {
        if (connection == Active || connection.Protocol.IsWithinMessage)
        {
            Lose();
        }

        if (connection == Dialed)
        {
            Dialed = null;
            DialLater(now);
        }
        else if (connection == Accepted)
        {
            Accepted = null;
        }
    }

    /// <summary>Whether another process is connected as this member.</summary>
    public bool IsOther(PeerIdentity newcomer) => IsOther(Dialed, newcomer) || IsOther(Accepted, newcomer);

    /// <summary>The last messages to the member are lost, so those that wait are of no use.</summary>
    private void Lose()
    {
        Queue.DropBulk();
        IsUnreachable = true;
    }

    private static bool IsOther(PeerConnection? connection, PeerIdentity newcomer) =>
        connection is { IsEstablished: true } && connection.Protocol.Peer.Instance != newcomer.Instance;
}
