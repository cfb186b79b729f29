using RaftNode.Raft.Transport.Codec;
using RaftNode.Raft.Transport.Framing;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Raft.Transport.Sending;

namespace RaftNode.Raft.Transport.Connections;

/// <summary>Implements the handshake and message framing for one peer connection, independently of the socket.</summary>
internal sealed class ConnectionProtocol(Handshake handshake, int maxMessageBytes)
{
    private readonly FrameDecoder _decoder = new(maxMessageBytes);
    private readonly SendBuffer _output = new();
    private OutgoingMessage? _partial;
    private ClientPorts _ownPorts;

    public PeerIdentity Peer => handshake.Peer;

    /// <summary>Gets the client ports from the peer's last keep-alive, or null if no keep-alive has been received.</summary>
    public ClientPorts? PeerPorts { get; private set; }

    public PeerRejection? Rejection { get; private set; }

    public bool IsRejectedByPeer { get; private set; }

    /// <summary>Gets a value indicating whether the handshake has completed and neither side has rejected the connection.</summary>
    public bool IsEstablished => handshake.Expected is null && Rejection is null;

    /// <summary>Gets a value indicating whether a large message has been only partially sent.</summary>
    public bool HasPartialMessage => _partial is not null;

    public ReadOnlyMemory<byte> Unsent => _output.Unsent;

    public long UnsentBytes => _output.Unsent.Length + (_partial?.Length ?? 0);

    public void Sent(int count) => _output.Sent(count);

    public void Begin() => handshake.Begin(_output);

    /// <summary>
    /// Consumes input until it completes a message or the handshake, and returns that frame. Returns null if more input is needed or the
    /// connection was rejected.
    /// </summary>
    /// <exception cref="PeerProtocolException">The input violates the protocol.</exception>
    public Frame? Read(ref ReadOnlySpan<byte> bytes)
    {
        while (Rejection is null && _decoder.Read(ref bytes) is { } frame)
        {
            switch (frame.Kind)
            {
                case FrameKind.Message:
                    return frame;
                case FrameKind.Ping when IsEstablished:
                    PeerPorts = ClientPorts.Decode(frame.Payload.Span);
                    continue;
                case FrameKind.Refusal when handshake.Expected != FrameKind.Hello:
                    Rejection = PeerRejection.Decode(frame.Payload.Span);
                    IsRejectedByPeer = true;
                    return null;
            }

            if (handshake.Handle(frame, _output) is { } rejection)
            {
                Reject(rejection);
            }
            else if (IsEstablished)
            {
                _output.Expand();
                _decoder.AllowsMessages = true;
                return frame;
            }
        }

        return null;
    }

    /// <summary>
    /// Fills the send buffer from the queue. Urgent messages are sent first and can be interleaved with the chunks of a large message.
    /// </summary>
    /// <param name="queue">The queued messages, or null to only finish a partially sent message.</param>
    public void Fill(SendQueue? queue)
    {
        while (IsEstablished && _output.TryMakeRoom(FrameHeader.MaxPayloadBytes)
            && (queue?.TakeUrgent() ?? _partial ?? queue?.TakeBulk()) is { } message)
        {
            if (message == _partial)
            {
                _output.Write(FrameKind.Part, message);
                _partial = message.Length > 0 ? message : null;
            }
            else if (message.Length <= FrameHeader.MaxPayloadBytes)
            {
                _output.Write(FrameKind.Message, message);
            }
            else
            {
                // Only bulk messages are large enough to be split, so no other partial message is in progress here.
                _output.Write(FrameKind.PartsBegin, new MessageWriter().Count((int)message.Length).Written.Span);
                _partial = message;
            }
        }
    }

    /// <summary>Sends a keep-alive immediately if this node's client ports have changed.</summary>
    public void Announce(ClientPorts ports)
    {
        if (ports != _ownPorts && IsEstablished && _output.TryMakeRoom(ClientPorts.Bytes))
        {
            _ownPorts = ports;
            Ping();
        }
    }

    public void Ping()
    {
        if (_output.TryMakeRoom(ClientPorts.Bytes))
        {
            _output.Write(FrameKind.Ping, _ownPorts.Encode());
        }
    }

    /// <summary>Rejects the connection and sends the reason to the peer.</summary>
    public void Reject(PeerRejection rejection)
    {
        if (_output.TryMakeRoom(FrameDecoder.MaxControlBytes))
        {
            _output.Write(FrameKind.Refusal, rejection.Encode());
        }

        Rejection = rejection;
    }
}
