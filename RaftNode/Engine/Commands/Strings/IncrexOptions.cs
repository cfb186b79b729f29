namespace RaftNode.Commands.Strings;

/// <summary>The words of INCREX, each with the argument that follows it; 0 for a word that is not there.</summary>
internal readonly record struct IncrexOptions
{
    /// <summary><c>BYINT</c> or <c>BYFLOAT</c>.</summary>
    public int Increment { get; private init; }

    public bool IsFloat { get; private init; }

    /// <summary><c>LBOUND</c></summary>
    public int Lower { get; private init; }

    /// <summary><c>UBOUND</c></summary>
    public int Upper { get; private init; }

    /// <summary><c>SATURATE</c>: what would be out of bounds becomes the bound, and is not refused.</summary>
    public bool Saturates { get; private init; }

    public bool Persists { get; private init; }

    /// <summary><c>ENX</c>: a key that ends already keeps its time.</summary>
    public bool OnlyWithoutExpiry { get; private init; }

    public bool Expires => Unit != ExpiryUnit.None;

    private ExpiryUnit Unit { get; init; }

    private int Time { get; init; }

    /// <summary>Reads the words, or answers the error.</summary>
    public static bool TryRead(CommandContext context, out IncrexOptions options)
    {
        options = default;
        for (var i = 2; i < context.Count; i++)
        {
            if (options.With(context, ref i) is not { } more)
            {
                context.Fail(Errors.Syntax);
                return false;
            }

            options = more;
        }

        return true;
    }

    /// <summary>The time at which the key is to end, in milliseconds of Unix time, 0 for none; or the error is answered.</summary>
    public bool TryReadExpiry(CommandContext context, out long expiresAt)
    {
        expiresAt = 0;
        if (OnlyWithoutExpiry && !Expires)
        {
            context.Fail("ERR ENX flag requires an expiration"u8);
            return false;
        }

        return ExpiryWords.TryReadTime(context, Time, Unit, out expiresAt);
    }

    /// <summary>With the next word and what follows it, or null where that does not fit: no word comes twice.</summary>
    private IncrexOptions? With(CommandContext context, ref int index)
    {
        if (context.Is(index, "SATURATE"u8))
        {
            return Saturates ? null : this with { Saturates = true };
        }

        if (context.Is(index, "ENX"u8))
        {
            return OnlyWithoutExpiry || Persists ? null : this with { OnlyWithoutExpiry = true };
        }

        if (context.Is(index, "PERSIST"u8))
        {
            return OnlyWithoutExpiry || Persists || Expires ? null : this with { Persists = true };
        }

        if (index + 1 == context.Count)
        {
            return null;
        }

        var word = index++;
        if (context.Is(word, "BYINT"u8) || context.Is(word, "BYFLOAT"u8))
        {
            return Increment > 0 ? null : this with { Increment = index, IsFloat = context.Is(word, "BYFLOAT"u8) };
        }

        if (context.Is(word, "LBOUND"u8))
        {
            return Lower > 0 ? null : this with { Lower = index };
        }

        if (context.Is(word, "UBOUND"u8))
        {
            return Upper > 0 ? null : this with { Upper = index };
        }

        var unit = ExpiryWords.UnitOf(context, word);
        return unit == ExpiryUnit.None || Expires || Persists ? null : this with { Unit = unit, Time = index };
    }
}
