using RaftNode.Store.Numbers;

namespace RaftNode.Commands.Bitmaps;

/// <summary>Reads the position of a bit.</summary>
internal static class BitOffset
{
    private const int BitsInByte = 8;

    /// <summary>Reads an argument that is the position of a bit that a string may have, or answers the error.</summary>
    /// <param name="context">The request.</param>
    /// <param name="index">Which argument.</param>
    /// <param name="offset">The position.</param>
    /// <param name="fieldBits">The number of bits in a field where <c>#3</c> is the fourth field; 0 where that is no position.</param>
    public static bool TryRead(CommandContext context, int index, out long offset, int fieldBits = 0)
    {
        var text = context[index];
        var isField = fieldBits > 0 && text is [(byte)'#', ..];
        var end = (long)context.MaxStringBytes * BitsInByte;
        if (IntegerText.TryParse(isField ? text[1..] : text, out offset) && offset >= 0 && offset < end)
        {
            offset *= isField ? fieldBits : 1;
            if (offset < end)
            {
                return true;
            }
        }

        context.Fail("ERR bit offset is not an integer or out of range"u8);
        return false;
    }
}
