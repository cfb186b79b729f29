using System.Buffers.Binary;

namespace RaftNode.Persistence.Rdb;

/// <summary>Writes RDB buffers to a stream, compressing their strings and computing the checksum.</summary>
/// <param name="target">The stream to write to.</param>
/// <param name="hasChecksum">Whether to compute a checksum (<c>rdbchecksum</c>). If not, 0 is written in its place.</param>
internal sealed class RdbOutput(Stream target, bool hasChecksum)
{
    /// <summary>The number of bytes to buffer before writing, when latency doesn't matter.</summary>
    private const int ChunkBytes = 256 * 1024;

    private readonly RdbCompressor _compressor = new();
    private ulong _checksum;

    /// <summary>Gets the number of bytes written to the stream.</summary>
    public long Position { get; private set; }

    public void Write(RdbBuffer buffer)
    {
        var bytes = _compressor.Compress(buffer);
        if (hasChecksum)
        {
            _checksum = Crc64.Append(_checksum, bytes);
        }

        Position += bytes.Length;
        target.Write(bytes);
    }

    /// <summary>Writes and clears the buffer if it has reached the chunk size.</summary>
    public void WriteIfFull(RdbBuffer buffer)
    {
        if (buffer.Count >= ChunkBytes)
        {
            Write(buffer);
            buffer.Clear();
        }
    }

    /// <summary>Writes the checksum at the end of the file.</summary>
    public void WriteChecksum()
    {
        Span<byte> bytes = stackalloc byte[RdbFormat.ChecksumBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, _checksum);
        Position += bytes.Length;
        target.Write(bytes);
    }
}
