using System.Net;
using RaftNode.Raft.Membership;

namespace RaftNode.Consensus;

/// <summary>The endpoints of a server for its group.</summary>
/// <param name="Peer">The address at which other members reach the server.</param>
/// <param name="Client">The address at which clients reach the server.</param>
/// <param name="Listen">The endpoints at which the server listens for other members.</param>
/// <param name="Password">The password that clients of any member give; empty for none.</param>
internal sealed record MemberEndpoints(HostAndPort Peer, HostAndPort Client, IReadOnlyList<IPEndPoint> Listen, string Password)
{
    /// <summary>Whether the settings say where others reach it, and not just where it listens.</summary>
    public bool IsAnnounced { get; init; }

    /// <summary>Both addresses in a line.</summary>
    public string Text => $"{Peer} {Client}";

    /// <summary>Whether the settings name its host. Else whoever made the group may have told the members of another one than this server can know.</summary>
    public bool HasHost { get; init; } = true;

    /// <summary>Returns the addresses of the server for those who know it as a member already.</summary>
    public (HostAndPort Peer, HostAndPort Client) PlaceOf(Member known) =>
        HasHost ? (Peer, Client) : (Peer with { Host = known.Peer.Host }, Client with { Host = known.Client.Host });

    /// <summary>Whether clients reach this very server at an address.</summary>
    public bool IsOwn(HostAndPort address) => address.Port == Client.Port
        && (address.Host == Client.Host || address.Host == "localhost"
            || (IPAddress.TryParse(address.Host, out var ip) && IPAddress.IsLoopback(ip)));
}
