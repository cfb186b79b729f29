using System.Text;

namespace RaftNode.Transport.Handshakes;

/// <summary>This end's part of a handshake, from <see cref="TransportSettings"/>.</summary>
internal sealed class HandshakeSelf
{
    /// <summary>The newest version of the protocol that is spoken here. Both ends speak the newest that both know.</summary>
    public const ushort Version = UserVersion;

    public const ushort OldestVersion = 1;

    /// <summary>From this version on the log may have chunks of long requests. Messages are the same.</summary>
    public const ushort ChunkVersion = 2;

    /// <summary>From this version on the log and snapshots may have ACL users, and a master that the group follows.</summary>
    public const ushort UserVersion = 3;

    private const int MaxClusterBytes = 64;

    /// <summary>Checks the ids.</summary>
    /// <exception cref="ArgumentException">The cluster's id is empty or too long, or a member's id is 0.</exception>
    public HandshakeSelf(string cluster, PeerIdentity identity, ReadOnlyMemory<byte> secret)
    {
        Cluster = Encoding.UTF8.GetBytes(cluster);
        if (Cluster.Length is 0 or > MaxClusterBytes)
        {
            throw new ArgumentException(
                $"a cluster's id has 1 to {MaxClusterBytes} bytes, '{cluster}' has {Cluster.Length}", nameof(cluster));
        }

        if (identity.Id == 0)
        {
            throw new ArgumentException("a member's id is not 0", nameof(identity));
        }

        Identity = identity;
        Secret = secret;
    }

    public byte[] Cluster { get; }

    public PeerIdentity Identity { get; }

    public ReadOnlyMemory<byte> Secret { get; }

    /// <summary>The oldest version that can read the data of the group.</summary>
    public int RequiredVersion { get; set; } = OldestVersion;
}
