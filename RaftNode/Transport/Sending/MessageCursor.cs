namespace RaftNode.Transport.Sending;

/// <summary>The progress of taking the bytes of a message that is sent.</summary>
internal sealed class MessageCursor(OutgoingMessage message)
{
    private int _nextPayload;
    private ReadOnlyMemory<byte> _piece = message.Head;

    public long Remaining { get; private set; } = message.Length;

    /// <summary>Takes the next bytes, as many as there is room for or are left.</summary>
    public int Take(Span<byte> target)
    {
        var taken = 0;
        while (taken < target.Length && Remaining > 0)
        {
            if (_piece.Length == 0)
            {
                _piece = message.Payloads[_nextPayload++];
                continue;
            }

            var count = Math.Min(_piece.Length, target.Length - taken);
            _piece.Span[..count].CopyTo(target[taken..]);
            _piece = _piece[count..];
            taken += count;
            Remaining -= count;
        }

        return taken;
    }
}
