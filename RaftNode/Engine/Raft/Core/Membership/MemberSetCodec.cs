using System.Buffers.Binary;
using System.Text;

namespace RaftNode.Raft.Core.Membership;

/// <summary>Serializes the group membership for log entries, snapshots and messages.</summary>
/// <remarks>
/// All integers are little-endian. The format is:
/// <code>
/// version:u8=1  members:u16  { id:u64  role:u8  peer  client }  retired:u16  { id:u64 }
/// peer, client = length:u16  host:utf8  port:u16
/// </code>
/// </remarks>
internal static class MemberSetCodec
{
    private const byte Version = 1;

    /// <summary>The maximum length of a DNS name, in bytes.</summary>
    private const int MaxHostBytes = 255;

    /// <summary>Serializes a membership to a byte array.</summary>
    /// <exception cref="ArgumentException">A host name is too long or a port is out of range.</exception>
    public static byte[] Encode(MemberSet members)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write(Version);
        writer.Write((ushort)members.Members.Length);
        foreach (var member in members.Members)
        {
            writer.Write(member.Id);
            writer.Write((byte)member.Role);
            Write(writer, member.Peer);
            Write(writer, member.Client);
        }

        writer.Write((ushort)members.Retired.Length);
        foreach (var id in members.Retired)
        {
            writer.Write(id);
        }

        return bytes.ToArray();
    }

    /// <summary>Deserializes a membership that was written by <see cref="Encode"/>.</summary>
    /// <exception cref="FormatException">The data isn't a valid membership.</exception>
    public static MemberSet Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new Reader(bytes);
        if (reader.Byte() is var version && version != Version)
        {
            throw new FormatException($"The membership data has format version {version}, but only version {Version} is supported.");
        }

        var members = new Member[reader.Count(MemberSet.MaxMembers)];
        for (var i = 0; i < members.Length; i++)
        {
            members[i] = new Member(reader.Id(), Role: reader.Role(), Peer: reader.HostAndPort(), Client: reader.HostAndPort());
        }

        var retired = new ulong[reader.Count(MemberSet.MaxRetired)];
        for (var i = 0; i < retired.Length; i++)
        {
            retired[i] = reader.Id();
        }

        reader.End();
        try
        {
            return MemberSet.Create(members, retired);
        }
        catch (ArgumentException exception)
        {
            throw new FormatException(exception.Message, exception);
        }
    }

    private static void Write(BinaryWriter writer, HostAndPort address)
    {
        var host = Encoding.UTF8.GetBytes(address.Host);
        if (host.Length > MaxHostBytes || address.Port is < 0 or > ushort.MaxValue)
        {
            throw new ArgumentException($"'{address}' is not a valid node address.", nameof(address));
        }

        writer.Write((ushort)host.Length);
        writer.Write(host);
        writer.Write((ushort)address.Port);
    }

    private ref struct Reader(ReadOnlySpan<byte> bytes)
    {
        private ReadOnlySpan<byte> _rest = bytes;

        public byte Byte() => Take(sizeof(byte))[0];

        public ulong Id() => BinaryPrimitives.ReadUInt64LittleEndian(Take(sizeof(ulong)));

        public MemberRole Role()
        {
            var role = (MemberRole)Byte();
            return role is MemberRole.Voter or MemberRole.Learner
                ? role
                : throw new FormatException($"The membership data contains the unknown node role {(byte)role}.");
        }

        public int Count(int limit)
        {
            var count = UInt16();
            return count <= limit ? count : throw new FormatException($"A count in the membership data is {count}, more than {limit}.");
        }

        public HostAndPort HostAndPort()
        {
            var length = Count(MaxHostBytes);
            var host = Encoding.UTF8.GetString(Take(length));
            return new HostAndPort(host, UInt16());
        }

        public readonly void End()
        {
            if (_rest.Length > 0)
            {
                throw new FormatException($"The membership data has {_rest.Length} unexpected trailing bytes.");
            }
        }

        private int UInt16() => BinaryPrimitives.ReadUInt16LittleEndian(Take(sizeof(ushort)));

        private ReadOnlySpan<byte> Take(int count)
        {
            if (_rest.Length < count)
            {
                throw new FormatException("The membership data is truncated.");
            }

            var taken = _rest[..count];
            _rest = _rest[count..];
            return taken;
        }
    }
}
