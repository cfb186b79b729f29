using RedisLib.Administration;

namespace RedisLib.Modes.Cluster;

/// <summary>Determines how to close a slot whose key-by-key move was interrupted.</summary>
/// <remarks>
/// Redis doesn't replicate the state of an open slot. After a failover, only one side of the move still reports it, so the other side is
/// found by looking for the slot's keys.
/// </remarks>
internal static class OpenSlotPlan
{
    /// <summary>Returns a move that reunites the slot's keys, commands that clear a leftover state, or a wait.</summary>
    /// <param name="slot">The open slot.</param>
    /// <param name="nodes">The nodes that responded. One of them owns the slot.</param>
    /// <param name="hasKeys">Returns whether a master has keys in the slot.</param>
    public static ReshardStep Next(int slot, IReadOnlyList<ClusterNodeReport> nodes, Func<ClusterNodeReport, bool> hasKeys)
    {
        var masters = nodes.Where(node => node.Myself!.MasterId is null).ToList();
        var owner = masters.First(master => ClusterPlan.Owns(master.Myself!, slot));
        var others = masters.FindAll(master => !ReferenceEquals(master, owner));
        OpenSlot? GetState(ClusterNodeReport node) =>
            node.Myself!.OpenSlots.Cast<OpenSlot?>().FirstOrDefault(open => open!.Value.Slot == slot);

        var target = others.Find(master => GetState(master)?.TargetId == master.Myself!.Id);
        if (target is null && GetState(owner)?.TargetId is { } id && id != owner.Myself!.Id)
        {
            var named = nodes.FirstOrDefault(node => node.Myself!.Id == id)?.Myself;
            target = others.Find(master => master.Myself!.Id == (named?.MasterId ?? id)) ?? others.Find(master => hasKeys(master));

            // If the migration target is down, it might hold the only copy of some keys. Wait for it, unless it has failed over.
            var isReplaced = nodes.Count > masters.Count && nodes.SelectMany(node => node.Nodes).All(node => node.MasterId != id);
            if (target is null && named is null && !isReplaced)
            {
                var address = owner.Nodes.FirstOrDefault(node => node.Id == id)?.Endpoint?.ToString() ?? id;
                return new ReshardStep.Wait($"{address} is down, and may have keys of slot {slot}");
            }
        }

        return target is not null
            ? new ReshardStep.Move([new SlotMove(owner, target, [slot])])
            : new ReshardStep.Run(
                $"closing slot {slot}",
                [
                    .. masters.Where(master => GetState(master) is not null)
                        .Select(master => ClusterStep.Create(master.Endpoint, "SETSLOT", $"{slot}", "STABLE")),
                ]);
    }
}
