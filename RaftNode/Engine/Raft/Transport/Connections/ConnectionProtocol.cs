using RaftNode.Raft.Transport.Codec;
using RaftNode.Raft.Transport.Framing;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Raft.Transport.Sending;

namespace RaftNode.Raft.Transport.Connections;

/// <summary>The protocol of a connection, without a socket: bytes in, messages out; messages in, bytes out.</summary>
internal sealed class ConnectionProtocol(Handshake handshake, int maxMessageBytes)
{
    private readonly FrameDecoder _decoder = new(maxMessageBytes);
    private readonly SendBuffer _output = new();
    private OutgoingMessage? _begun;
    private ClientPorts _ownPorts;

    public PeerIdentity Peer => handshake.Peer;

    public int Version => handshake.Version;

    /// <summary>The ports in the other end's last keep-alive; null before the first.</summary>
    public ClientPorts? PeerPorts { get; private set; }

    public Refusal? Refusal { get; private set; }

    public bool IsRefusedByPeer { get; private set; }

    /// <summary>Whether both ends are authenticated, and neither has refused the other.</summary>
    public bool IsEstablished => handshake.Expected is null && Refusal is null;

    /// <summary>Whether a message has been sent in part.</summary>
    public bool IsWithinMessage => _begun is not null;

    public ReadOnlyMemory<byte> Unsent => _output.Unsent;

    public long UnsentBytes => _output.Unsent.Length + (_begun?.Length ?? 0);

    public void Sent(int count) => _output.Sent(count);

    public void Begin() => handshake.Begin(_output);

    /// <summary>Consumes bytes up to the next message or the handshake's last frame; null at their end and after a refusal.</summary>
    /// <exception cref="PeerProtocolException">The bytes break the protocol.</exception>
    public Frame? Read(ref ReadOnlySpan<byte> bytes)
    {
        while (Refusal is null && _decoder.Read(ref bytes) is { } frame)
        {
            switch (frame.Kind)
            {
                case FrameKind.Message:
                    return frame;
                case FrameKind.Ping when IsEstablished:
                    PeerPorts = ClientPorts.Decode(frame.Payload.Span);
                    continue;
                case FrameKind.Refusal when handshake.Expected != FrameKind.Hello:
                    Refusal = Refusal.Decode(frame.Payload.Span);
                    IsRefusedByPeer = true;
                    return null;
            }

            if (handshake.Answer(frame, _output) is { } refusal)
            {
                Refuse(refusal);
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

    /// <summary>Fills the send buffer. Urgent messages go first, and between the parts of long ones.</summary>
    /// <param name="queue">The messages that wait, or null when only a begun message is to be finished.</param>
    public void Fill(SendQueue? queue)
    {
        while (IsEstablished && _output.TryMakeRoom(FrameHeader.MaxPayloadBytes)
            && (queue?.TakeUrgent() ?? _begun ?? queue?.TakeBulk()) is { } message)
        {
            if (message == _begun)
            {
                _output.Write(FrameKind.Part, message);
                _begun = message.Length > 0 ? message : null;
            }
            else if (message.Length <= FrameHeader.MaxPayloadBytes)
            {
                _output.Write(FrameKind.Message, message);
            }
            else
            {
                // Only bulk is so long, so no other message is begun now.
                _output.Write(FrameKind.PartsBegin, new MessageWriter().Count((int)message.Length).Written.Span);
                _begun = message;
            }
        }
    }

    /// <summary>Sends a keep-alive at once if the ports have changed.</summary>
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

    /// <summary>Refuses an established connection, and tells the other end why.</summary>
    public void Refuse(Refusal refusal)
    {
        if (_output.TryMakeRoom(FrameDecoder.MaxControlBytes))
        {
            _output.Write(FrameKind.Refusal, refusal.Encode());
        }

        Refusal = refusal;
    }
}
