namespace RaftNode.Commands.Blocking;

/// <summary>The arguments of LMPOP, ZMPOP, and their blocking variants: <c>numkeys key [key ...] LEFT|RIGHT [COUNT count]</c>.</summary>
/// <param name="FirstKey">The index of the first key in the request.</param>
/// <param name="KeyCount">The number of keys.</param>
/// <param name="IsFirst">True for LEFT or MIN, or false for RIGHT or MAX.</param>
/// <param name="Count">The maximum number of elements to pop.</param>
internal readonly record struct MultiPopArguments(int FirstKey, int KeyCount, bool IsFirst, long Count)
{
    /// <summary>Parses the arguments starting at <c>numkeys</c>, or replies with an error.</summary>
    public static bool TryRead(
        CommandContext context, int start, ReadOnlySpan<byte> firstWord, ReadOnlySpan<byte> secondWord, out MultiPopArguments pop)
    {
        pop = default;
        if (!context.TryReadAtLeast(start, 1, "ERR numkeys should be greater than 0"u8, out var keys))
        {
            return false;
        }

        var word = keys < context.Count - start - 1 ? start + 1 + (int)keys : 0;
        var isFirst = word > 0 && context.Is(word, firstWord);
        if (!isFirst && (word == 0 || !context.Is(word, secondWord)))
        {
            context.Fail(Errors.Syntax);
            return false;
        }

        long count = 1;
        var end = word + 1;
        if (end + 1 < context.Count && context.Is(end, "COUNT"u8))
        {
            if (!context.TryReadAtLeast(end + 1, 1, "ERR count should be greater than 0"u8, out count))
            {
                return false;
            }

            end += 2;
        }

        if (end < context.Count)
        {
            context.Fail(Errors.Syntax);
            return false;
        }

        pop = new MultiPopArguments(start + 1, (int)keys, isFirst, count);
        return true;
    }
}
