namespace RedisLib.Slots;

/// <summary>Represents an inclusive range of Redis Cluster hash slots.</summary>
/// <param name="First">The first slot, from 0 to 16,383.</param>
/// <param name="Last">The last slot, from <paramref name="First"/> to 16,383.</param>
public readonly record struct SlotRange(int First, int Last)
{
    /// <summary>Gets the number of slots in the range.</summary>
    public int Count => Last - First + 1;

    /// <summary>Groups distinct, sorted slot numbers into contiguous ranges.</summary>
    internal static IReadOnlyList<SlotRange> FromSlots(IEnumerable<int> slots)
    {
        var ranges = new List<SlotRange>();
        foreach (var slot in slots)
        {
            if (ranges is [.., var last] && last.Last == slot - 1)
            {
                ranges[^1] = last with { Last = slot };
            }
            else
            {
                ranges.Add(new SlotRange(slot, slot));
            }
        }

        return ranges;
    }

    /// <summary>Formats the range as Redis does, such as <c>0-5460</c>, or <c>7</c> for a single slot.</summary>
    public override string ToString() => First == Last ? $"{First}" : $"{First}-{Last}";
}
