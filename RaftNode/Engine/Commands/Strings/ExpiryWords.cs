namespace RaftNode.Commands.Strings;

/// <summary>The ways to specify the expiry of a key.</summary>
internal enum ExpiryUnit
{
    None,
    Seconds,
    Milliseconds,
    AtSeconds,
    AtMilliseconds,
}

/// <summary>The words before a time: <c>EX 10</c> and the like.</summary>
internal static class ExpiryWords
{
    /// <summary>The unit that an argument is the word for.</summary>
    public static ExpiryUnit UnitOf(CommandContext context, int index) =>
        context.Is(index, "EX"u8) ? ExpiryUnit.Seconds
        : context.Is(index, "PX"u8) ? ExpiryUnit.Milliseconds
        : context.Is(index, "EXAT"u8) ? ExpiryUnit.AtSeconds
        : context.Is(index, "PXAT"u8) ? ExpiryUnit.AtMilliseconds
        : ExpiryUnit.None;

    /// <summary>Turns a time of a unit into milliseconds of Unix time, 0 where there is none, or answers the error.</summary>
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
        var isRight = expiresAt > 0 && (!isSeconds || expiresAt <= long.MaxValue / 1000);
        if (isRight && isSeconds)
        {
            expiresAt *= 1000;
        }

        if (!isRight || (isRelative && expiresAt > long.MaxValue - context.Now))
        {
            context.Fail(Errors.InvalidExpireTime(context.Command.Name));
            return false;
        }

        expiresAt += isRelative ? context.Now : 0;
        return true;
    }
}
