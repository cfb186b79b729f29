using RaftNode.Raft.Transport.Framing;

namespace RaftNode.Raft.Transport.Sending;

/// <summary>Frames on their way to the socket. The buffer is short, since urgent messages wait behind it.</summary>
internal sealed class SendBuffer
{
    /// <summary>Two parts: while one is being sent the next one is there.</summary>
    public const int MaxBytes = 2 * (FrameHeader.MaxPayloadBytes + FrameHeader.Bytes);

    /// <summary>Room for a handshake. An unauthenticated peer gets no more memory.</summary>
    private const int HandshakeBytes = 2048;

    private byte[] _bytes = new byte[HandshakeBytes];
    private int _start;
    private int _end;

    public ReadOnlyMemory<byte> Unsent => _bytes.AsMemory(_start, _end - _start);

    /// <summary>Grows to the size for messages.</summary>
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

    /// <summary>Moves the unsent bytes to the front where that pays, and returns whether a frame fits behind them.</summary>
    public bool TryMakeRoom(int payloadBytes)
    {
        var needed = FrameHeader.Bytes + payloadBytes;
        if (_bytes.Length - _end < needed && _start >= _end - _start)
        {
            // The rest is the smaller part, so moving it costs less than sending the other did.
            _bytes.AsSpan(_start.._end).CopyTo(_bytes);
            _end -= _start;
            _start = 0;
        }

        return _bytes.Length - _end >= needed;
    }

    /// <summary>Adds a frame for which there is room.</summary>
    public void Write(FrameKind kind, ReadOnlySpan<byte> payload)
    {
        if (!TryMakeRoom(payload.Length))
        {
            throw new InvalidOperationException($"There is no room for {payload.Length} bytes.");
        }

        payload.CopyTo(_bytes.AsSpan(_end + FrameHeader.Bytes));
        Close(kind, payload.Length);
    }

    /// <summary>Adds a frame with as many of a message's next bytes as a frame holds. There must be room for it.</summary>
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
