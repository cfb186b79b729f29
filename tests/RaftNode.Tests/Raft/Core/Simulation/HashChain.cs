using System.Buffers.Binary;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Tests.Raft.Core.Simulation;

/// <summary>A state machine whose state is a 64-bit hash of every entry applied to it.</summary>
/// <param name="Index">The index of the last applied entry.</param>
/// <param name="Hash">A hash that depends on all applied entries and their order.</param>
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

    /// <summary>
    /// Serializes the state. The bytes depend on the writer's ID, so that mixing chunks from two writers can be detected.
    /// </summary>
    public byte[] ToBytes(ulong writer)
    {
        var bytes = new byte[HeaderBytes + 40];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, Index);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(8), Hash);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(16), writer);
        bytes.AsSpan(HeaderBytes).Fill((byte)(writer + (ulong)Index));
        return bytes;
    }

    /// <summary>Deserializes a state that <see cref="ToBytes"/> produced.</summary>
    /// <exception cref="FormatException">The bytes were not all written by the same node.</exception>
    public static HashChain FromBytes(ReadOnlySpan<byte> bytes)
    {
        var chain = new HashChain(BinaryPrimitives.ReadInt64LittleEndian(bytes), BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]));
        var writer = BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]);
        return bytes.SequenceEqual(chain.ToBytes(writer))
            ? chain
            : throw new FormatException("The snapshot mixes chunks from different writers.");
    }
}
