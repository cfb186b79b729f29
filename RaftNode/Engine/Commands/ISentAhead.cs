using RedisLib.Resp;

namespace RaftNode.Commands;

/// <summary>
/// Provides the arguments of a large request that were sent to the followers before the request was executed. The propagated commands refer
/// to these arguments instead of copying them.
/// </summary>
internal interface ISentAhead
{
    /// <summary>
    /// Finds the range that contains all arguments of a request. Returns false if they weren't sent, or if a reference wouldn't be shorter
    /// than the data.
    /// </summary>
    bool TryFind(in RespRequest request, out SentRange part);

    /// <summary>
    /// Finds the range that contains a single argument. Returns false if it wasn't sent, or if a reference wouldn't be shorter than the
    /// data.
    /// </summary>
    bool TryFind(ReadOnlySpan<byte> text, out SentRange part);

    /// <summary>Returns the bytes in a range, for effect consumers that didn't receive the data in advance.</summary>
    ReadOnlySpan<byte> GetBytes(SentRange part);
}

/// <summary>A range of previously sent data that contains consecutive RESP bulk strings.</summary>
/// <param name="Start">The offset of the first byte.</param>
/// <param name="Length">The length in bytes, or 0 for an empty range.</param>
internal readonly record struct SentRange(int Start, int Length);
