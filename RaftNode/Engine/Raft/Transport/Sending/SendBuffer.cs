using RaftNode.Raft.Transport.Framing;

namespace RaftNode.Raft.Transport.Sending;

/// <summary>
/// Buffers encoded frames until they are written to the socket. The buffer is kept small because its contents delay urgent messages.
/// </summary>
internal sealed class SendBuffer
{
    /// <summary>
    /// The full buffer size, in bytes. It holds two maximum-size frames, so that one is ready while the other is being sent.
    /// </summary>
    public const int MaxBytes = 2 * (FrameHeader.MaxPayloadBytes + FrameHeader.Bytes);

    /// <summary>
    /// The initial buffer size, in bytes. It is large enough for the handshake and limits the memory that an unauthenticated peer can use.
    /// </summary>
    private const int HandshakeBytes = 2048;

    private byte[] _bytes = new byte[HandshakeBytes];
    private int _start;
    private int _end;

    public ReadOnlyMemory<byte> Unsent => _bytes.AsMemory(_start, _end - _start);

    /// <summary>Grows the buffer to its full size after the handshake completes.</summary>
    public void Expand() => Array.Resize(ref _bytes, MaxBytes);

    public void Sent(int count)
    {
        _start += count;
        if (_start == _end)
        {
            _start = 0;
            _end = 0;
        }
    }

    /// <summary>
    /// Determines whether a frame with the specified payload size fits, first compacting the buffer if that is worthwhile.
    /// </summary>
    public bool TryMakeRoom(int payloadBytes)
    {
        var needed = FrameHeader.Bytes + payloadBytes;
        if (_bytes.Length - _end < needed && _start >= _end - _start)
        {
            // Compact only when there are no more unsent bytes than sent bytes, which keeps the amortized cost of copying low.
            _bytes.AsSpan(_start.._end).CopyTo(_bytes);
            _end -= _start;
            _start = 0;
        }

        return _bytes.Length - _end >= needed;
    }

    /// <summary>Writes a frame to the buffer. The caller must ensure that there is enough space.</summary>
    public void Write(FrameKind kind, ReadOnlySpan<byte> payload)
    {
        if (!TryMakeRoom(payload.Length))
        {
            throw new InvalidOperationException($"The send buffer has no space for {payload.Length} bytes.");
        }

        payload.CopyTo(_bytes.AsSpan(_end + FrameHeader.Bytes));
        Close(kind, payload.Length);
    }

    /// <summary>
    /// Writes the next bytes of a message as one frame, up to the maximum frame size. The caller must ensure that there is enough space.
    /// </summary>
    public void Write(FrameKind kind, OutgoingMessage message)
    {
        var payloadBytes = (int)Math.Min(message.Length, FrameHeader.MaxPayloadBytes);
        message.Take(_bytes.AsSpan(_end + FrameHeader.Bytes, payloadBytes));
        Close(kind, payloadBytes);
    }

    private void Close(FrameKind kind, int payloadBytes)
    {
        var payload = _bytes.AsSpan(_end + FrameHeader.Bytes, payloadBytes);
        new FrameHeader(kind, payloadBytes, Crc32C.Append(0, payload)).Write(_bytes.AsSpan(_end));
        _end += FrameHeader.Bytes + payloadBytes;
    }
}
