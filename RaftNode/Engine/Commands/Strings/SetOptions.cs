namespace RaftNode.Commands.Strings;

/// <summary>The words that may follow SET key value, and GETEX key.</summary>
internal readonly record struct SetOptions
{
    /// <summary>The words that a command knows beside those of the time at which a key is to end.</summary>
    [Flags]
    private enum Words
    {
        Persist = 1 << 0,
        KeepTtl = 1 << 1,
        Presence = 1 << 2,
        Get = 1 << 3,
        Comparison = 1 << 4,
    }

    public bool IfAbsent { get; private init; }

    public bool IfPresent { get; private init; }

    /// <summary>The condition that the old value has to meet.</summary>
    public ValueCondition Condition { get; private init; }

    public bool AnswersOld { get; private init; }

    public bool KeepsExpiry { get; private init; }

    public bool Persists { get; private init; }

    /// <summary>Whether there is a time at which the key is to end.</summary>
    public bool Expires => Unit != ExpiryUnit.None;

    private bool MayExpire => !Expires && !KeepsExpiry && !Persists;

    private ExpiryUnit Unit { get; init; }

    /// <summary>Which argument the time is.</summary>
    private int ExpiryIndex { get; init; }

    /// <summary>Reads the words of SET.</summary>
    public static bool TryReadSet(CommandContext context, out SetOptions options) =>
        TryRead(context, first: 3, Words.KeepTtl | Words.Presence | Words.Get | Words.Comparison, out options);

    /// <summary>Reads the words of GETEX.</summary>
    public static bool TryReadGetEx(CommandContext context, out SetOptions options) =>
        TryRead(context, first: 2, Words.Persist, out options);

    /// <summary>Reads the words of MSETEX, which follow its keys and values.</summary>
    public static bool TryReadSetMany(CommandContext context, int first, out SetOptions options) =>
        TryRead(context, first, Words.KeepTtl | Words.Presence, out options);

    /// <summary>The time at which the key is to end, in milliseconds of Unix time, 0 for none; or the error is answered.</summary>
    public bool TryReadExpiry(CommandContext context, out long expiresAt) =>
        ExpiryWords.TryReadTime(context, ExpiryIndex, Unit, out expiresAt);

    private static bool TryRead(CommandContext context, int first, Words words, out SetOptions options)
    {
        options = default;
        for (var i = first; i < context.Count; i++)
        {
            if (options.With(context, words, ref i) is not { } more)
            {
                context.Fail(Errors.Syntax);
                return false;
            }

            options = more;
        }

        return true;
    }

    /// <summary>With the next word and what follows it, or null where that does not fit.</summary>
    private SetOptions? With(CommandContext context, Words words, ref int index)
    {
        if (words.HasFlag(Words.Presence) && context.Is(index, "NX"u8) && !IfPresent && !Condition.IsThere)
        {
            return this with { IfAbsent = true };
        }

        if (words.HasFlag(Words.Presence) && context.Is(index, "XX"u8) && !IfAbsent && !Condition.IsThere)
        {
            return this with { IfPresent = true };
        }

        if (words.HasFlag(Words.Get) && context.Is(index, "GET"u8))
        {
            return this with { AnswersOld = true };
        }

        if (words.HasFlag(Words.KeepTtl) && context.Is(index, "KEEPTTL"u8) && !Expires)
        {
            return this with { KeepsExpiry = true };
        }

        if (words.HasFlag(Words.Persist) && context.Is(index, "PERSIST"u8) && !Expires)
        {
            return this with { Persists = true };
        }

        if (index + 1 == context.Count)
        {
            return null;
        }

        if (MayExpire && ExpiryWords.UnitOf(context, index) is var unit and not ExpiryUnit.None)
        {
            return this with { Unit = unit, ExpiryIndex = ++index };
        }

        if (words.HasFlag(Words.Comparison) && !IfAbsent && !IfPresent && !Condition.IsThere
            && ValueCondition.ComparisonOf(context, index) is var comparison and not ValueComparison.None)
        {
            return this with { Condition = new ValueCondition(comparison, index++) };
        }

        return null;
    }
}
