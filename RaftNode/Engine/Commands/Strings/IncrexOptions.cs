namespace RaftNode.Commands.Strings;

/// <summary>
/// The parsed options of INCREX. An option that takes a value is stored as the argument index of that value, or 0 if the option is absent.
/// </summary>
internal readonly record struct IncrexOptions
{
    /// <summary>The argument index of the BYINT or BYFLOAT value, or 0 if neither was specified.</summary>
    public int Increment { get; private init; }

    public bool IsFloat { get; private init; }

    /// <summary>The argument index of the LBOUND value, or 0 if it wasn't specified.</summary>
    public int Lower { get; private init; }

    /// <summary>The argument index of the UBOUND value, or 0 if it wasn't specified.</summary>
    public int Upper { get; private init; }

    /// <summary>Whether to clamp an out-of-bounds result instead of skipping the increment (SATURATE).</summary>
    public bool Saturates { get; private init; }

    public bool Persists { get; private init; }

    /// <summary>Whether to set the expiration time only if the key doesn't already have one (ENX).</summary>
    public bool OnlyWithoutExpiry { get; private init; }

    public bool Expires => Unit != ExpiryUnit.None;

    private ExpiryUnit Unit { get; init; }

    private int Time { get; init; }

    /// <summary>Parses the options, or replies with an error.</summary>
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

    /// <summary>Computes the expiration time in Unix milliseconds (0 if none was specified), or replies with an error.</summary>
    public bool TryReadExpiry(CommandContext context, out long expiresAt)
    {
        expiresAt = 0;
        if (OnlyWithoutExpiry && !Expires)
        {
            context.Fail("ERR ENX flag requires an expiration"u8);
            return false;
        }

        return ExpiryOptions.TryReadTime(context, Time, Unit, out expiresAt);
    }

    /// <summary>
    /// Returns a copy with the next option applied, or null if that option is unknown, repeated, or conflicts with an earlier option.
    /// </summary>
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

        var unit = ExpiryOptions.ParseUnit(context, word);
        return unit == ExpiryUnit.None || Expires || Persists ? null : this with { Unit = unit, Time = index };
    }
}
