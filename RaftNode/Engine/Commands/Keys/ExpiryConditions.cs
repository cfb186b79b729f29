using System.Text;

namespace RaftNode.Commands.Keys;

/// <summary>The words NX, XX, GT and LT of EXPIRE and HEXPIRE: which times may be changed.</summary>
internal record struct ExpiryConditions
{
    /// <summary>NX: where there is none.</summary>
    public bool IfNone { get; private set; }

    /// <summary>XX: where there is one.</summary>
    public bool IfSome { get; private set; }

    /// <summary>GT: to a later one.</summary>
    public bool IfLater { get; private set; }

    /// <summary>LT: to an earlier one.</summary>
    public bool IfEarlier { get; private set; }

    public readonly bool AreNone => !(IfNone || IfSome || IfLater || IfEarlier);

    /// <summary>Adds the condition of a word; answers false where it is no such word.</summary>
    public bool TryAdd(ReadOnlySpan<byte> word)
    {
        var (none, some) = (Ascii.EqualsIgnoreCase(word, "NX"u8), Ascii.EqualsIgnoreCase(word, "XX"u8));
        var (later, earlier) = (Ascii.EqualsIgnoreCase(word, "GT"u8), Ascii.EqualsIgnoreCase(word, "LT"u8));
        (IfNone, IfSome, IfLater, IfEarlier) = (IfNone || none, IfSome || some, IfLater || later, IfEarlier || earlier);
        return none || some || later || earlier;
    }

    /// <summary>Whether a time may be set. No expiry counts as later than any time.</summary>
    /// <param name="current">The time that there is, or 0.</param>
    /// <param name="wanted">The time that is wanted.</param>
    public readonly bool Allow(long current, long wanted) =>
        (!IfNone || current == 0)
        && (!IfSome || current != 0)
        && (!IfLater || (current != 0 && wanted > current))
        && (!IfEarlier || current == 0 || wanted < current);
}
