namespace RaftNode.Commands.Strings;

/// <summary>The parsed options of SET, GETEX, and MSETEX.</summary>
internal readonly record struct SetOptions
{
    /// <summary>The options that a command can support in addition to EX, PX, EXAT, and PXAT.</summary>
    [Flags]
    private enum Supported
    {
        Persist = 1 << 0,
        KeepTtl = 1 << 1,
        Presence = 1 << 2,
        Get = 1 << 3,
        Comparison = 1 << 4,
    }

    public bool IfAbsent { get; private init; }

    public bool IfPresent { get; private init; }

    /// <summary>The condition that the current value must meet.</summary>
    public ValueCondition Condition { get; private init; }

    public bool ReturnsOld { get; private init; }

    public bool KeepsExpiry { get; private init; }

    public bool Persists { get; private init; }

    /// <summary>Whether an expiration time was specified.</summary>
    public bool Expires => Unit != ExpiryUnit.None;

    private bool MayExpire => !Expires && !KeepsExpiry && !Persists;

    private ExpiryUnit Unit { get; init; }

    /// <summary>The argument index of the expiration time.</summary>
    private int ExpiryIndex { get; init; }

    /// <summary>Parses the options of SET, or replies with an error.</summary>
    public static bool TryReadSet(CommandContext context, out SetOptions options) =>
        TryRead(context, first: 3, Supported.KeepTtl | Supported.Presence | Supported.Get | Supported.Comparison, out options);

    /// <summary>Parses the options of GETEX, or replies with an error.</summary>
    public static bool TryReadGetEx(CommandContext context, out SetOptions options) =>
        TryRead(context, first: 2, Supported.Persist, out options);

    /// <summary>Parses the options that follow the key-value pairs of MSETEX, or replies with an error.</summary>
    public static bool TryReadSetMany(CommandContext context, int first, out SetOptions options) =>
        TryRead(context, first, Supported.KeepTtl | Supported.Presence, out options);

    /// <summary>Computes the expiration time in Unix milliseconds (0 if none was specified), or replies with an error.</summary>
    public bool TryReadExpiry(CommandContext context, out long expiresAt) =>
        ExpiryOptions.TryReadTime(context, ExpiryIndex, Unit, out expiresAt);

    private static bool TryRead(CommandContext context, int first, Supported supported, out SetOptions options)
    {
        options = default;
        for (var i = first; i < context.Count; i++)
        {
            if (options.With(context, supported, ref i) is not { } more)
            {
                context.Fail(Errors.Syntax);
                return false;
            }

            options = more;
        }

        return true;
    }

    /// <summary>
    /// Returns a copy with the next option applied, or null if that option is unknown or conflicts with an earlier option.
    /// </summary>
    private SetOptions? With(CommandContext context, Supported supported, ref int index)
    {
        if (supported.HasFlag(Supported.Presence) && context.Is(index, "NX"u8) && !IfPresent && !Condition.IsSpecified)
        {
            return this with { IfAbsent = true };
        }

        if (supported.HasFlag(Supported.Presence) && context.Is(index, "XX"u8) && !IfAbsent && !Condition.IsSpecified)
        {
            return this with { IfPresent = true };
        }

        if (supported.HasFlag(Supported.Get) && context.Is(index, "GET"u8))
        {
            return this with { ReturnsOld = true };
        }

        if (supported.HasFlag(Supported.KeepTtl) && context.Is(index, "KEEPTTL"u8) && !Expires)
        {
            return this with { KeepsExpiry = true };
        }

        if (supported.HasFlag(Supported.Persist) && context.Is(index, "PERSIST"u8) && !Expires)
        {
            return this with { Persists = true };
        }

        if (index + 1 == context.Count)
        {
            return null;
        }

        if (MayExpire && ExpiryOptions.ParseUnit(context, index) is var unit and not ExpiryUnit.None)
        {
            return this with { Unit = unit, ExpiryIndex = ++index };
        }

        if (supported.HasFlag(Supported.Comparison) && !IfAbsent && !IfPresent && !Condition.IsSpecified
            && ValueCondition.ParseComparison(context, index) is var comparison and not ValueComparison.None)
        {
            return this with { Condition = new ValueCondition(comparison, index++) };
        }

        return null;
    }
}
