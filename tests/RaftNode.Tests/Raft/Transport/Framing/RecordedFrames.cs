using RaftNode.Raft.Transport.Framing;

namespace RaftNode.Tests.Raft.Transport.Framing;

/// <summary>Wraps a frame decoder and records the frames that it returns.</summary>
internal sealed class RecordedFrames(int maxMessageBytes, bool allowsMessages = true)
{
    private readonly FrameDecoder _decoder = new(maxMessageBytes) { AllowsMessages = allowsMessages };

    public List<(FrameKind Kind, byte[] Payload)> Controls { get; } = [];

    public List<byte[]> Messages { get; } = [];

    public void Feed(ReadOnlySpan<byte> bytes)
    {
        while (_decoder.Read(ref bytes) is { } frame)
        {
            if (frame.Kind == FrameKind.Message)
            {
                Messages.Add(frame.Payload.ToArray());
            }
            else
            {
                Controls.Add((frame.Kind, frame.Payload.ToArray()));
            }
        }
    }
}
