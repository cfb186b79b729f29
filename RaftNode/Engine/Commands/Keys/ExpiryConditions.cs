using System.Text;

namespace RaftNode.Commands.Keys;

/// <summary>The NX, XX, GT, and LT options of EXPIRE and HEXPIRE, which control whether an expiration time is updated.</summary>
internal record struct ExpiryConditions
{
    /// <summary>Whether to set the expiration time only if none is set (NX).</summary>
    public bool IfNone { get; private set; }

    /// <summary>Whether to set the expiration time only if one is already set (XX).</summary>
    public bool IfSome { get; private set; }

    /// <summary>Whether to set the expiration time only if it is later than the current expiration time (GT).</summary>
    public bool IfLater { get; private set; }

    /// <summary>Whether to set the expiration time only if it is earlier than the current expiration time (LT).</summary>
    public bool IfEarlier { get; private set; }

    public readonly bool IsEmpty => !(IfNone || IfSome || IfLater || IfEarlier);

    /// <summary>Parses an NX, XX, GT, or LT option and adds it to the conditions. Returns false for any other argument.</summary>
    public bool TryAdd(ReadOnlySpan<byte> word)
    {
        var (none, some) = (Ascii.EqualsIgnoreCase(word, "NX"u8), Ascii.EqualsIgnoreCase(word, "XX"u8));
        var (later, earlier) = (Ascii.EqualsIgnoreCase(word, "GT"u8), Ascii.EqualsIgnoreCase(word, "LT"u8));
        (IfNone, IfSome, IfLater, IfEarlier) = (IfNone || none, IfSome || some, IfLater || later, IfEarlier || earlier);
        return none || some || later || earlier;
    }

    /// <summary>
    /// Returns whether the conditions allow the new expiration time. For GT and LT, having no expiration time counts as an infinite TTL.
    /// </summary>
    /// <param name="current">The current expiration time, or 0 if there is none.</param>
    /// <param name="wanted">The new expiration time.</param>
    public readonly bool Allow(long current, long wanted) =>
        (!IfNone || current == 0)
        && (!IfSome || current != 0)
        && (!IfLater || (current != 0 && wanted > current))
        && (!IfEarlier || current == 0 || wanted < current);
}
