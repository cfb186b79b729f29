using RaftNode.Store.Numbers;

namespace RaftNode.Commands.Bitmaps;

/// <summary>Parses bit offset arguments.</summary>
internal static class BitOffset
{
    private const int BitsInByte = 8;

    /// <summary>
    /// Parses a bit offset and checks it against the maximum string length. Replies with an error if the offset is invalid.
    /// </summary>
    /// <param name="context">The command context.</param>
    /// <param name="index">The index of the argument.</param>
    /// <param name="offset">The parsed bit offset.</param>
    /// <param name="fieldBits">The field width to multiply by for offsets of the form <c>#3</c>, or 0 to disallow that form.</param>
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
