namespace RaftNode.Commands.Strings;

/// <summary>Specifies the unit of an expiration argument and whether it is relative or an absolute Unix time.</summary>
internal enum ExpiryUnit
{
    None,
    Seconds,
    Milliseconds,
    AtSeconds,
    AtMilliseconds,
}

/// <summary>Parses the EX, PX, EXAT, and PXAT expiration options.</summary>
internal static class ExpiryOptions
{
    /// <summary>Returns the unit for an EX, PX, EXAT, or PXAT argument, or <see cref="ExpiryUnit.None"/> for any other argument.</summary>
    public static ExpiryUnit ParseUnit(CommandContext context, int index) =>
        context.Is(index, "EX"u8) ? ExpiryUnit.Seconds
        : context.Is(index, "PX"u8) ? ExpiryUnit.Milliseconds
        : context.Is(index, "EXAT"u8) ? ExpiryUnit.AtSeconds
        : context.Is(index, "PXAT"u8) ? ExpiryUnit.AtMilliseconds
        : ExpiryUnit.None;

    /// <summary>
    /// Parses an expiration argument and converts it to Unix milliseconds, or replies with an error. The result is 0 if no unit is given.
    /// </summary>
    public static bool TryReadTime(CommandContext context, int index, ExpiryUnit unit, out long expiresAt)
    {
        expiresAt = 0;
        if (unit == ExpiryUnit.None)
        {
            return true;
        }

        if (!context.TryReadInteger(index, out expiresAt))
        {
            return false;
        }

        var isSeconds = unit is ExpiryUnit.Seconds or ExpiryUnit.AtSeconds;
        var isRelative = unit is ExpiryUnit.Seconds or ExpiryUnit.Milliseconds;
        var isValid = expiresAt > 0 && (!isSeconds || expiresAt <= long.MaxValue / 1000);
        if (isValid && isSeconds)
        {
            expiresAt *= 1000;
        }

        if (!isValid || (isRelative && expiresAt > long.MaxValue - context.Now))
        {
            context.Fail(Errors.InvalidExpireTime(context.Command.Name));
            return false;
        }

        expiresAt += isRelative ? context.Now : 0;
        return true;
    }
}
