using System.Buffers.Binary;

namespace RaftNode.Raft.Transport.Framing;

/// <summary>Represents a control frame or a complete message. The receiver owns the payload buffer.</summary>
internal readonly record struct Frame(FrameKind Kind, ReadOnlyMemory<byte> Payload);

/// <summary>
/// Parses frames from a byte stream and reassembles large messages from their chunks. Only one message is reassembled at a time, but other
/// frames can arrive between its chunks.
/// </summary>
internal sealed class FrameDecoder(int maxMessageBytes)
{
    /// <summary>
    /// The maximum payload size of a control frame, in bytes. It limits the memory that an unauthenticated connection can use.
    /// </summary>
    public const int MaxControlBytes = 1024;

    private readonly byte[] _headerBytes = new byte[FrameHeader.Bytes];
    private int _headerCount;
    private FrameHeader _header;
    private int _missing;
    private uint _checksum;
    private GrowingBuffer _payload = new(0);
    private GrowingBuffer? _chunks;

    /// <summary>
    /// Gets or sets a value indicating whether message frames are allowed. Only control frames are allowed until the handshake completes.
    /// </summary>
    public bool AllowsMessages { get; set; }

    /// <summary>Consumes input up to the end of the next frame. Returns null if more input is needed.</summary>
    /// <exception cref="PeerProtocolException">The stream is corrupt and can't be read any further.</exception>
    public Frame? Read(ref ReadOnlySpan<byte> bytes)
    {
        while (ReadHeader(ref bytes) && ReadPayload(ref bytes))
        {
            _headerCount = 0;
            if (_checksum != _header.Checksum)
            {
                throw new PeerProtocolException("The frame checksum doesn't match.");
            }

            switch (_header.Kind)
            {
                case FrameKind.PartsBegin:
                    _chunks = new GrowingBuffer(ReadDeclaredLength(_payload.Memory.Span));
                    break;
                case FrameKind.Part when _payload.Remaining == 0:
                    _chunks = null;
                    return new Frame(FrameKind.Message, _payload.Memory);
                case not FrameKind.Part:
                    return new Frame(_header.Kind, _payload.Memory);
            }
        }

        return null;
    }

    private bool ReadHeader(ref ReadOnlySpan<byte> bytes)
    {
        var count = Math.Min(bytes.Length, FrameHeader.Bytes - _headerCount);
        bytes[..count].CopyTo(_headerBytes.AsSpan(_headerCount));
        bytes = bytes[count..];
        _headerCount += count;
        if (count > 0 && _headerCount == FrameHeader.Bytes)
        {
            _header = FrameHeader.Read(_headerBytes);
            _payload = BufferFor(_header.Kind, _header.Length);
            _missing = _header.Length;
            _checksum = 0;
        }

        return _headerCount == FrameHeader.Bytes;
    }

    private bool ReadPayload(ref ReadOnlySpan<byte> bytes)
    {
        var part = bytes[..Math.Min(bytes.Length, _missing)];
        bytes = bytes[part.Length..];
        _checksum = Crc32C.Append(_checksum, part);
        _payload.Add(part);
        _missing -= part.Length;
        return _missing == 0;
    }

    private GrowingBuffer BufferFor(FrameKind kind, int length) => kind switch
    {
        >= FrameKind.Hello and <= FrameKind.Ping when length <= MaxControlBytes => new(length),
        FrameKind.Message when AllowsMessages && length > 0 => new(length),
        FrameKind.PartsBegin when AllowsMessages && length == sizeof(uint) && _chunks is null => new(length),
        FrameKind.Part when length > 0 && length <= _chunks?.Remaining => _chunks,
        _ => throw new PeerProtocolException($"Unexpected frame of type {(byte)kind} with {length} bytes."),
    };

    private int ReadDeclaredLength(ReadOnlySpan<byte> bytes) =>
        BinaryPrimitives.ReadUInt32LittleEndian(bytes) is var length && length > 0 && length <= maxMessageBytes
            ? (int)length
            : throw new PeerProtocolException($"The declared message length {length} is not between 1 and {maxMessageBytes} bytes.");
}
