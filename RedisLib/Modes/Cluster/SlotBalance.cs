using System.Numerics;
using RedisLib.Slots;

namespace RedisLib.Modes.Cluster;

/// <summary>Represents slots that must move from one master to another.</summary>
internal sealed record SlotMove(ClusterNodeReport Source, ClusterNodeReport Target, IReadOnlyList<int> Slots)
{
    /// <summary>Gets whether the target might not have room for all of the data of its sources.</summary>
    public bool IsTight { get; init; }

    /// <summary>Gets whether the slots were chosen for their small size, because the usual ones don't fit.</summary>
    public bool IsRepacked { get; init; }
}

/// <summary>Calculates the fewest slot moves that give every master an equal share.</summary>
internal static class SlotBalance
{
    /// <summary>The number of slots that <see cref="Repack"/> places individually. The others stay in contiguous ranges.</summary>
    private const int PlacedSlots = 256;

    /// <summary>Returns the moves. No master is both a source and a target.</summary>
    /// <param name="owners">The masters that own slots now.</param>
    /// <param name="masters">The masters that should own the slots.</param>
    public static IReadOnlyList<SlotMove> GetMoves(IReadOnlyList<ClusterNodeReport> owners, IReadOnlyList<ClusterNodeReport> masters)
    {
        // If the slots don't divide evenly, the masters that have the most keep the extra ones.
        var (share, extra) = Math.DivRem(HashSlot.Count, masters.Count);
        var shares = masters.OrderByDescending(master => master.SlotCount).Index()
            .ToDictionary(master => master.Item.Endpoint, master => master.Index < extra ? share + 1 : share);

        var surplus = new Queue<(ClusterNodeReport Source, int Slot)>(owners.SelectMany(owner => owner.Slots
            .Skip(shares.GetValueOrDefault(owner.Endpoint))
            .Select(slot => (owner, slot))));
        return
        [
            .. masters.SelectMany(target => Enumerable.Range(0, Math.Max(0, shares[target.Endpoint] - target.SlotCount))
                .Select(_ => surplus.Dequeue())
                .GroupBy(taken => taken.Source.Endpoint)
                .Select(taken => new SlotMove(taken.First().Source, target, [.. taken.Select(one => one.Slot)]))),
        ];
    }

    /// <summary>
    /// Returns moves with the same number of slots per master that need less memory. Each source gives up its smallest slots, and the
    /// largest of those go to the targets that have the most room.
    /// </summary>
    /// <param name="moves">The moves to replace.</param>
    /// <param name="getBytes">Returns the size of any slot of a source.</param>
    /// <param name="getRoom">Returns the free memory of a target.</param>
    public static IReadOnlyList<SlotMove> Repack(IReadOnlyList<SlotMove> moves, Func<int, long> getBytes, Func<RedisEndpoint, long> getRoom)
    {
        // Slots of the same magnitude count as equal, which keeps neighbors together.
        var surplus = moves.GroupBy(move => move.Source.Endpoint).SelectMany(outgoing => outgoing.First().Source.Slots
            .OrderBy(slot => BitOperations.Log2((ulong)getBytes(slot)))
            .Take(outgoing.Sum(move => move.Slots.Count))
            .Select(slot => (outgoing.First().Source, Slot: slot))).ToList();
        var targets = moves.Select(move => move.Target).DistinctBy(target => target.Endpoint).ToList();
        var missing = targets.ConvertAll(
            target => moves.Where(move => move.Target.Endpoint == target.Endpoint).Sum(move => move.Slots.Count));
        var room = targets.ConvertAll(target => getRoom(target.Endpoint));
        var largest = surplus.OrderByDescending(one => getBytes(one.Slot)).ToList();
        List<(ClusterNodeReport Source, int Target, int Slot)> placed = [];
        foreach (var (source, slot) in largest.Take(PlacedSlots).Concat(largest.Skip(PlacedSlots).OrderBy(one => one.Slot)))
        {
            var open = Enumerable.Range(0, targets.Count).Where(index => missing[index] > 0);
            var target = placed.Count < PlacedSlots ? open.MaxBy(index => room[index]) : open.First();
            (missing[target], room[target]) = (missing[target] - 1, room[target] - getBytes(slot));
            placed.Add((source, target, slot));
        }

        return
        [
            .. placed.GroupBy(one => (one.Source.Endpoint, one.Target))
                .Select(group => new SlotMove(group.First().Source, targets[group.Key.Target], [.. group.Select(one => one.Slot).Order()])),
        ];
    }
}
