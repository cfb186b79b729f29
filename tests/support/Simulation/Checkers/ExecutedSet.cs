using System.Runtime.InteropServices;

namespace Simulation.Checkers;

/// <summary>
/// The set of operations that the linearizability search has executed so far. Operations with known and unknown outcomes are tracked
/// separately.
/// </summary>
internal sealed class ExecutedSet
{
    private const int Bits = 64;

    private readonly (bool IsUnknown, int Place)[] _slots;
    private readonly ulong[] _known;
    private readonly ulong[] _unknown;

    /// <summary>Initializes an empty set.</summary>
    /// <param name="areUnknown">
    /// One flag per operation, in invocation order, that indicates whether the operation's outcome is unknown.
    /// </param>
    public ExecutedSet(IReadOnlyList<bool> areUnknown)
    {
        _slots = new (bool, int)[areUnknown.Count];
        int known = 0, unknown = 0;
        for (var i = 0; i < _slots.Length; i++)
        {
            _slots[i] = (areUnknown[i], areUnknown[i] ? unknown++ : known++);
        }

        _known = new ulong[(known / Bits) + 1];
        _unknown = new ulong[(unknown / Bits) + 1];
    }

    /// <summary>
    /// Gets a dictionary key that identifies the set of executed operations with known outcomes. To keep the key short, the leading run of
    /// executed operations is encoded as a count.
    /// </summary>
    public string KnownKey
    {
        get
        {
            var begin = 0;
            while (_known[begin] == ulong.MaxValue)
            {
                begin++;
            }

            var rest = _known.AsSpan(begin);
            return $"{begin} {new string(MemoryMarshal.Cast<ulong, char>(rest[..(rest.LastIndexOfAnyExcept(0UL) + 1)]))}";
        }
    }

    /// <summary>Gets a copy of the bitmap of executed operations with unknown outcomes.</summary>
    public ulong[] Unknown => [.. _unknown];

    /// <summary>Determines whether the executed operations with unknown outcomes are a superset of the specified bitmap.</summary>
    public bool ContainsAllUnknown(ulong[] unknown)
    {
        for (var i = 0; i < unknown.Length; i++)
        {
            if ((unknown[i] & ~_unknown[i]) != 0)
            {
                return false;
            }
        }

        return true;
    }

    public bool Contains(int number) => (GetWord(number, out var bit) & bit) != 0;

    public void Add(int number) => GetWord(number, out var bit) |= bit;

    public void Remove(int number) => GetWord(number, out var bit) &= ~bit;

    private ref ulong GetWord(int number, out ulong bit)
    {
        var (isUnknown, slot) = _slots[number];
        bit = 1UL << (slot % Bits);
        return ref (isUnknown ? _unknown : _known)[slot / Bits];
    }
}
