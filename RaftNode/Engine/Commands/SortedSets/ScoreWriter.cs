using RaftNode.Store.Numbers;
using RaftNode.Store.Packed;
using RaftNode.Store.Values;
using RedisLib.Resp;

namespace RaftNode.Commands.SortedSets;

/// <summary>Writes sorted set members and scores to a reply.</summary>
internal static class ScoreWriter
{
    /// <summary>Writes a score as a double in RESP3, or as a bulk string in RESP2.</summary>
    public static void WriteScore(this RespWriter reply, double score)
    {
        Span<byte> text = stackalloc byte[DoubleText.MaxBytes];
        reply.WriteDouble(text[..DoubleText.Format(score, text)]);
    }

    /// <summary>Writes the member at the cursor's current position.</summary>
    public static void WriteMember(this RespWriter reply, ZsetCursor cursor)
    {
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        reply.WriteBulkString(cursor.Member(scratch));
    }

    /// <summary>Writes the members that a cursor iterates over, optionally with their scores.</summary>
    /// <param name="reply">The reply writer. With scores, RESP2 uses one flat array, and RESP3 uses a nested array for each member.</param>
    /// <param name="cursor">A cursor positioned on the first member.</param>
    /// <param name="count">The number of members.</param>
    /// <param name="withScores">Whether to include scores.</param>
    public static void WriteMembers(this RespWriter reply, ZsetCursor cursor, int count, bool withScores)
    {
        var arePairs = withScores && reply.Version == RespVersion.Resp3;
        reply.WriteArrayHeader(withScores && !arePairs ? checked(2 * count) : count);
        for (; !cursor.IsEnd; cursor.MoveNext())
        {
            if (arePairs)
            {
                reply.WriteArrayHeader(2);
            }

            reply.WriteMember(cursor);
            if (withScores)
            {
                reply.WriteScore(cursor.Score);
            }
        }
    }
}
