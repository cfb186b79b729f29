using System.Buffers.Binary;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Tests.Raft.Core.Simulation;

/// <summary>A state machine whose state is all that was ever applied to it, in eight bytes.</summary>
/// <param name="Index">The last entry that was applied.</param>
/// <param name="Hash">Depends on all of them and on their order.</param>
internal readonly record struct HashChain(long Index, ulong Hash)
{
    private const int HeaderBytes = sizeof(long) + sizeof(ulong) + sizeof(ulong);

    public HashChain Apply(LogEntry entry)
    {
        var hash = (Hash ^ (ulong)entry.Index ^ ((ulong)entry.Term << 32)) * 0x9E3779B97F4A7C15;
        foreach (var value in entry.Payload.Span)
        {
            hash = (hash ^ value) * 0x100000001B3;
        }

        return new HashChain(entry.Index, hash);
    }

    /// <summary>The state as bytes. Who writes it makes a difference, so that parts of two writers do not fit together.</summary>
    public byte[] ToBytes(ulong writer)
    {
        var bytes = new byte[HeaderBytes + 40];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, Index);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(8), Hash);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(16), writer);
        bytes.AsSpan(HeaderBytes).Fill((byte)(writer + (ulong)Index));
        return bytes;
    }

    /// <summary>Reads the bytes again.</summary>
    /// <exception cref="FormatException">They are not what one member wrote.</exception>
    public static HashChain FromBytes(ReadOnlySpan<byte> bytes)
    {
        var chain = new HashChain(BinaryPrimitives.ReadInt64LittleEndian(bytes), BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]));
        var writer = BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]);
        return bytes.SequenceEqual(chain.ToBytes(writer)) ? chain : throw new FormatException("the snapshot is put together from parts of several");
    }
}
