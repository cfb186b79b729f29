using RaftNode.Store.Numbers;
using RaftNode.Store.Packed;

namespace RaftNode.Persistence.Rdb;

/// <summary>Parses sorted set scores stored in RDB files.</summary>
internal static class RdbScore
{
    // Old RDB files use these length values as markers for NaN and infinite scores.
    private const byte NotANumber = 253;
    private const byte Infinity = 254;
    private const byte NegativeInfinity = 255;

    /// <summary>Tries to parse a listpack element as a score.</summary>
    public static bool TryRead(PackedElement element, out double score)
    {
        score = element.Number;
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        return element.IsNumber || DoubleText.TryParse(element.Text(scratch), out score);
    }

    /// <summary>Reads a score that is stored as length-prefixed text or as a marker for NaN or infinity.</summary>
    public static double ReadText(RdbReader reader)
    {
        var length = reader.ReadByte();
        return length switch
        {
            Infinity => double.PositiveInfinity,
            NegativeInfinity => double.NegativeInfinity,
            NotANumber => double.NaN,
            _ => DoubleText.TryParse(reader.Read(length), out var score) ? score : throw reader.Error("A score is not a valid number"),
        };
    }
}
