using System.Buffers.Binary;
using RaftNode.Raft.Transport.Framing;
using RaftNode.Raft.Transport.Sending;

namespace RaftNode.Tests.Raft.Transport.Framing;

/// <summary>Builds encoded frames for tests.</summary>
internal static class FrameStreams
{
    public static byte[] Frame(FrameKind kind, params ReadOnlySpan<byte> payload)
    {
        var buffer = new SendBuffer();
        buffer.Expand();
        buffer.Write(kind, payload);
        return buffer.Unsent.ToArray();
    }

    public static byte[] Announcement(uint length)
    {
        var payload = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(payload, length);
        return Frame(FrameKind.PartsBegin, payload);
    }

    public static byte[] Random(Random random, int count)
    {
        var bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }
}
