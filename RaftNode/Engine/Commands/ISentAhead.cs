using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>
/// The strings of a long request that followers received before it runs. Its effects refer to them instead of repeating them.
/// </summary>
internal interface ISentAhead
{
    /// <summary>Finds all strings of a request, if they were sent and are longer than their name.</summary>
    bool TryFind(in RespRequest request, out SentPart part);

    /// <summary>Finds a single string, if it was sent and is longer than its name.</summary>
    bool TryFind(ReadOnlySpan<byte> text, out SentPart part);

    /// <summary>Returns a part itself, for a follower of effects that was sent nothing ahead.</summary>
    ReadOnlySpan<byte> BytesOf(SentPart part);
}

/// <summary>A part of what was sent: strings in RESP, one after the other.</summary>
/// <param name="Start">The position of the first byte.</param>
/// <param name="Length">The length in bytes; 0 for none.</param>
internal readonly record struct SentPart(int Start, int Length);
