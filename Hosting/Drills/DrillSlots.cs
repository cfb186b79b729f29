using RedisTopologies.Hosting.Control;

namespace RedisTopologies.Hosting.Drills;

/// <summary>Holds one <see cref="DrillSlot"/> for each topology.</summary>
internal sealed class DrillSlots
{
    private readonly List<DrillSlot> _all = [];

    public IReadOnlyList<DrillSlot> All => _all;

    public DrillSlot Add(RunningTopology topology, string appHostDirectory)
    {
        _all.Add(new DrillSlot(topology, appHostDirectory));
        return _all[^1];
    }
}
