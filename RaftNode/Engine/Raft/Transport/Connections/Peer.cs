using System.Net;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Raft.Transport.Sending;

namespace RaftNode.Raft.Transport.Connections;

/// <summary>Represents another node, with up to one outbound and one inbound connection.</summary>
/// <remarks>
/// Messages use the outbound connection if it is established, and the inbound connection otherwise. This allows replying to a node whose
/// address isn't known yet.
/// </remarks>
internal sealed class Peer(ulong id, TransportSettings settings)
{
    private TimeSpan _redialDelay = settings.MinRedial;

    public ulong Id => id;

    /// <summary>Gets the peer's address, or null if the peer isn't in the known membership.</summary>
    public HostAndPort? Address { get; private set; }

    /// <summary>Gets or sets an alternate address to try for the peer, or null if there is none.</summary>
    public HostAndPort? AlternateAddress { get; set; }

    /// <summary>Gets or sets a value indicating whether the last connection attempt preferred <see cref="AlternateAddress"/>.</summary>
    public bool UsesAlternateAddress { get; set; }

    /// <summary>Gets or sets the pending DNS lookup for the next connection attempt, or null if there is none.</summary>
    public (Task<IPAddress[]> Addresses, HostAndPort Place)? Lookup { get; set; }

    /// <summary>Gets or sets the reason the last connection was rejected, or null if it wasn't rejected.</summary>
    public PeerRejection? Rejection { get; set; }

    public ClientPorts Ports { get; set; }

    public SendQueue Queue { get; } = new(settings.Limits);

    public PeerConnection? Dialed { get; set; }

    public PeerConnection? Accepted { get; private set; }

    /// <summary>
    /// Gets or sets the time of the next connection attempt. The value is used only while there is no outbound connection.
    /// </summary>
    public TimeSpan NextDialAt { get; set; }

    /// <summary>Gets the time at which the connections to a removed peer are closed, or null if the peer hasn't been removed.</summary>
    public TimeSpan? LeavesAt { get; private set; }

    /// <summary>Gets or sets a value indicating whether messages to the peer were lost and the loss hasn't been reported yet.</summary>
    public bool IsUnreachable { get; set; }

    /// <summary>Gets or sets a value indicating whether the peer's process has exited and the exit hasn't been reported yet.</summary>
    public bool HasExited { get; set; }

    public long Connects { get; private set; }

    public long Errors { get; set; }

    /// <summary>Gets the connection that is used to send messages to the peer, or null if no connection is established.</summary>
    public PeerConnection? Active => Dialed is { IsEstablished: true } ? Dialed : Accepted is { IsEstablished: true } ? Accepted : null;

    /// <summary>Marks the peer as part of the group and sets its address.</summary>
    /// <returns>True if the address changed.</returns>
    public bool Join(HostAndPort address)
    {
        LeavesAt = null;
        if (Address == address)
        {
            return false;
        }

        Address = address;
        AlternateAddress = null;
        Lookup = null;
        NextDialAt = TimeSpan.Zero;
        _redialDelay = settings.MinRedial;
        return true;
    }

    /// <summary>Marks the peer as removed from the group.</summary>
    /// <param name="leavesAt">The time until which queued messages can still be delivered.</param>
    public void Leave(TimeSpan leavesAt)
    {
        Address = null;
        LeavesAt ??= leavesAt;
    }

    /// <summary>Schedules the next connection attempt with exponential backoff.</summary>
    public void DialLater(TimeSpan now)
    {
        NextDialAt = now + _redialDelay;
        _redialDelay = _redialDelay * 2 < settings.MaxRedial ? _redialDelay * 2 : settings.MaxRedial;
    }

    /// <summary>Attaches a connection that has completed its handshake.</summary>
    public void Attach(PeerConnection connection, TimeSpan now)
    {
        Connects++;
        Rejection = null;
        if (connection.IsDialed)
        {
            _redialDelay = settings.MinRedial;
            return;
        }

        // Replace any earlier inbound connection. It comes from the same process, which has reconnected after detecting a failure.
        var earlier = Accepted;
        if (earlier is not null && earlier == Active)
        {
            MarkUnreachable();
        }

        Accepted = connection;
        earlier?.Close(now);
    }

    /// <summary>Detaches a connection that is closing, and schedules a reconnect if the connection was outbound.</summary>
    public void Detach(PeerConnection connection, TimeSpan now)
    {
        if (connection == Active || connection.Protocol.HasPartialMessage)
        {
            MarkUnreachable();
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

    /// <summary>Determines whether a different process is already connected with this peer's node ID.</summary>
    public bool IsDuplicate(PeerIdentity newcomer) => IsDuplicate(Dialed, newcomer) || IsDuplicate(Accepted, newcomer);

    /// <summary>
    /// Marks the peer as unreachable and drops its queued bulk messages, which are useless after earlier messages were lost.
    /// </summary>
    private void MarkUnreachable()
    {
        Queue.DropBulk();
        IsUnreachable = true;
    }

    private static bool IsDuplicate(PeerConnection? connection, PeerIdentity newcomer) =>
        connection is { IsEstablished: true } && connection.Protocol.Peer.Instance != newcomer.Instance;
}
